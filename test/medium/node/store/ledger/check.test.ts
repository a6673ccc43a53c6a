/**
 * Tests the integrity checks of a ledger that is being filled from peers. Such a ledger may have gaps, so the node must not fall back on a
 * state snapshot from before the filling began.
 */

import test from 'ava';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { LedgerDamagedError } from '#node/store/errors.js';
import { snapshotDespite, usableSnapshot, verifyLedger } from '#node/store/ledger/check.js';
import {
  bundleKey,
  decodeSnapshot,
  encodeOrigin,
  encodeSnapshot,
  ORIGIN_KEY,
  putSealed,
  SNAPSHOT_KEY,
  SYNCED_SNAPSHOT_KEY,
  tileKey,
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

test('the full check allows gaps only while a ledger is being filled, and damage never', async (t) => {
  const snapshot = { ...decodeSnapshot(snapshotAt(9)), size: 2 * 256 };
  const keys = [bundleKey(0), bundleKey(1), tileKey(0, 0), tileKey(0, 1)];
  const origin = { appliedIndex: 9, appliedTerm: 1, time: 1n, size: snapshot.size, present: 0 };
  const filling = encodeOrigin({ ...origin, next: { kind: 'bundle', index: 0 } });
  const filled = encodeOrigin({ ...origin, next: null });
  for (const key of keys) {
    const tree = await openKeyValueStore(memoryEngine());
    const index = await openKeyValueStore(memoryEngine());
    const verifyWith = async (stored: Uint8Array): Promise<unknown> => {
      await index.batch([putSealed(ORIGIN_KEY, stored)], false);
      return verifyLedger({ tree, index }, snapshot);
    };
    const others = keys.filter((other) => other !== key).map((other) => putSealed(other, Uint8Array.of(1)));
    await tree.batch(others, false);
    await t.notThrowsAsync(verifyWith(filling));
    await t.throwsAsync(verifyWith(filled), { code: 'LEDGER_VALUE_DAMAGED', message: /is missing/ });
    await tree.batch([{ type: 'put', key, value: Buffer.from('garbled') }], false);
    await t.throwsAsync(verifyWith(filling), { code: 'LEDGER_VALUE_DAMAGED' });
  }
});
