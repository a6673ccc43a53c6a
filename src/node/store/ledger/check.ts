/**
 * Checks that every tile and bundle that the ledger snapshot refers to exists. A checksum detects a changed value but not a missing one, and
 * both engines can lose a range of unsynced writes in the middle: after a power cut (the older of two write-ahead files was never synced),
 * or when a write-ahead file is damaged.
 *
 * Only writes still in the write-ahead files can be lost in this way, so a start checks only the newest values, as it does for the log
 * (../raft-log/outline.ts). `verifyLedger` checks all of them.
 */

import type { LedgerSnapshot, LedgerOrigin } from '#audit/storage.js';
import { fullTiles, MAX_TILE_LEVEL } from '#audit/tiles.js';
import { LedgerDamagedError } from '../errors.js';
import type { KeyValueStore } from '../engines/kv.js';
import {
  bundleKey,
  decodeSnapshot,
  decodeOrigin,
  SNAPSHOT_KEY,
  decodeSealedValue,
  ORIGIN_KEY,
  placeOf,
  mapLedgerErrors,
  requireSealed,
  SYNCED_SNAPSHOT_KEY,
  tileKey,
} from './values.js';
import type { WriteNumbers } from './write-numbers.js';

export interface LedgerDatabases {
  readonly tree: KeyValueStore;
  readonly index: KeyValueStore;
}

/** Three memtables: two that may be unflushed, and one for the batch that crosses the boundary. */
const CHECKED_BYTES = 12 << 20;
/** Values fetched at once. */
const PAGE = 16;

async function readSnapshot(index: KeyValueStore, key: Uint8Array): Promise<LedgerSnapshot | null> {
  const value = await mapLedgerErrors(index.get(key));
  return value === undefined ? null : decodeSealedValue(key, value, 'image', decodeSnapshot);
}

/** The snapshot whose earlier records are still being fetched; null if the ledger is complete. */
async function unfilledOrigin(index: KeyValueStore): Promise<LedgerOrigin | null> {
  const value = await mapLedgerErrors(index.get(ORIGIN_KEY));
  if (value === undefined) return null;
  const origin = decodeSealedValue(ORIGIN_KEY, value, 'origin', decodeOrigin);
  return origin.next === null ? null : origin;
}

/**
 * The newest snapshot for which the tree database is complete. After a power cut the index may be ahead of the tree, or lack a write. The last
 * synced snapshot is always usable, and the log is replayed from there.
 * @throws LedgerDamagedError when a snapshot or one of the newest values is missing or damaged
 */
export async function usableSnapshot(
  { tree, index }: LedgerDatabases,
  writes: WriteNumbers,
): Promise<LedgerSnapshot | null> {
  const { hasGap } = writes;
  const snapshot = await readSnapshot(index, SNAPSHOT_KEY);
  if (snapshot === null) return null;
  const origin = await unfilledOrigin(index);
  if (hasGap) {
    if (origin !== null) throw new MissingValueError('last write of the index');
    const synced = await readSnapshot(index, SYNCED_SNAPSHOT_KEY);
    if (synced !== null) await checkTreeEnd(tree, synced.size);
    return synced;
  }
  if (origin !== null) {
    // Values lost in a power cut cannot be told from values not yet fetched. So the only unsynced snapshot that is usable is the one
    // itself, which needs nothing that was written to the tree with it.
    const synced = await readSnapshot(index, SYNCED_SNAPSHOT_KEY);
    return synced !== null && synced.appliedIndex >= origin.appliedIndex ? synced : snapshot;
  }
  try {
    await checkTreeEnd(tree, snapshot.size);
    return snapshot;
  } catch (error) {
    if (!(error instanceof MissingValueError)) throw error;
    const synced = await readSnapshot(index, SYNCED_SNAPSHOT_KEY);
    // The ledger was never synced, so nothing depends on it, and it starts empty.
    if (synced === null) return null;
    if (synced.appliedIndex >= snapshot.appliedIndex) throw error;
    await checkTreeEnd(tree, synced.size);
    return synced;
  }
}

/**
 * The snapshot from which a node that repairs itself continues when `usableSnapshot` has met damage. What the synced snapshot refers to was durable,
 * so whatever is missing there has to be fetched, and not replayed.
 * @throws `damage` if there is no such snapshot
 */
export async function snapshotDespite(damage: unknown, { index }: LedgerDatabases): Promise<LedgerSnapshot> {
  const synced = damage instanceof LedgerDamagedError ? await readSnapshot(index, SYNCED_SNAPSHOT_KEY) : null;
  if (synced === null || ((await unfilledOrigin(index))?.appliedIndex ?? 0) > synced.appliedIndex)
    throw damage;
  return synced;
}

async function checkTreeEnd(tree: KeyValueStore, size: number): Promise<void> {
  for (let level = 0; level <= MAX_TILE_LEVEL; level++) {
    await checkBackwards(tree, fullTiles(size, level), `tile ${level}/`, (index) => tileKey(level, index));
  }
  await checkBackwards(tree, fullTiles(size, 0), 'bundle ', bundleKey);
}

async function checkBackwards(
  store: KeyValueStore,
  count: number,
  name: string,
  keyOf: (index: number) => Uint8Array,
): Promise<void> {
  let bytes = 0;
  for (let end = count; end > 0 && bytes < CHECKED_BYTES; end -= PAGE) {
    const indexes = Array.from({ length: Math.min(PAGE, end) }, (_, i) => end - 1 - i);
    const values = await mapLedgerErrors(store.getMany(indexes.map(keyOf)));
    for (const [i, value] of values.entries()) {
      const index = indexes[i] ?? 0;
      if (value === undefined) throw new MissingValueError(`${name}${index}`);
      requireSealed(keyOf(index), value, `${name}${index}`);
      bytes += value.length;
    }
  }
}

/** Verifies every checksum, and that no value below the snapshot is missing. @throws LedgerDamagedError at the first damage */
export async function verifyLedger(
  { tree, index }: LedgerDatabases,
  snapshot: LedgerSnapshot | null,
): Promise<{ readonly values: number }> {
  const whole = (await unfilledOrigin(index)) === null;
  const counts = new Map<string, number>();
  let values = 0;
  const check = (key: Uint8Array, value: Uint8Array): void => {
    requireSealed(key, value, `value under ${Buffer.from(key).toString('hex')}`);
    values += 1;
  };
  await mapLedgerErrors(
    tree.iterate({}, (key, value) => {
      check(key, value);
      const place = placeOf(key);
      if (place === null || !whole) return true;
      const next = counts.get(place.series) ?? 0;
      if (place.index !== next) throw new MissingValueError(`${place.series}${next}`);
      counts.set(place.series, next + 1);
      return true;
    }),
  );
  await mapLedgerErrors(
    index.iterate({}, (key, value) => {
      check(key, value);
      return true;
    }),
  );
  const size = whole ? (snapshot?.size ?? 0) : 0;
  const expect = (series: string, count: number): void => {
    const found = counts.get(series) ?? 0;
    if (found < count) throw new MissingValueError(`${series}${found}`);
  };
  expect('bundle ', fullTiles(size, 0));
  for (let level = 0; level <= MAX_TILE_LEVEL; level++) expect(`tile ${level}/`, fullTiles(size, level));
  return { values };
}

class MissingValueError extends LedgerDamagedError {
  constructor(name: string) {
    super(`the ledger's ${name} is missing`);
  }
}
