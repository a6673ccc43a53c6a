import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { FairQueue } from '#rpc/fair-queue.js';

const { signal } = new AbortController();

function turnsOf(each = 100, together = 100) {
  const clock = {
    time: 0,
    now: () => clock.time,
    pause: (ms: number) => Promise.resolve(void (clock.time += ms)),
  };
  return { clock, turns: new FairQueue({ each, together, share: 0.25, burstMs: 100 }, clock) };
}

test('a subscriber with many queries lets another subscriber go before its second one', async (t) => {
  const { turns } = turnsOf();
  const order: string[] = [];
  await Promise.all(
    ['a', 'a', 'a', 'b', 'c', 'b'].map((who) => turns.run(who, signal, () => order.push(who))),
  );
  t.is(order.join(''), 'abcaba');
});

test('after a burst each subscriber gets its share of the time, and idling saves up no more than a burst', async (t) => {
  const { clock, turns } = turnsOf();
  const work = (count: number) =>
    Promise.all(
      Array.from({ length: count }, (_, i) => turns.run(`s${i}`, signal, () => (clock.time += 50))),
    );
  await work(2);
  t.is(clock.time, 100, 'without a pause');
  clock.time = 1e9;
  await work(100);
  t.true(clock.time - 1e9 > 19_000 && clock.time - 1e9 <= 20_000, `${clock.time - 1e9} ms for 5 s of work`);
});

test('too many questions are refused at once; a failed or abandoned one frees its place', async (t) => {
  const { turns } = turnsOf(2, 3);
  const gone = new AbortController();
  const taken = [
    turns.run('a', signal, () => Promise.reject(new Error('failed'))),
    turns.run('a', gone.signal, () => 'for nobody'),
    turns.run('a', signal, () => 'third'),
    turns.run('b', signal, () => 'answered'),
    turns.run('c', signal, () => 'fourth'),
  ];
  gone.abort();
  const ends = (await Promise.allSettled(taken)).map((end) =>
    end.status === 'fulfilled' ? end.value : (end.reason as Error).message.split(':')[0],
  );
  t.deepEqual(ends, ['failed', 'CANCELLED', 'RATE_LIMITED', 'answered', 'OVERLOADED']);
  t.is(await turns.run('a', signal, () => 'again'), 'again');
});

test('a query that steps aside lets others run, pays nothing for the wait, and then waits for a turn again', async (t) => {
  const { clock, turns } = turnsOf();
  const order: string[] = [];
  let finishWait = (): void => undefined;
  const waiting = turns.run('a', signal, async (stepAside) => {
    await stepAside(() => new Promise<void>((resolve) => (finishWait = resolve)));
    order.push('a goes on');
  });
  await turns.run('b', signal, () => order.push('b'));
  clock.time = 3_000;
  await turns.run('c', signal, async () => {
    finishWait();
    await setImmediate();
    order.push('c ends');
  });
  await waiting;
  t.deepEqual(order, ['b', 'c ends', 'a goes on']);
  t.is(clock.time, 3_000, 'without a pause');
});

test('queries that stand aside count against the limits, and a failed wait frees its place', async (t) => {
  const { turns } = turnsOf(1, 2);
  const failWaits: ((error: Error) => void)[] = [];
  const waitFor = (subscriber: string) =>
    turns.run(subscriber, signal, (stepAside) =>
      stepAside(() => new Promise((_, reject) => failWaits.push(reject))),
    );
  const waits = Promise.allSettled([waitFor('a'), waitFor('b')]);
  await setImmediate();
  t.is(failWaits.length, 2);
  await t.throwsAsync(waitFor('a'), { code: 'RATE_LIMITED' });
  await t.throwsAsync(waitFor('c'), { code: 'OVERLOADED' });
  for (const fail of failWaits) fail(new Error('too late'));
  await waits;
  t.is(await turns.run('a', signal, () => 'again'), 'again');
});
