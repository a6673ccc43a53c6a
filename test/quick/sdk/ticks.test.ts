import test from 'ava';
import { everyTick } from '#sdk/ticks.js';
import { until } from '../../support/cluster/until.js';

test('clients tick together until each has ended', async (t) => {
  const counts = [0, 0];
  const ends = counts.map((_, client) => everyTick(() => (counts[client] = (counts[client] ?? 0) + 1)));
  await until('a tick', () => counts.every((count) => count > 0));
  ends[0]?.();
  const [ended = 0] = counts;
  t.true(ended > 0);
  await until('more ticks', () => (counts[1] ?? 0) > ended + 1);
  t.is(counts[0], ended);
  t.true((counts[1] ?? 0) > ended);
  ends[1]?.();
  const later = new Promise<void>((resolve) => {
    const end = everyTick(() => {
      end();
      resolve();
    });
  });
  await t.notThrowsAsync(later, 'the first after all have ended');
});
