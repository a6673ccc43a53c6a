/**
 * Trims the front of the Raft log, and records where the log begins.
 *
 *    'F' → marker: index, term and cluster time of the last removed entry, and the hash of the block that ended with it
 *
 * The steps of a compaction, and what holds after a crash at each:
 * 1. The marker is written in its own synced batch. The log begins after it; earlier blocks are leftovers.
 * 2. The earlier blocks are removed without a sync, and their space is freed. The next compaction removes any that a crash leaves. They are
 *   never read, because every walk and read begins after the marker.
 *
 * So a log is damaged, not trimmed, if it has no marker and does not begin at entry 1, or does not continue the marker's hash.
 */

import { NO_BASE, type LogBase } from '#raft/storage.js';
import type { LogIndex, Term } from '#raft/types.js';
import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { ALL_KEYS, type KeyValueStore } from '../engines/kv.js';
import { NO_HASH } from './block.js';
import { blockHolding, blockKey, logHoleError, readRecord, type Boundary } from './outline.js';
import { seal } from '../sealed-value.js';
import type { TermRun } from '#raft/core/log.js';

export const MARKER_KEY: Uint8Array = Uint8Array.of(0x46); // F

export interface LogMarker extends LogBase {
  /** The previous hash of the first block; zeros after a snapshot, which no block precedes. */
  readonly hash: Uint8Array;
}

/** The marker of a log that was never trimmed. */
export const NO_MARKER: LogMarker = { ...NO_BASE, hash: NO_HASH };

export function encodeMarker({ index, term, time, hash }: LogMarker): Uint8Array {
  return seal(MARKER_KEY, encode({ v: 1, index, term, time, hash }));
}

/** @throws LogDamagedError when it is damaged */
export async function readMarker(store: KeyValueStore): Promise<LogMarker> {
  const marker = await readRecord(store, MARKER_KEY, 'marker', (reader) => ({
    index: reader.uint('index') as LogIndex,
    term: reader.uint('term') as Term,
    time: reader.int64('time'),
    hash: reader.bytes('hash', { length: 32 }),
  }));
  return marker ?? NO_MARKER;
}

/** Where the log begins. */
export const startOfLog = (marker: LogMarker): Boundary => ({
  index: (marker.index + 1) as LogIndex,
  previousHash: marker.hash,
});

/** An outline as it is once everything up to the marker is gone. */
export function trimmedOutline<T extends { readonly termRuns: readonly TermRun[] }>(
  outline: T,
  marker: LogMarker,
): T {
  const firstIndex = (marker.index + 1) as LogIndex;
  const { termRuns } = outline;
  return {
    ...outline,
    termRuns: termRuns
      .filter((_, at) => (termRuns[at + 1]?.firstIndex ?? Infinity) > firstIndex)
      .map((run) => (run.firstIndex >= firstIndex ? run : { firstIndex, term: run.term })),
  };
}

/** The first block must stand right after the marker and continue its hash. @throws LogDamagedError when it does not */
export async function checkFirstBlock(
  store: KeyValueStore,
  marker: LogMarker,
  lastIndex: LogIndex,
): Promise<void> {
  if (lastIndex === marker.index) return;
  const first = await blockHolding(store, marker.index + 1);
  if (first.firstIndex !== marker.index + 1 || !equalBytes(first.previousHash, marker.hash)) {
    throw logHoleError(`the log does not begin after entry ${marker.index}, up to which it was trimmed`);
  }
}

/** The marker for removing all whole blocks up to `to`; null if there is none to remove. */
export async function planTrim(
  store: KeyValueStore,
  present: LogMarker,
  to: LogIndex,
): Promise<LogMarker | null> {
  const first = await blockHolding(store, to + 1);
  if (first.firstIndex <= present.index + 1) return null;
  const before = await blockHolding(store, first.firstIndex - 1);
  const last = before.entries.at(-1);
  if (last === undefined || !equalBytes(before.hash, first.previousHash)) {
    throw logHoleError(`the block at entry ${first.firstIndex} does not continue the one before it`);
  }
  const { index, term, time } = last;
  return { index, term, time, hash: before.hash.slice() };
}

/** Step 2: removes the blocks before the marker. */
export async function removeTrimmed(store: KeyValueStore, marker: LogMarker): Promise<void> {
  const end = blockKey(marker.index + 1);
  await store.clear({ gte: blockKey(0), lt: end });
  await store.compact({ gte: ALL_KEYS.gte, lt: end });
}
