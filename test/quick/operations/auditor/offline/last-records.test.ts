/** Tests that the records which a killed node had committed, but not yet written to its ledger, are recreated from the consensus log. */

import test from 'ava';
import { Ledger } from '#audit/ledger.js';
import type { LedgerReader } from '#audit/tile-reader.js';
import type { ConsensusLog } from '#operations/auditor/offline/consensus-log.js';
import { addLastRecords, type LedgerState } from '#operations/auditor/offline/last-records.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { logIndex, term } from '#raft/types.js';
import { nodeVerifier } from '#base/crypto.js';
import { hex } from '../../../../support/evidence/random.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';

/** So few leaves are all in the image. */
const empty: LedgerReader = {
  readTile: (_level, _index, done) => done(null, null),
  readBundle: (_index, done) => done(null, null),
};

/** The ledger as it was written, the log, and every tree that the cluster went through. */
function killed() {
  const { genesis, cluster } = keyedCluster();
  cluster.configure(['n1', 'n2', 'n3']);
  const state = cluster.stateMachine.snapshot();
  const appliedIndex = cluster.index;
  const size = cluster.leaves.length;
  for (let i = 0; i < 5; i++)
    cluster.propose('n1', { kind: 'clockAnomaly', code: 'c', source: '', detail: '' });
  cluster.propose('n1', { kind: 'forkEvidence', detail: 'n2', evidence: Uint8Array.of(7) });
  const ledgerOf = (leaves: readonly Uint8Array[]): Ledger => {
    const ledger = Ledger.restore(null, empty);
    for (const leaf of leaves) ledger.append(leaf);
    return ledger;
  };
  const { entries } = cluster;
  const log: ConsensusLog = {
    load: (done) =>
      done(null, {
        hardState: { term: term(1), vote: null, commit: logIndex(0) },
        firstIndex: logIndex(1),
        lastIndex: logIndex(entries.length),
        termRuns: [],
      }),
    read: (from, _to, _most, done) => done(null, entries.slice(from - 1, from + 1)),
  };
  const written = (): LedgerState => ({
    ledger: ledgerOf(cluster.leaves.slice(0, size)),
    stateMachine: restoreStateMachine(state, genesis, { verifier: nodeVerifier, statements: statementCodec }),
    appliedIndex,
  });
  return {
    log,
    written,
    leaves: cluster.leaves,
    headAt: (n: number) => ledgerOf(cluster.leaves.slice(0, n)).head(),
  };
}

test('the records up to a published checkpoint are derived from the consensus log, and no later ones', async (t) => {
  const { log, written, leaves, headAt } = killed();
  const state = written();
  const bodies = await addLastRecords(log, state, headAt(leaves.length - 2));
  t.deepEqual(state.ledger.head(), headAt(leaves.length - 2));
  t.is(bodies?.size, 0);
  const whole = written();
  const all = await addLastRecords(log, whole, headAt(leaves.length));
  t.is(hex(whole.ledger.head().root), hex(headAt(leaves.length).root));
  t.deepEqual(
    [...(all?.values() ?? [])].map(({ bytes }) => bytes),
    [Uint8Array.of(7)],
  );
});

test('a log that is too short, or makes another tree, adds nothing', async (t) => {
  const { log, written, leaves, headAt } = killed();
  t.is(await addLastRecords(log, written(), { ...headAt(leaves.length), size: leaves.length + 1 }), null);
  t.is(await addLastRecords(log, written(), { ...headAt(leaves.length), root: new Uint8Array(32) }), null);
});
