/**
 * What consensus needs from a disk. Implemented by src/node/store and by the simulator.
 * A storage error is final: the driver never retries a failed write or fsync, it ends the process.
 */

import type { Entry, HardState, LogIndex, Term } from './types.js';

/** One atomic, synced change. Everything in it becomes durable together or not at all. */
export interface LogBatch {
  readonly hardState?: HardState;
  /** Every entry is removed and the log begins anew after this one, which a snapshot covers. `entries` is empty then. */
  readonly restartAfter?: LogBase;
  /** Entries from this index on are removed before `entries` are added. */
  readonly truncateFrom?: LogIndex;
  /** Contiguous, starting at the log's end after truncation. */
  readonly entries: readonly Entry[];
}

/** The entry before a log's first one: everything up to it was trimmed, or came as a snapshot. */
export interface LogBase {
  /** 0 if the log begins with the first entry. */
  readonly index: LogIndex;
  readonly term: Term;
  /** Cluster time of that entry. */
  readonly time: bigint;
}

export const NO_BASE: LogBase = { index: 0 as LogIndex, term: 0 as Term, time: 0n };

/**
 * Every store checks this, those in memory included: otherwise a
 * bug of the core would stop real nodes and pass every simulation.
 */
export function requireContiguous({ truncateFrom, entries }: LogBatch, first: number, last: number): void {
  const end = truncateFrom === undefined ? last : truncateFrom - 1;
  if (end > last || end < first - 1) {
    throw new RangeError(`cannot truncate from ${end + 1}: the log spans ${first} … ${last}`);
  }
  entries.forEach((entry, at) => {
    if (entry.index !== end + 1 + at) {
      throw new RangeError(`entry ${entry.index} does not follow ${end + at}`);
    }
  });
}

/** Every store checks this before a compaction. @throws RangeError */
export function requireBelowLast(to: number, last: number): void {
  if (to >= last) throw new RangeError(`entry ${to} is not below the last one`);
}

/** The log's outline as found at open. `termRuns` lists where each term begins, ascending, without gaps. */
export interface StoredLog {
  readonly hardState: HardState;
  /** Absent: nothing was ever trimmed. */
  readonly base?: LogBase;
  /** `base.index` + 1. */
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly termRuns: readonly { readonly firstIndex: LogIndex; readonly term: Term }[];
}

export interface RaftLogStore {
  /** Called before anything else. Fails if a record is damaged or missing (never silently shortens the log). */
  load(done: (error: Error | null, stored?: StoredLog) => void): void;
  /** `done` runs when it is on disk. At most one call is outstanding; the driver gathers the rest. */
  persist(batch: LogBatch, done: (error: Error | null) => void): void;
  /** Entries from `from` up to and including `to`, stopping early (but not before one entry) at `maxBytes` of payload. */
  read(
    from: LogIndex,
    to: LogIndex,
    maxBytes: number,
    done: (error: Error | null, entries?: readonly Entry[]) => void,
  ): void;
  /**
   * Gives up entries up to and including `to`, which is below the last one. A store may keep
   * some of them (whole blocks only), and a crash at any point leaves the log as it was or trimmed. Runs beside persists
   * and reads of what remains. `done` runs when the space is free. At most one call is outstanding.
   */
  compact(to: LogIndex, done: (error: Error | null) => void): void;
  /** No copy of an entry up to this one may outlast its compaction. Absent: none ever does. */
  retire?(to: LogIndex): void;
}

export class StorageFailure extends Error {
  readonly code = 'RAFT_STORAGE';

  /** @param attempt what could not be done, as "could not …" would continue */
  constructor(attempt: string, cause: Error | null) {
    super(
      `RAFT_STORAGE: could not ${attempt}${cause === null ? '' : ` (${cause.message})`}. The node ends without retrying: ` +
        'after a failed write or sync the state of the disk is unknown. Check the disk and free space, then restart; ' +
        'if the log itself is damaged or shorter than before, the next start says what to do.',
      cause === null ? undefined : { cause },
    );
    this.name = 'StorageFailure';
  }
}
