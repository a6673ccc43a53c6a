/** Tests how `taactl` handles a node's replies to a batched search for the token lists of many tokens. */

import test from 'ava';
import { ListBatches } from '#operations/auditor/evidence/lists/list-batches.js';

const tokens = Array.from({ length: 6 }, (_, i) => ({ from: 1n, to: 2n, hash: Uint8Array.of(i) }));

/** A node that searches for at most `most` tokens in a call. Token i is in list i. */
async function search(most: number, ends = tokens.map(() => 9)) {
  const calls: number[] = [];
  const batches = new ListBatches((asked) => {
    calls.push(asked.length);
    return Promise.resolve(asked.slice(0, most).map(({ hash }) => [{ index: hash[0] ?? -1, leaf: hash }]));
  });
  batches.expect(tokens);
  const lists = [];
  for (const [at, { hash }] of tokens.entries())
    lists.push((await batches.listsOf(hash, ends[at] ?? 0))?.[0]?.index ?? 'alone');
  return { calls, lists };
}

test('the tokens that a short answer leaves out are searched for again', async (t) => {
  t.deepEqual(await search(4), { calls: [6, 2], lists: [0, 1, 2, 3, 4, 5] });
});

test('lists that were proved in a smaller tree are not used with a newer checkpoint', async (t) => {
  t.deepEqual((await search(6, [9, 9, 9, 12, 12, 12])).calls, [6, 3]);
});

/** A node that answers two tokens in a call. `calls` has the first token of each call. */
function pairwiseNode(failingCalls: readonly number[] = []) {
  const calls: number[] = [];
  const batches = new ListBatches((asked) =>
    failingCalls.includes(calls.push(asked[0]?.hash[0] ?? -1))
      ? Promise.reject(new Error('unreachable'))
      : Promise.resolve(asked.slice(0, 2).map(({ hash }) => [{ index: hash[0] ?? -1, leaf: hash }])),
  );
  batches.expect(tokens);
  const listOf = async (token: number, end = 9) =>
    (await batches.listsOf(Uint8Array.of(token), end))?.[0]?.index;
  return { calls, batches, listOf };
}

test('the node searches one batch ahead, from the first token on whose lists are needed', async (t) => {
  const { calls, batches, listOf } = pairwiseNode();
  t.deepEqual(calls, []);
  t.deepEqual([await listOf(0), calls], [0, [0, 2]]);
  batches.expect(tokens.slice(1));
  t.deepEqual([await listOf(1), calls], [1, [0, 2]]);
  t.deepEqual([await listOf(2), calls], [2, [0, 2, 4]]);
});

test('a search ahead that failed is repeated, and only a failure of the repetition is reported', async (t) => {
  const once = pairwiseNode([2]);
  const twice = pairwiseNode([2, 3]);
  t.deepEqual([await once.listOf(0), await once.listOf(2), await twice.listOf(0)], [0, 2, 0]);
  await t.throwsAsync(twice.listOf(2), { message: 'unreachable' });
});

test('a batch that was searched ahead is searched again after a newer checkpoint', async (t) => {
  const { calls, listOf } = pairwiseNode();
  t.deepEqual([await listOf(0), await listOf(2, 12), calls], [0, 2, [0, 2, 2, 4]]);
});
