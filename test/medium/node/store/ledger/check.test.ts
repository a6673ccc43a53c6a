/** A ledger that is still being filled cannot fall back to an older snapshot, which would forget what it lacks. */

import test from 'ava';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { LedgerDamagedError } from '#node/store/errors.js';
import { snapshotDespite, usableSnapshot } from '#node/store/ledger/check.js';
import {
  encodeOrigin,
  encodeSnapshot,
  ORIGIN_KEY,
  putSealed,
  SNAPSHOT_KEY,
  SYNCED_SNAPSHOT_KEY,
} from '#node/store/ledger/values.js';
import type { WriteNumbers } from '#node/store/ledger/write-numbers.js';

const snapshotAt = (appliedIndex: number): Uint8Array =>
  encodeSnapshot({ appliedIndex, appliedTime: 1n, size: 0, edge: [], tail: [], state: new Uint8Array(0) });

test('after a lost write or damage, the synced snapshot serves only if the ledger was not installed after it', async (t) => {
  const databases = {
    tree: await openKeyValueStore(memoryEngine()),
    index: await openKeyValueStore(memoryEngine()),
  };
  await databases.index.batch(
    [putSealed(SYNCED_SNAPSHOT_KEY, snapshotAt(5)), putSealed(SNAPSHOT_KEY, snapshotAt(9))],
    true,
  );
  const withLostWrite = { hasGap: true } as WriteNumbers;
  const damage = new LedgerDamagedError('a bundle is damaged');
  t.like(await usableSnapshot(databases, withLostWrite), { appliedIndex: 5 });
  t.like(await snapshotDespite(damage, databases), { appliedIndex: 5 });

  const next = { kind: 'bundle', index: 0 } as const;
  const origin = encodeOrigin({ appliedIndex: 9, appliedTerm: 1, time: 1n, size: 300, present: 0, next });
  await databases.index.batch([putSealed(ORIGIN_KEY, origin)], true);
  await t.throwsAsync(usableSnapshot(databases, withLostWrite), { code: 'LEDGER_VALUE_DAMAGED' });
  await t.throwsAsync(snapshotDespite(damage, databases), { is: damage });
});
