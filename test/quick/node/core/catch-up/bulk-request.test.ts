/** Tests the rate limit on the data that a lagging node fetches from its peers, which keeps capacity free for serving clients. */

import test from 'ava';
import { BulkRequest } from '#node/core/catch-up/bulk-request.js';
import { durNs, monoNs, NS_PER_MS } from '#base/time/types.js';
import { newLife, Scheduler } from '../../../../support/simulation/scheduler.js';
import { S } from '../../../../support/simulation/units.js';

const RATE = 1 << 20;

/** Asks on and on; `bytes` and `delay` (ms) of each answer. */
function pull(seconds: number, answerTo: (request: number) => { bytes: number; delay: number }) {
  const scheduler = new Scheduler();
  const timers = scheduler.timersFor(newLife(), 1);
  const answers: { at: number; bytes: number }[] = [];
  let requests = 0;
  const request: BulkRequest = new BulkRequest(
    {
      peers: () => ['n2'],
      mono: () => monoNs(BigInt(scheduler.now)),
      timers,
      rate: RATE,
      send: () => {
        const { bytes, delay } = answerTo(requests++);
        timers.after(durNs(BigInt(delay) * NS_PER_MS), () => {
          answers.push({ at: scheduler.now / S, bytes });
          request.answered(bytes);
        });
        return true;
      },
    },
    () => ({ kind: 'askBundles', index: 0, count: 1 }),
  );
  request.sendNext();
  while (scheduler.step(seconds * S));
  return answers;
}

test('a node pulls at its rate, however large the answers are', (t) => {
  const sizes = [256 << 10, 3 << 20, 1000, 64 << 10];
  const answers = pull(100, (request) => ({ bytes: sizes[request % sizes.length] as number, delay: 1 }));
  const total = answers.reduce((sum, { bytes }) => sum + bytes, 0);
  t.true(total > 0.95 * 100 * RATE, `${total}`);
  t.true(total <= 100 * RATE + (3 << 20), `${total}`);
});

test('over no stretch of requests a node pulls faster than its rate, not even to make up for a slow answer', (t) => {
  const answers = pull(30, (request) => ({ bytes: 128 << 10, delay: request === 20 ? 2500 : 1 }));
  t.true(answers.length > 100);
  for (let from = 0; from < answers.length; from++) {
    let bytes = 0;
    for (let to = from; to + 1 < answers.length; to++) {
      bytes += answers[to]?.bytes ?? 0;
      const seconds = (answers[to + 1]?.at ?? 0) - (answers[from]?.at ?? 0);
      if (bytes > RATE * seconds * 1.001) t.fail(`${bytes} bytes in ${seconds} s`);
    }
  }
});

/** Asks on and on, ten times a second. @param send as `BulkPeers` has it */
function asking(peers: readonly string[], send: (to: string, now: number) => boolean) {
  const scheduler = new Scheduler();
  const timers = scheduler.timersFor(newLife(), 1);
  const request = new BulkRequest(
    {
      peers: () => peers,
      mono: () => monoNs(BigInt(scheduler.now)),
      timers,
      rate: RATE,
      send: (to) => send(to, scheduler.now),
    },
    () => ({ kind: 'askBundles', index: 0, count: 1 }),
  );
  const tick = (): void => {
    request.tick();
    timers.after(durNs(100n * NS_PER_MS), tick);
  };
  tick();
  const run = (until: number): void => {
    while (scheduler.step(until));
  };
  return { request, timers, run };
}

test('peers that are down are not taken for slow: the first that comes back is asked within a second or two', (t) => {
  const BACK = 600 * S;
  for (const back of ['n2', 'n3', 'n4']) {
    let askedAt = Infinity;
    const { run } = asking(['n2', 'n3', 'n4'], (to, now) => {
      const isBack = to === back && now >= BACK;
      if (isBack) askedAt = Math.min(askedAt, now);
      return isBack;
    });
    run(BACK + 60 * S);
    t.true(askedAt - BACK <= 3 * S, `${(askedAt - BACK) / S} s`);
  }
});

test('one peer is gone for good, and the other restarted when it was asked: it is asked again at once', (t) => {
  const asked: number[] = [];
  const { request, timers, run } = asking(['n2', 'n3'], (to, now) => {
    if (to === 'n2') return false;
    asked.push(now);
    return true;
  });
  timers.after(durNs(500n * NS_PER_MS), () => request.lost('n3'));
  run(60 * S);
  t.true((asked[1] ?? Infinity) < 2 * S, asked.slice(0, 4).join());
});
