/** Tests that a backup or a restore trusts a snapshot of the replicated state only if a published record names the snapshot's digest. */

import test from 'ava';
import type { RecordedState } from '#audit/kept-snapshot.js';
import { Ledger } from '#audit/ledger.js';
import { nodeVerifier } from '#base/crypto.js';
import { provePublished } from '#node/core/catch-up/published-state.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { MemoryLedgerStore } from '../../../../support/audit/memory-ledger-store.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';

test('a snapshot is proven only by a checkpoint that covers the record of its digest', async (t) => {
  const tsa = new AuditedDevice();
  const { cluster, genesis } = tsa.keyed;
  const store = new MemoryLedgerStore();
  const ledger = Ledger.restore(null, store);
  for (const leaf of cluster.leaves) ledger.append(leaf);
  const { index } = cluster;
  const snapshot = ledger.snapshot(index, cluster.now, cluster.stateMachine.snapshot());

  const before = await tsa.log().checkpoint(0);
  const [leaf = new Uint8Array(0)] = cluster.propose('n1', { kind: 'stateDigest' }).leaves;
  const after = await tsa.log().checkpoint(0);

  const kept: RecordedState = { ...snapshot, index, term: 1, leaf, leafIndex: snapshot.size };
  const provenBy = (checkpoint: Uint8Array) =>
    provePublished({ kept, entries: cluster.entries.slice(index), checkpoint }, genesis, store, {
      verifier: nodeVerifier,
      statements: statementCodec,
    });
  t.like(provenBy(after.note), { ok: true });
  t.deepEqual(provenBy(before.note), {
    ok: false,
    fault: 'no published record has the digest of its snapshot',
  });
});
