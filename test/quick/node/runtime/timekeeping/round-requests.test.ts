import test from 'ava';
import { mergeRoundRequests } from '#node/runtime/timekeeping/round-requests.js';

test('a lone request for peer rounds is never delayed, and a burst is followed by one more', (t) => {
  const sent: number[] = [];
  const timers: (() => void)[] = [];
  const request = mergeRoundRequests(
    (rounds) => sent.push(rounds),
    (_ms, task) => timers.push(task),
  );
  for (const rounds of [2, 2, 3, 2]) request(rounds);
  t.deepEqual(sent, [2]);
  timers.shift()?.();
  t.deepEqual(sent, [2, 3], 'measurements that ended meanwhile need rounds that begin after them');
  timers.shift()?.();
  t.deepEqual([sent, timers], [[2, 3], []]);
  request(2);
  t.deepEqual(sent, [2, 3, 2]);
});
