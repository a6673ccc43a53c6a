/** Tests the queue in which a node admits clients when many connect at once, in virtual time. */

import test from 'ava';
import { AdmissionQueue, type AdmissionLimits } from '#node/core/sessions/admission-queue.js';
import { durNs, monoNs, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { Scheduler } from '../../../../support/simulation/scheduler.js';

const LIMITS: AdmissionLimits = {
  places: 2,
  maxWait: durNs(200n * NS_PER_MS),
  longestPause: durNs(5n * NS_PER_S),
  firstInterval: durNs(60n * NS_PER_MS),
};

const LIMITS_MS = { maxWait: Number(LIMITS.maxWait / NS_PER_MS) };

interface Client {
  begunAt: number | null;
  pauseMs: number | null;
  readonly leave: () => void;
}

function entrance(limits = LIMITS) {
  const scheduler = new Scheduler();
  const arrivals = new AdmissionQueue(
    { after: (delay, task) => scheduler.after(Number(delay), task) },
    () => monoNs(BigInt(Math.round(scheduler.now))),
    limits,
  );
  const come = (): Client => {
    const seen = { begunAt: null as number | null, pauseMs: null as number | null };
    const leave = arrivals.enter(
      () => (seen.begunAt = scheduler.now / 1e6),
      (pause) => (seen.pauseMs = Number(pause / NS_PER_MS)),
    );
    return Object.assign(seen, { leave });
  };
  const pass = (ms: number): void => {
    const until = scheduler.now + ms * 1e6;
    scheduler.after(ms * 1e6, () => undefined);
    while (scheduler.step(until));
  };
  return { arrivals, come, pass };
}

test('a single client is admitted at once', (t) => {
  const { arrivals, come } = entrance();
  const alone = come();
  t.is(alone.begunAt, 0);
  t.deepEqual(arrivals.counts, { entering: 1, waiting: 0, turnedAway: 0 });
  alone.leave();
  alone.leave();
  t.deepEqual(arrivals.counts, { entering: 0, waiting: 0, turnedAway: 0 });
});

test('when all places are taken, clients wait in order and are admitted as places become free', (t) => {
  const { come, pass } = entrance();
  const first = come();
  const second = come();
  const third = come();
  const fourth = come();
  t.is(third.begunAt, null);
  pass(50);
  second.leave();
  t.is(third.begunAt, 50);
  t.is(fourth.begunAt, null);
  first.leave();
  t.is(fourth.begunAt, 50);
});

test('a client that waits too long is told when to retry, and one that disconnects delays nobody', (t) => {
  const { arrivals, come, pass } = entrance();
  const first = come();
  come();
  const gone = come();
  const late = come();
  gone.leave();
  pass(100);
  first.leave();
  t.is(late.begunAt, 100, 'not the one that is gone');
  const waiting = come();
  pass(250);
  t.true((waiting.pauseMs ?? 0) >= 250);
  waiting.leave();
  t.deepEqual(arrivals.counts, { entering: 2, waiting: 0, turnedAway: 1 });
});

test('a client that can wait is told that it is in line', (t) => {
  const { arrivals, come, pass } = entrance();
  const first = come();
  come();
  const told: number[] = [];
  let begunAt = 0;
  const inLine = (expected: bigint): void => void told.push(Number(expected / NS_PER_MS));
  const maxWait = durNs(NS_PER_S);
  const turnedAway = (): void => t.fail('it is in line');
  arrivals.enter(() => (begunAt += 1), turnedAway, { maxWait, inLine });
  t.is(told.length, 1);
  pass(told[0] ?? 0);
  pass(LIMITS_MS.maxWait);
  first.leave();
  t.is(begunAt, 1);
  const pauses: bigint[] = [];
  arrivals.enter(
    () => t.fail('there is no place'),
    (pause) => pauses.push(pause),
    { maxWait: durNs(1n), inLine },
  );
  t.is(pauses.length, 1, 'unless it would take longer than the client waits');
});

test('when no session can be opened, waiting clients are turned away', (t) => {
  const { arrivals, come } = entrance();
  come();
  come();
  const third = come();
  arrivals.dismiss();
  t.not(third.pauseMs, null);
  t.deepEqual(arrivals.counts, { entering: 2, waiting: 0, turnedAway: 1 });
});

test('a crowd is told to come back one after another, and never later than the limit', (t) => {
  const { arrivals, come } = entrance();
  const crowd = Array.from({ length: 1_000 }, come);
  const pauses = crowd.flatMap(({ pauseMs }) => (pauseMs === null ? [] : [pauseMs]));
  t.is(pauses.length, arrivals.counts.turnedAway);
  t.true(pauses.length > 950);
  const [first = 0, second = 0] = pauses;
  t.true(second > first, 'not two at one moment');
  t.true(Math.max(...pauses) <= 5_000);
});

test('every client of a crowd is admitted if it retries when it is told to', (t) => {
  const { arrivals, come, pass } = entrance({ ...LIMITS, places: 4 });
  let within = 0;
  let outside = Array.from({ length: 300 }, () => ({ backAt: 0 }));
  const inside: { client: Client; until: number }[] = [];
  let now = 0;
  for (; within < 300 && now < 60_000; now += 10) {
    for (const one of outside.filter(({ backAt }) => backAt <= now)) {
      const client = come();
      if (client.pauseMs === null) {
        outside = outside.filter((other) => other !== one);
        inside.push({ client, until: Infinity });
      } else one.backAt = now + client.pauseMs;
    }
    pass(10);
    for (const one of [...inside]) {
      if (one.client.pauseMs !== null) {
        inside.splice(inside.indexOf(one), 1);
        outside.push({ backAt: now + one.client.pauseMs });
      } else if (one.client.begunAt !== null && one.until === Infinity) one.until = now + 100;
      else if (one.until <= now) {
        inside.splice(inside.indexOf(one), 1);
        one.client.leave();
        within += 1;
      }
    }
    t.true(arrivals.counts.entering <= 4);
  }
  t.is(within, 300);
  // Four at a time and 120 ms each: 9 s if no place ever stayed free.
  t.true(now < 18_000, `${now} ms`);
});

test('a client whose opening fails at once frees its place', (t) => {
  const { arrivals } = entrance();
  const leaving: (() => void)[] = [];
  // As a session does: it ends, and gives its place back, while it begins.
  const come = (fails: () => boolean): void => {
    let leave = (): void => undefined;
    leave = arrivals.enter(
      () => {
        if (fails()) leave();
      },
      () => undefined,
    );
    leaving.push(leave);
  };
  let isStopped = false;
  for (let n = 0; n < 5; n += 1) come(() => isStopped);
  t.deepEqual(arrivals.counts, { entering: 2, waiting: 3, turnedAway: 0 });
  isStopped = true;
  leaving[0]?.();
  leaving[1]?.();
  t.deepEqual(arrivals.counts, { entering: 0, waiting: 0, turnedAway: 0 });
});
