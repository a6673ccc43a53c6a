/**
 * Merges the small tables of the ledger's `tree` database while the node runs. Releases up to 0.3 made a LevelDB table at every sync. Those
 * tables never overlap, so the engine only moves them from level to level, even when it is told to compact them. So this file writes an empty
 * marker value beside each bundle. The markers form one table that overlaps all the small tables, and compacting that table merges them.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { encode } from '#base/cbor.js';
import { decodeMap } from '#base/cbor-reader.js';
import { NO_KEYS, type KeyValueStore } from '../engines/kv.js';
import { unsealAny } from '../sealed-value.js';
import type { LedgerDatabases } from './check.js';
import { bundleKey, decodeSealedValue, markerKey, MERGE_KEY, placeOf, putSealed } from './values.js';

/** Fewer or larger tables are not worth a pass over the whole tree. */
const MIN_TABLES = 64;
const SMALL_TABLE_BYTES = 1 << 20;
/** Bundles merged at a time, about 15 MB. The ledger's writes wait meanwhile. */
const STEP = 256;
/** A compaction takes whole tables, so it may reach this many bundles beyond its range. */
const MARGIN = 128;
/** The merge takes at most a fifth of the time. */
const PAUSE_FACTOR = 4;

export interface MergedLedger extends LedgerDatabases {
  /** The number of full bundles. */
  readonly bundles: () => number;
  /** Runs `work` while nothing else writes. */
  readonly exclusively: (work: () => Promise<void>) => Promise<void>;
}

/** Continues where an earlier process stopped. @throws StoreError, also when the ledger is closed */
export async function mergeSmallTables({ tree, index, bundles, exclusively }: MergedLedger): Promise<void> {
  const start = (await storedPosition(index)) ?? ((await hasSmallTables(tree)) ? 0 : null);
  if (start === null) return;
  for (let from = start; from < bundles(); from += STEP) {
    const startedMs = performance.now();
    const to = Math.min(from + STEP, bundles());
    // Stored first: if a damaged table crashes the engine, the next start must not run into it again.
    await index.batch([putSealed(MERGE_KEY, encode({ next: to }))], false);
    // After a compaction that meets a damaged table, LevelDB refuses all writes.
    if (await isIntact(tree, Math.max(0, from - MARGIN), Math.min(to + MARGIN, bundles())))
      await exclusively(() => mergeRange(tree, from, to));
    if (to === bundles()) break;
    await sleep(PAUSE_FACTOR * (performance.now() - startedMs), undefined, { ref: false });
  }
  await index.batch([{ type: 'del', key: MERGE_KEY }], false);
}

async function storedPosition(index: KeyValueStore): Promise<number | null> {
  const value = await index.get(MERGE_KEY);
  if (value === undefined) return null;
  return decodeSealedValue(MERGE_KEY, value, 'position of the merge', (payload) =>
    decodeMap(payload, 'merge', (reader) => reader.uint('next')),
  );
}

async function hasSmallTables(tree: KeyValueStore): Promise<boolean> {
  const tables = await tree.tables?.();
  return (
    tables !== undefined && tables.count >= MIN_TABLES && tables.bytes < tables.count * SMALL_TABLE_BYTES
  );
}

/** Whether each bundle in the range is there with its tile, and every value has its checksum. */
async function isIntact(tree: KeyValueStore, from: number, to: number): Promise<boolean> {
  const found = { values: 0, isSealed: true };
  try {
    await tree.iterate({ gte: bundleKey(from), lt: bundleKey(to) }, (key, value) => {
      found.isSealed = unsealAny(key, value) !== null;
      if (found.isSealed && ['bundle ', 'tile 0/'].includes(placeOf(key)?.series ?? '')) found.values += 1;
      return found.isSealed;
    });
  } catch {
    return false;
  }
  return found.isSealed && found.values === 2 * (to - from);
}

async function mergeRange(tree: KeyValueStore, from: number, to: number): Promise<void> {
  // If the markers shared a table with the newest bundles, that table would overlap the whole tree.
  await tree.compact(NO_KEYS);
  const markers = Array.from({ length: to - from }, (_, n) =>
    putSealed(markerKey(from + n), new Uint8Array()),
  );
  await tree.batch(markers, false);
  await tree.compact({ gte: bundleKey(from), lt: markerKey(to - 1) });
}
