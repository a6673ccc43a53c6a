import test from 'ava';
import { setTimeout as delay } from 'node:timers/promises';
import { TICK_MS, everyTick } from '../../../src/sdk/ticks.js';

test('clients tick together until each has ended', async (t) => {
  const counts = [0, 0];
  const ends = counts.map((_, client) => everyTick(() => (counts[client] = (counts[client] ?? 0) + 1)));
  await delay(3.5 * TICK_MS);
  ends[0]?.();
  const [ended = 0] = counts;
  t.true(ended > 0);
  await delay(3.5 * TICK_MS);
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
