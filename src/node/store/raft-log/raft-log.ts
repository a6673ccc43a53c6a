/**
 * The Raft log on disk. It implements src/raft/storage.ts over its own database and the guard file.
 *
 * The steps of one persist, and what holds after a crash at each:
 * 1. If entries are removed, the guard's last index is lowered. The log still holds more than the guard says.
 * 2. One synced batch writes hard state, removals, blocks and outline atomically. Nothing has been acknowledged yet.
 * 3. If term or vote changed, the guard is updated. From now on a start would notice if the database lost them.
 * 4. `done` is called. The guard's last index follows within 100 ms.
 */

import { asError } from '#base/thrown.js';
import {
  requireBelowLast,
  requireContiguous,
  type LogBase,
  type LogBatch,
  type StoredLog,
  type RaftLogStore,
} from '#raft/storage.js';
import type { Entry, HardState, LogIndex, Term } from '#raft/types.js';
import { equalBytes } from '#base/bytes.js';
import { deliver } from '../promisify.js';
import { withReadFailure, withRestartRemedy, LogDamagedError, StorageClosedError } from '../errors.js';
import { checkAgainstGuard, type Guard } from './guard.js';
import type { KeyValueStore, Operation } from '../engines/kv.js';
import { planBatch, type LogState } from './batch.js';
import { encodeBlock, NO_HASH } from './block.js';
import {
  checkFirstBlock,
  encodeMarker,
  MARKER_KEY,
  planTrim,
  readMarker,
  removeTrimmed,
  startOfLog,
  trimmedOutline,
  type LogMarker,
} from './trim.js';
import {
  blockHolding,
  blockKey,
  blocksFrom,
  BLOCKS_END,
  EMPTY_OUTLINE,
  encodeHardState,
  encodeOutline,
  HARD_STATE_KEY,
  logHoleError,
  OUTLINE_KEY,
  readHardState,
  readOutline,
  requireNoLoss,
  findTailStart,
  walk,
  type WalkResult,
} from './outline.js';

const INITIAL_HARD_STATE: HardState = { term: 0 as Term, vote: null, commit: 0 as LogIndex };

/** The initial contents of an empty log, so that an empty database is never mistaken for an empty log. */
export function initialLogContent(): readonly Operation[] {
  return [
    { type: 'put', key: HARD_STATE_KEY, value: encodeHardState(INITIAL_HARD_STATE) },
    { type: 'put', key: OUTLINE_KEY, value: encodeOutline(EMPTY_OUTLINE) },
  ];
}

export interface OpenRaftLog extends RaftLogStore {
  /**
   * Walks the whole log, checking every entry. Seconds per million entries; works beside appends.
   * @throws LogDamagedError at the first entry that is not what was written
   */
  verifyAll(): Promise<{ readonly firstIndex: LogIndex; readonly lastIndex: LogIndex }>;
  close(): Promise<void>;
}

/**
 * Finds the log as it was left, walks its end and compares it with the guard.
 * @throws LogDamagedError when anything is missing or changed; StoreError when the database cannot be read
 */
export async function openRaftLog(
  store: KeyValueStore,
  guard: Guard,
  options: {
    readonly readOnly: boolean;
    /** Called when a read finds damage, and awaited before the reader gets the error. */
    readonly damaged?: (error: LogDamagedError) => Promise<void>;
  },
): Promise<OpenRaftLog> {
  const damaged = options.damaged ?? (() => Promise.resolve());
  requireNoLoss(store);
  const hardState = await readHardState(store);
  const marker = await readMarker(store);
  const start = await findTailStart(store, startOfLog(marker));
  const walked = await walk(store, start, trimmedOutline(await readOutline(store), marker));
  await checkFirstBlock(store, marker, walked.lastIndex);
  checkAgainstGuard(guard.state, { ...hardState, lastIndex: walked.lastIndex });
  if (hardState.commit > walked.lastIndex) {
    throw new LogDamagedError(
      'LOG_TAIL_LOST',
      `the log ends at ${walked.lastIndex}, but entry ${hardState.commit} was committed`,
    );
  }
  if (walked.lastTerm > hardState.term) {
    throw new LogDamagedError(
      'LOG_VOTE_LOST',
      `the log holds an entry of term ${walked.lastTerm}, its hard state says ${hardState.term}`,
    );
  }
  await checkGuardedBlock(store, guard, marker, walked);
  const log = new RaftLog(store, guard, { hardState, marker, walked }, damaged);
  if (!options.readOnly) await log.bringGuardUpToDate();
  return log;
}

/** The block that the guard remembers must still end where it did, with the same hash. */
async function checkGuardedBlock(
  store: KeyValueStore,
  guard: Guard,
  marker: LogMarker,
  walked: WalkResult,
): Promise<void> {
  const { lastIndex, lastHash } = guard.state;
  if (lastHash === null || lastIndex <= marker.index) return;
  const block = await blockHolding(store, lastIndex);
  const endsThere = block.firstIndex + block.entries.length - 1 === lastIndex;
  if (!endsThere || !equalBytes(block.hash, lastHash)) {
    throw logHoleError(`entry ${lastIndex} of ${walked.lastIndex} is not the one that the guard remembers`);
  }
}

class RaftLog implements OpenRaftLog {
  readonly #store: KeyValueStore;
  readonly #guard: Guard;
  readonly #damaged: (error: LogDamagedError) => Promise<void>;
  #marker: LogMarker;
  #state: LogState;
  #persisting = false;
  #closed = false;
  #failure: Error | null = null;
  /** Reads in flight. A truncation waits for them, and later reads wait for it: a read sees one history. */
  readonly #reads = new Set<Promise<unknown>>();
  #truncation: Promise<void> | null = null;
  #truncations = 0;
  #compaction: Promise<void> | null = null;
  #retired = 0;

  constructor(
    store: KeyValueStore,
    guard: Guard,
    found: { readonly hardState: HardState; readonly marker: LogMarker; readonly walked: WalkResult },
    damaged: (error: LogDamagedError) => Promise<void>,
  ) {
    const { hardState, marker, walked } = found;
    this.#damaged = damaged;
    this.#store = store;
    this.#guard = guard;
    this.#marker = marker;
    this.#state = { ...walked, hardState };
  }

  async bringGuardUpToDate(): Promise<void> {
    const { hardState, lastIndex, lastHash } = this.#state;
    await this.#guard.save({
      term: hardState.term,
      vote: hardState.vote,
      lastIndex,
      lastHash: lastIndex === this.#marker.index ? null : lastHash,
    });
  }

  load(done: (error: Error | null, storedLog?: StoredLog) => void): void {
    // A persist that overlapped a compaction may have brought older runs back.
    const { hardState, lastIndex, termRuns } = trimmedOutline(this.#state, this.#marker);
    const { index, term, time } = this.#marker;
    const base: LogBase = { index, term, time };
    process.nextTick(done, null, { hardState, base, firstIndex: this.#firstIndex, lastIndex, termRuns });
  }

  persist(batch: LogBatch, done: (error: Error | null) => void): void {
    deliver(this.#persist(batch), done);
  }

  read(
    from: LogIndex,
    to: LogIndex,
    maxBytes: number,
    done: (error: Error | null, entries?: readonly Entry[]) => void,
  ): void {
    deliver(this.#trackedRead(from, to, maxBytes), done);
  }

  compact(to: LogIndex, done: (error: Error | null) => void): void {
    deliver(this.#compact(to), done);
  }

  retire(to: LogIndex): void {
    this.#retired = to;
    this.#store.retire?.();
  }

  async verifyAll(): Promise<{ readonly firstIndex: LogIndex; readonly lastIndex: LogIndex }> {
    while (this.#compaction !== null) await this.#compaction.catch(() => undefined);
    const before = this.#state;
    const marker = this.#marker;
    const truncations = this.#truncations;
    const walking = walk(this.#store, startOfLog(marker), EMPTY_OUTLINE);
    // A compaction may begin meanwhile; the walk sees the blocks as they were when it began.
    const walked = await walking;
    await readHardState(this.#store);
    await readOutline(this.#store);
    // Appends may have happened meanwhile; without a truncation, fewer entries than before are a loss.
    if (truncations === this.#truncations && this.#truncation === null) {
      if (walked.lastIndex < before.lastIndex) throw logHoleError(`entry ${walked.lastIndex + 1} is missing`);
      if (walked.lastIndex === before.lastIndex && !equalBytes(walked.lastHash, before.lastHash)) {
        throw logHoleError('the log does not end in the block that was found at open');
      }
    }
    return { firstIndex: (marker.index + 1) as LogIndex, lastIndex: walked.lastIndex };
  }

  async close(): Promise<void> {
    this.#closed = true;
    await this.#truncation;
    await this.#compaction?.catch(() => undefined);
    await Promise.allSettled(this.#reads);
  }

  async #persist(batch: LogBatch): Promise<void> {
    if (this.#closed) throw new StorageClosedError('persist');
    if (this.#failure !== null) throw this.#failure;
    if (this.#persisting) throw new Error('persist was called while another one is outstanding');
    const cut = batch.truncateFrom;
    if (batch.restartAfter === undefined) requireContiguous(batch, this.#firstIndex, this.#state.lastIndex);
    this.#persisting = true;
    try {
      if (batch.restartAfter !== undefined) await this.#restart(batch.restartAfter, batch);
      else if (cut !== undefined && cut <= this.#state.lastIndex) await this.#truncateAndAppend(cut, batch);
      else await this.#commit(this.#state, [], batch);
    } catch (error) {
      // After any failure the state on disk is unknown, so this handle acknowledges nothing more.
      this.#failure = asError(error);
      throw error;
    } finally {
      this.#persisting = false;
    }
  }

  /** Steps 2 to 4 of the order above. */
  async #commit(state: LogState, removals: readonly Operation[], batch: LogBatch): Promise<void> {
    const { operations, next } = planBatch(state, batch, removals.length > 0);
    if (operations.length + removals.length === 0) return;
    await this.#store.batch([...removals, ...operations], true);
    this.#state = next;
    const { term, vote } = next.hardState;
    const guarded = this.#guard.state;
    if (term !== guarded.term || vote !== guarded.vote) await this.#guard.save({ term, vote });
    if (this.#guard.failure !== null) throw this.#guard.failure;
    const { lastIndex, lastHash } = next;
    if (lastIndex > 0) {
      this.#guard.note({ lastIndex, lastHash: lastIndex === this.#marker.index ? null : lastHash });
    }
  }

  #truncateAndAppend(cut: number, batch: LogBatch): Promise<void> {
    return this.#exclusively(async () => {
      const { state, removals } = await this.#reportDamage(this.#planTruncation(cut));
      await this.#guard.save({ lastIndex: (cut - 1) as LogIndex, lastHash: null });
      await this.#commit(state, removals, batch);
    });
  }

  /** Replaces every entry by a snapshot, in one batch, so that a crash leaves either the old log or the new one. */
  #restart(base: LogBase, batch: LogBatch): Promise<void> {
    return this.#exclusively(async () => {
      await this.#compaction?.catch(() => undefined);
      const marker: LogMarker = { ...base, hash: NO_HASH };
      const removals: Operation[] = [{ type: 'put', key: MARKER_KEY, value: encodeMarker(marker) }];
      await this.#store.iterate({ gte: blockKey(0), lt: BLOCKS_END }, (key) => {
        removals.push({ type: 'del', key });
        return true;
      });
      const guarded = this.#guard.state.lastIndex;
      if (guarded > base.index) await this.#guard.save({ lastIndex: base.index, lastHash: null });
      const { hardState } = this.#state;
      const { index: lastIndex, term: lastTerm, hash: lastHash } = marker;
      const state: LogState = { hardState, lastIndex, lastTerm, lastHash, termRuns: [] };
      this.#marker = marker;
      await this.#commit(state, removals, { ...batch, entries: [] });
    });
  }

  /** Runs `work` after the reads in flight, while later reads wait. */
  async #exclusively(work: () => Promise<void>): Promise<void> {
    const { promise, resolve: release }: PromiseWithResolvers<void> = Promise.withResolvers();
    this.#truncations += 1;
    this.#truncation = promise;
    try {
      await Promise.allSettled(this.#reads);
      await work();
    } finally {
      this.#truncation = null;
      release();
    }
  }

  async #compact(to: LogIndex): Promise<void> {
    if (this.#closed) throw new StorageClosedError('compact');
    if (this.#failure !== null) throw this.#failure;
    if (this.#compaction !== null) throw new Error('compact was called while another one is outstanding');
    requireBelowLast(to, this.#state.lastIndex);
    this.#compaction = this.#trim(to);
    try {
      await this.#compaction;
    } catch (error) {
      if (!(error instanceof LogDamagedError)) this.#failure = asError(error);
      throw error;
    } finally {
      this.#compaction = null;
    }
  }

  async #trim(to: LogIndex): Promise<void> {
    if (to <= this.#marker.index) return;
    const marker = await this.#reportDamage(planTrim(this.#store, this.#marker, to));
    if (marker === null) return;
    // An earlier trim may have copied retired entries into the newest file.
    if (this.#marker.index < this.#retired) this.#store.retire?.();
    await this.#store.batch([{ type: 'put', key: MARKER_KEY, value: encodeMarker(marker) }], true);
    this.#marker = marker;
    this.#state = trimmedOutline(this.#state, marker);
    // An earlier read may still be using the blocks that are about to be removed.
    await Promise.allSettled(this.#reads);
    await removeTrimmed(this.#store, marker);
  }

  get #firstIndex(): LogIndex {
    return (this.#marker.index + 1) as LogIndex;
  }

  /** Removes every block that begins at or after `cut` and rewrites the one that straddles it. */
  async #planTruncation(
    cut: number,
  ): Promise<{ readonly state: LogState; readonly removals: readonly Operation[] }> {
    const removals: Operation[] = [];
    await this.#store.iterate({ gte: blockKey(cut), lt: BLOCKS_END }, (key) => {
      removals.push({ type: 'del', key });
      return true;
    });
    const termRuns = this.#state.termRuns.filter((run) => run.firstIndex < cut);
    const lastTerm = termRuns.at(-1)?.term ?? this.#marker.term;
    const kept = { ...this.#state, termRuns, lastTerm };
    if (cut === this.#firstIndex) {
      return { state: { ...kept, lastIndex: this.#marker.index, lastHash: this.#marker.hash }, removals };
    }
    const last = await blockHolding(this.#store, cut - 1);
    const entries = last.entries.slice(0, cut - last.firstIndex);
    let { hash } = last;
    if (entries.length < last.entries.length) {
      const rewritten = encodeBlock(last.previousHash, entries);
      removals.push({ type: 'put', key: blockKey(last.firstIndex), value: rewritten.value });
      hash = rewritten.hash;
    }
    return { state: { ...kept, lastIndex: (cut - 1) as LogIndex, lastHash: hash.slice() }, removals };
  }

  /** Records damage before the reader gets the error, so that the next start examines the whole log. */
  async #reportDamage<T>(work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (thrown) {
      if (!(thrown instanceof LogDamagedError)) throw thrown;
      const error = withReadFailure(thrown, this.#store.unreadable);
      await this.#damaged(error).catch(() => undefined);
      throw withRestartRemedy(error);
    }
  }

  async #trackedRead(from: LogIndex, to: LogIndex, maxBytes: number): Promise<readonly Entry[]> {
    while (this.#truncation !== null) await this.#truncation;
    if (this.#closed) throw new StorageClosedError('read');
    const running = this.#reportDamage(this.#read(from, Math.min(to, this.#state.lastIndex), maxBytes));
    this.#reads.add(running);
    try {
      return await running;
    } finally {
      this.#reads.delete(running);
    }
  }

  async #read(from: number, to: number, maxBytes: number): Promise<readonly Entry[]> {
    if (from < this.#firstIndex) throw new RangeError(`entry ${from} is before the log`);
    if (from > to) return []; // removed by a truncation since the caller looked
    const found: Entry[] = [];
    let bytes = 0;
    const take = (entries: readonly Entry[]): boolean => {
      for (const entry of entries) {
        if (entry.index < from) continue;
        bytes += entry.payload.length;
        if (entry.index > to || (found.length > 0 && bytes > maxBytes)) return false;
        found.push(entry);
      }
      return true;
    };
    const first = await blockHolding(this.#store, from);
    const next = first.firstIndex + first.entries.length;
    if (take(first.entries) && next <= to) {
      await blocksFrom(this.#store, next, to, (block) => take(block.entries));
    }
    return found;
  }
}
