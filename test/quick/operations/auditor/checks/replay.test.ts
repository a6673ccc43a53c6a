/** Tests that replaying a consensus log, from the genesis or from a published state snapshot, is checked against the ledger. */

import test from 'ava';
import type { RecordedState } from '#audit/kept-snapshot.js';
import { TreeEdge } from '#audit/tree.js';
import { replayLog, type ReplayOptions } from '#operations/auditor/checks/replay.js';
import { logIndex, term } from '#raft/types.js';
import { taiNs } from '#base/time/types.js';
import { leafHash } from '#evidence/log/merkle.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';

/** A node whose log was trimmed up to the entry before the record of its snapshot, as a copied directory shows it. */
function trimmed(): ReplayOptions & { readonly kept: RecordedState } {
  const { genesis, cluster } = keyedCluster();
  cluster.configure(['n1', 'n2', 'n3']);
  const edgeOf = (size: number): TreeEdge => {
    const edge = new TreeEdge();
    for (const leaf of cluster.leaves.slice(0, size)) edge.append(leafHash(leaf), () => undefined);
    return edge;
  };
  const { index, stateMachine } = cluster;
  const state = stateMachine.snapshot();
  const size = cluster.leaves.length;
  cluster.propose('n1', { kind: 'stateDigest' });
  const kept = {
    index,
    term: 1,
    state,
    size,
    edge: edgeOf(size).hashes(),
    tail: [...cluster.leaves.slice(0, size)],
  };
  const leaf = cluster.leaves[size] as Uint8Array;
  cluster.configure(['n1', 'n2', 'n3']);
  const { entries } = cluster;
  const stored = { size: cluster.leaves.length, root: edgeOf(cluster.leaves.length).root() };
  return {
    genesis,
    stored,
    published: stored.size,
    kept: { ...kept, leaf, leafIndex: size },
    witness: stored,
    snapshot: {
      appliedIndex: cluster.index,
      appliedTime: taiNs(cluster.now),
      size: stored.size,
      edge: [],
      tail: [],
      state: stateMachine.snapshot(),
    },
    leaf: () => undefined,
    store: { readCheckpoint: (_size, done) => done(null, null) },
    log: {
      load: (done) =>
        done(null, {
          hardState: { term: term(1), vote: null, commit: logIndex(cluster.index) },
          firstIndex: logIndex(index + 1),
          lastIndex: logIndex(cluster.index),
          termRuns: [],
        }),
      read: (from, to, _most, done) => done(null, entries.slice(from - 1, to)),
    },
  };
}

test('a trimmed log is replayed from the published snapshot, and checked like a log from the genesis', async (t) => {
  const node = trimmed();
  const whole = await replayLog(node);
  t.deepEqual(whole.findings, []);
  t.deepEqual(whole.head, node.stored);
  t.is(whole.beganAfter, node.kept.index);
  const snapshot = { ...node.snapshot, state: node.kept.state } as ReplayOptions['snapshot'];
  t.like((await replayLog({ ...node, snapshot })).findings, [{ code: 'imageDamaged' }]);
  const stored = { ...node.stored, root: new Uint8Array(32) };
  t.like((await replayLog({ ...node, stored })).findings, [{ code: 'ledgerMismatch' }]);
});

test('a snapshot is trusted only if a published record has its digest', async (t) => {
  const node = trimmed();
  const { kept } = node;
  const codes = async (change: Partial<ReplayOptions>): Promise<readonly string[]> =>
    (await replayLog({ ...node, ...change })).findings.map(({ code }) => code);
  t.deepEqual(await codes({ kept: null }), ['logBegins']);
  t.deepEqual(await codes({ published: kept.leafIndex }), ['logBegins'], 'nobody signed its record');
  t.deepEqual(
    await codes({ kept: { ...kept, index: kept.index - 1 } }),
    ['logBegins'],
    'the log begins later',
  );
  t.deepEqual(await codes({ kept: { ...kept, state: Uint8Array.of(1) } }), ['snapshotDamaged']);
  t.deepEqual(await codes({ kept: { ...kept, leafIndex: kept.leafIndex + 1 } }), ['snapshotDamaged']);
});
