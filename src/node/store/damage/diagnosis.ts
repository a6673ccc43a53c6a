/**
 * Decides whether damage in the ledger can be repaired by overwriting a value, or needs a new ledger. Overwriting a key makes the engine
 * compact its table. If anything but the bytes of a value is damaged there, LevelDB then refuses all writes or aborts. RocksDB verifies
 * whole blocks, so it can never compact a damaged table.
 */

import type { LedgerWrites } from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { NO_KEYS, type KeyRange, type KeyValueStore } from '../engines/kv.js';
import { LedgerDamagedError } from '../errors.js';
import type { LedgerDatabases } from '../ledger/check.js';
import {
  checkpointKey,
  decodeSealedValue,
  SNAPSHOT_KEY,
  indexOperations,
  KEPT_KEY,
  mapLedgerErrors,
  ORIGIN_KEY,
  requireSealed,
  SYNCED_SNAPSHOT_KEY,
  treeOperations,
} from '../ledger/values.js';
import { INCARNATION_KEY } from '../raft-log/outline.js';
import { unsealAny } from '../sealed-value.js';

/** The databases of an open ledger. */
export interface LiveDatabases extends LedgerDatabases {
  /** Runs `work` after all earlier writes, and while nothing else writes. */
  readonly exclusively: (work: () => Promise<void>) => Promise<void>;
}

/** A damaged length garbles the rest of its block of 4 KiB, so the values that follow are checked for twice as far. */
const NEIGHBOUR_BYTES = 8 << 10;

/** The shortest key above this one. */
export const keyAfter = (key: Uint8Array): Uint8Array => Uint8Array.of(...key, 0);

/** Resolves with `fallback` if the read meets damage. */
export function unlessDamaged<T, F>(read: Promise<T>, fallback: F): Promise<T | F> {
  return mapLedgerErrors(read).catch((error: unknown) => {
    if (error instanceof LedgerDamagedError) return fallback;
    throw error;
  });
}

/** What is wrong with a key whose value is known to be unusable. A flipped bit in a key, an index or a footer can make it `missing`. */
export async function diagnose(
  database: KeyValueStore,
  key: Uint8Array,
): Promise<'value' | 'missing' | 'table'> {
  const value = await unlessDamaged(database.get(key), null);
  if (value === null) return 'table';
  if (value === undefined) return 'missing';
  let bytes = 0;
  const neighbours = database.iterate({ gte: key }, (other, contents) => {
    if (Buffer.compare(other, key) === 0) return true;
    requireSealed(other, contents, 'table');
    return (bytes += contents.length) < NEIGHBOUR_BYTES;
  });
  return (await unlessDamaged(neighbours, null)) === null ? 'table' : 'value';
}

/** Replaces damaged values durably, and removes them from their tables. Only after the diagnosis `value`. */
export async function overwrite(
  { tree, index, exclusively }: LiveDatabases,
  writes: LedgerWrites,
): Promise<void> {
  await exclusively(async () => {
    const batches = [
      [tree, await treeOperations(writes, false)],
      [index, indexOperations(writes)],
    ] as const;
    for (const [database, operations] of batches)
      for (const operation of operations) {
        // In one table with the newest keys, an old one would make the engine rewrite all tables between them.
        await database.compact(NO_KEYS);
        await database.batch([operation], true);
        await database.compact({ gte: operation.key, lt: keyAfter(operation.key) });
      }
  });
}

/** The keys of the checkpoints whose last record is in this bundle. */
export const checkpointRange = (bundle: number): Required<KeyRange> => ({
  gte: checkpointKey(bundle * TILE_WIDTH + 1),
  lt: checkpointKey((bundle + 1) * TILE_WIDTH + 1),
});

/** The checkpoints whose last record is in this bundle; null if any of them is damaged. */
export async function readCheckpoints(
  { index }: LedgerDatabases,
  bundle: number,
): Promise<readonly Uint8Array[] | null> {
  const notes: Uint8Array[] = [];
  const { gte, lt } = checkpointRange(bundle);
  // With an upper bound, a key that a flipped bit has made too large would end the iteration unseen.
  const read = index.iterate({ gte, limit: TILE_WIDTH + 1 }, (key, value) => {
    if (key.length !== lt.length) return false;
    const note = decodeSealedValue(key, value, 'checkpoint', (payload) => payload);
    return Buffer.compare(key, lt) < 0 && notes.push(note) > 0;
  });
  return (await unlessDamaged(read, null)) === null ? null : notes;
}

/** The value of a key; undefined if it is missing, and null if it is damaged. */
export async function readSealed(
  database: KeyValueStore,
  key: Uint8Array,
): Promise<Uint8Array | null | undefined> {
  const value = await unlessDamaged(database.get(key), null);
  return value instanceof Uint8Array && unsealAny(key, value) === null ? null : value;
}

/** Checks the values that only this node has: the owner of both databases, and its snapshots. */
export async function isOwnStateIntact({ tree, index }: LedgerDatabases): Promise<boolean> {
  for (const database of [tree, index])
    if (!((await readSealed(database, INCARNATION_KEY)) instanceof Uint8Array)) return false;
  for (const key of [SNAPSHOT_KEY, SYNCED_SNAPSHOT_KEY, ORIGIN_KEY, KEPT_KEY])
    if ((await readSealed(index, key)) === null) return false;
  return true;
}
