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
