/** Tests when the repair of a damaged Raft log removes entries that survived the damage, and when the repair forgets the node's vote. */

import test from 'ava';
import type { StoredLog } from '#raft/storage.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';
import { nodeIn } from '../../../../support/node/core/asking-node.js';
import { MemoryLogStore } from '../../../../support/raft/memory-log-store.js';

const entry = (index: number, inTerm: number): Entry => ({
  index: logIndex(index),
  term: term(inTerm),
  kind: 'command',
  time: 0n,
  payload: Uint8Array.of(1),
});

/**
 * A node has voted for n2 in term 1. It has entries 1 to 50 of that term left, and knows that 40 of them are committed.
 * @param answer the committed entries with which a peer answers the first request; the peers are silent afterwards
 */
function logAfter(answer: readonly Entry[]): StoredLog | undefined {
  const store = new MemoryLogStore();
  const hardState = { term: term(1), vote: nodeId('n2'), commit: logIndex(40) };
  store.persist(
    { hardState, entries: Array.from({ length: 50 }, (_, i) => entry(i + 1, 1)) },
    () => undefined,
  );
  const fatal = (error: Error): never => {
    throw error;
  };
  nodeIn({
    repair: { until: 100, store, installed: null, repaired: () => undefined, fatal },
    answer: (asked) =>
      asked.kind === 'askEntries' && asked.from === 50
        ? { kind: 'entries', from: 50, entries: answer }
        : null,
  }).run(1);
  let stored: StoredLog | undefined;
  store.load((_error, log) => (stored = log));
  return stored;
}

test('a repair removes the entries of an overruled term, except those that are known to be committed', (t) => {
  t.like(logAfter([entry(50, 2)]), { lastIndex: 40, hardState: { commit: 40 } });
});

test('a repair keeps the vote within its term, and forgets the vote when an entry of a newer term is committed', (t) => {
  t.like(logAfter([entry(50, 1), entry(51, 1)]), { hardState: { term: 1, vote: 'n2', commit: 51 } });
  t.like(logAfter([entry(50, 1), entry(51, 2)]), { hardState: { term: 2, vote: null, commit: 51 } });
});
