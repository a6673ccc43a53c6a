import test from 'ava';
import { SharedQueryCache } from '#sdk/shared-query-cache.js';

test('the clients of one program share one question to each node', async (t) => {
  const answers = new SharedQueryCache<number>();
  let asked = 0;
  const ask = (): Promise<number> => Promise.resolve((asked += 1));
  const all = await Promise.all(Array.from({ length: 100 }, () => answers.get('tokyo', ask)));
  t.deepEqual(new Set(all), new Set([1]));
  t.is(await answers.get('osaka', ask), 2);
});

test('a client whose shared query got no answer does not fail the other clients', async (t) => {
  const answers = new SharedQueryCache<number>();
  t.is(await answers.get('tokyo', () => Promise.resolve(null)), null);
  t.is(await answers.get('tokyo', () => Promise.resolve(7)), 7);
});
