/**
 * Defines the keys and the metadata of the Raft log's database, and verifies the hash chain of its blocks of entries. The *outline* is the
 * stored list of the index at which each term begins.
 *
 *    'l' first index u64 → block (./block.ts)      'H' → hard state      'O' → outline      'N' → id of the data directory
 *    'F' → where the log begins, once it was trimmed (./trim.ts)
 *
 * A starting node verifies only the last `WALKED_BYTES` of the log, and takes the terms of older entries from the outline. The storage engine
 * (../journal/journal.ts) reports missing blocks by itself; the end of the log is verified as well, because a disk that loses power may drop
 * writes that it had acknowledged. Older blocks are verified whenever they are read, and by `verifyAll`.
 */

import { messageOf } from '#base/thrown.js';
import type { Entry, HardState, LogIndex, NodeId, Term } from '#raft/types.js';
import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import { LogDamagedError, StoreError } from '../errors.js';
import type { KeyValueStore } from '../engines/kv.js';
import { decodeBlock, writeUint53, type Block } from './block.js';
import { seal, unseal } from '../sealed-value.js';
import type { TermRun } from '#raft/core/log.js';

export const WALKED_BYTES = 12 << 20;

export const HARD_STATE_KEY: Uint8Array = Uint8Array.of(0x48); // H
export const OUTLINE_KEY: Uint8Array = Uint8Array.of(0x4f); // O
export const INCARNATION_KEY: Uint8Array = Uint8Array.of(0x4e); // N
const BLOCK_PREFIX = 0x6c; // l

/** The key of the block that begins at `index`. */
export function blockKey(index: number): Uint8Array {
  const key = Buffer.allocUnsafe(9);
  key[0] = BLOCK_PREFIX;
  writeUint53(key, index, 1);
  return key;
}

/** Sorts after every block key. */
export const BLOCKS_END: Uint8Array = Uint8Array.of(BLOCK_PREFIX + 1);

/** A place where a walk may begin: a block starts here, and this is the hash of the one before it. */
export interface Boundary {
  readonly index: LogIndex;
  readonly previousHash: Uint8Array;
}

/** The first index of each term. It is written in the same batch as a term's first entry, and when entries are removed. */
export interface Outline {
  readonly termRuns: readonly TermRun[];
}

export const EMPTY_OUTLINE: Outline = { termRuns: [] };

export function encodeOutline({ termRuns }: Outline): Uint8Array {
  const runs = termRuns.map(({ firstIndex, term }) => ({ first: firstIndex, term }));
  return seal(OUTLINE_KEY, encode({ v: 1, runs }));
}

export function encodeHardState({ term, vote, commit }: HardState): Uint8Array {
  return seal(HARD_STATE_KEY, encode({ v: 1, term, vote: vote ?? undefined, commit }));
}

/** @throws LogDamagedError when it is missing or damaged: a node without it has forgotten its vote. */
export const readHardState = (store: KeyValueStore): Promise<HardState> =>
  readRequiredRecord(store, HARD_STATE_KEY, 'hard state', (reader) => ({
    term: reader.uint('term') as Term,
    vote: (reader.optionalText('vote') ?? null) as NodeId | null,
    commit: reader.uint('commit') as LogIndex,
  }));

/** @throws LogDamagedError when it is missing or damaged. */
export const readOutline = (store: KeyValueStore): Promise<Outline> =>
  readRequiredRecord(store, OUTLINE_KEY, 'outline', (reader) => ({
    termRuns: reader.maps('runs', (run) => ({
      firstIndex: run.uint('first') as LogIndex,
      term: run.uint('term') as Term,
    })),
  }));

async function readRequiredRecord<T>(...args: Parameters<typeof readRecord<T>>): Promise<T> {
  const found = await readRecord(...args);
  if (found === null) throw new LogDamagedError('LOG_VOTE_LOST', `the log has no ${args[2]}`);
  return found;
}

/**
 * Reads one of the sealed version-1 maps that the log keeps beside its blocks; null if it is absent. @throws LogDamagedError if it is
 * damaged
 */
export async function readRecord<T>(
  store: KeyValueStore,
  key: Uint8Array,
  name: string,
  read: (reader: CborReader) => T,
): Promise<T | null> {
  const value = await mapLogErrors(store.get(key));
  if (value === undefined) return null;
  const payload = unseal(key, value);
  if (payload === null) throw new LogDamagedError('LOG_RECORD_DAMAGED', `the log's ${name} is damaged`);
  return decodeMap(payload, name, (reader) => {
    const version = reader.uint('v');
    if (version === 1) return read(reader);
    throw new LogDamagedError('LOG_RECORD_DAMAGED', `the log's ${name} has unknown version ${version}`);
  });
}

/** Reports a failed database read as damage of the log. */
export async function mapLogErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof StoreError && error.code !== 'STORAGE_READ_FAILED') throw error;
    throw new LogDamagedError('LOG_RECORD_DAMAGED', messageOf(error), error);
  }
}

/** Where the log ends: what the next block is chained to. */
export interface LogEnd {
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly lastHash: Uint8Array;
}

export interface WalkResult extends LogEnd {
  readonly termRuns: readonly TermRun[];
}

/** Where the walk at a node's start begins: `WALKED_BYTES` before the end, or at the `first` block if the log is shorter. */
export async function findTailStart(store: KeyValueStore, first: Boundary): Promise<Boundary> {
  let bytes = 0;
  let start = first;
  await mapLogErrors(
    store.iterate({ gte: blockKey(first.index), lt: BLOCKS_END, reverse: true }, (_key, value) => {
      bytes += value.length;
      if (bytes < WALKED_BYTES) return true;
      // A damaged block is skipped here; the walk begins further back and reports it.
      const block = decodeBlock(value);
      if (block === null) return true;
      start = { index: block.firstIndex, previousHash: block.previousHash.slice() };
      return false;
    }),
  );
  return start;
}

/**
 * Walks every block from `start` to the log's end; each must continue the one before.
 * @throws LogDamagedError at the first that does not, and when the log ends before a term that the outline knows
 */
export async function walk(store: KeyValueStore, start: Boundary, outline: Outline): Promise<WalkResult> {
  const termRuns = outline.termRuns.filter((run) => run.firstIndex < start.index);
  let lastHash = start.previousHash;
  let nextIndex: number = start.index;
  let lastTerm = termRuns.at(-1)?.term ?? (0 as Term);
  await mapLogErrors(
    store.iterate({ gte: blockKey(start.index), lt: BLOCKS_END }, (key, value) => {
      const block = decodeNextBlock(key, value, nextIndex, lastHash);
      for (const entry of block.entries) {
        if (entry.term < lastTerm) throw logHoleError(`entry ${entry.index} goes back to term ${entry.term}`);
        if (entry.term !== lastTerm || termRuns.length === 0)
          termRuns.push({ firstIndex: entry.index, term: entry.term });
        lastTerm = entry.term;
      }
      nextIndex += block.entries.length;
      lastHash = block.hash.slice();
      return true;
    }),
  );
  // A term's first entry is written in one batch with the outline: one without the other is a loss.
  if ((outline.termRuns.at(-1)?.firstIndex ?? 0) >= nextIndex) {
    throw new LogDamagedError('LOG_TAIL_LOST', `the log ends at ${nextIndex - 1}, before its own outline`);
  }
  return { lastIndex: (nextIndex - 1) as LogIndex, lastTerm, lastHash, termRuns };
}

function decodeNextBlock(key: Uint8Array, value: Uint8Array, nextIndex: number, lastHash: Uint8Array): Block {
  const block = decodeBlock(value);
  if (block === null) {
    throw new LogDamagedError('LOG_RECORD_DAMAGED', `the block at or after entry ${nextIndex} is damaged`);
  }
  if (block.firstIndex !== nextIndex || !equalBytes(key, blockKey(block.firstIndex))) {
    throw logHoleError(`after entry ${nextIndex - 1} the log continues at ${block.firstIndex}`);
  }
  if (!equalBytes(block.previousHash, lastHash)) {
    throw logHoleError(`the block at entry ${nextIndex} does not continue the one before it`);
  }
  return block;
}

/**
 * The block that holds `index`.
 * @throws LogDamagedError when there is none, or it is damaged.
 */
export async function blockHolding(store: KeyValueStore, index: number): Promise<Block> {
  let found: Block | null = null;
  await mapLogErrors(
    store.iterate({ gte: blockKey(0), lt: blockKey(index + 1), reverse: true, limit: 1 }, (_key, value) => {
      found = decodeBlock(value);
      if (found === null) {
        throw new LogDamagedError('LOG_RECORD_DAMAGED', `the block that holds entry ${index} is damaged`);
      }
      return false;
    }),
  );
  const block = found as Block | null;
  if (block === null || index >= block.firstIndex + block.entries.length || index < block.firstIndex) {
    throw logHoleError(`entry ${index} is missing`);
  }
  return block;
}

/** Blocks from the one that begins at `from`, contiguous, until `visit` returns false or `to` is passed. */
export async function blocksFrom(
  store: KeyValueStore,
  from: number,
  to: number,
  visit: (block: Block) => boolean,
): Promise<void> {
  const progress = { next: from, wanted: true };
  await mapLogErrors(
    store.iterate({ gte: blockKey(from), lt: blockKey(to + 1) }, (_key, value) => {
      const block = decodeBlock(value);
      if (block === null) {
        throw new LogDamagedError('LOG_RECORD_DAMAGED', `the block at entry ${progress.next} is damaged`);
      }
      if (block.firstIndex !== progress.next) throw logHoleError(`entry ${progress.next} is missing`);
      progress.next += block.entries.length;
      progress.wanted = visit(block);
      return progress.wanted;
    }),
  );
  if (progress.wanted && progress.next <= to) throw logHoleError(`entry ${progress.next} is missing`);
}

/** @throws LogDamagedError when the database itself says that something is missing */
export function requireNoLoss({ loss }: KeyValueStore): void {
  if (loss !== null) throw logHoleError(loss.what);
}

export function logHoleError(what: string): LogDamagedError {
  return new LogDamagedError('LOG_HOLE', what);
}

/** `runs` after `entries` have been appended to a log that ended in `lastTerm`. */
export function extendRuns(runs: readonly TermRun[], entries: readonly Entry[]): readonly TermRun[] {
  let last = runs.at(-1)?.term; // undefined: the first entry begins a run
  const added: TermRun[] = [];
  for (const { index, term } of entries) {
    if (term === last) continue;
    added.push({ firstIndex: index, term });
    last = term;
  }
  return added.length === 0 ? runs : [...runs, ...added];
}
