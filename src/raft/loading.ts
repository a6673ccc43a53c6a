/**
 * What a start reads before the core can run: the log as it was left, its last entry, and the memberships in
 * the part of the log that is not applied yet, of which the host does not know.
 *
 * A log that does not hold the last entry of an installed snapshot is first restarted behind it, in one synced
 * write. After a crash the next start finds either the old log, and does the same again, or the new one.
 */

import { asError } from '#base/thrown.js';
import type { LoadedCore } from './core/state.js';
import type { RaftOptions } from './driver-api.js';
import { decodeMembership, type MembershipAt } from './membership.js';
import { lacksEntry, restartAfter } from './restart.js';
import { StorageFailure, type LogBase, type StoredLog } from './storage.js';
import { logIndex, type Entry, type LogIndex } from './types.js';

/** The most bytes that one read fetches during a start. */
const LOAD_READ_BYTES = 1 << 20;

export type LoadOptions = Pick<RaftOptions, 'store' | 'appliedIndex' | 'installed' | 'membership'>;

type Loaded = (error: Error | null, stored?: LoadedCore) => void;

/** @param isWanted checked whenever the store answers; once it is false, loading stops and `done` does not run */
export function loadCore(options: LoadOptions, isWanted: () => boolean, done: Loaded): void {
  new CoreLoader(options, isWanted, done).begin();
}

class CoreLoader {
  readonly #options: LoadOptions;
  readonly #isWanted: () => boolean;
  readonly #done: Loaded;

  constructor(options: LoadOptions, isWanted: () => boolean, done: Loaded) {
    this.#options = options;
    this.#isWanted = isWanted;
    this.#done = done;
  }

  begin(): void {
    this.#options.store.load((error, stored) => {
      if (!this.#isWanted()) return;
      if (error !== null || stored === undefined) this.#done(new StorageFailure('load the log', error));
      else this.#found(stored);
    });
  }

  #found(stored: StoredLog): void {
    const { appliedIndex, installed, membership } = this.#options;
    if (installed !== undefined && installed !== null && lacksEntry(stored, installed)) {
      this.#restart(stored, installed);
      return;
    }
    if (appliedIndex > stored.lastIndex) {
      // The log lost its tail, or is not the one that this state was made from.
      const what = `continue after entry ${appliedIndex}, which the state machine has applied: the log ends at ${stored.lastIndex}`;
      this.#done(new StorageFailure(what, null));
      return;
    }
    // A log that begins later was trimmed, and the ledger has been
    // lost since: a snapshot will bring the memberships in between.
    const from = Math.max(membership.asOf + 1, stored.firstIndex);
    this.#findMemberships(logIndex(from), stored.lastIndex, [], (laterMemberships) => {
      const known = { appliedIndex, membership, laterMemberships };
      const last = stored.lastIndex;
      if (last < stored.firstIndex) this.#done(null, { ...stored, ...known, lastEntry: null });
      else {
        this.#read(last, last, (entries) => {
          this.#done(null, { ...stored, ...known, lastEntry: entries[0] ?? null });
        });
      }
    });
  }

  /**
   * The state machine was installed from a snapshot whose last entry the log does not hold: restart the log behind it.
   */
  #restart(stored: StoredLog, base: LogBase): void {
    const begun = restartAfter(stored, base);
    this.#options.store.persist(begun.batch, (failed) => {
      if (!this.#isWanted()) return;
      if (failed !== null) this.#done(new StorageFailure('begin the log behind a snapshot', failed));
      else this.#found(begun.stored);
    });
  }

  /** Reads what is not applied yet: after a crash, about a second's worth of entries. */
  #findMemberships(
    from: LogIndex,
    to: LogIndex,
    found: readonly MembershipAt[],
    done: (found: readonly MembershipAt[]) => void,
  ): void {
    if (from > to) {
      done(found);
      return;
    }
    this.#read(from, to, (entries) => {
      const more = [...found];
      for (const { kind, index, payload } of entries) {
        if (kind === 'config') more.push({ index, membership: decodeMembership(payload) });
      }
      this.#findMemberships(logIndex(from + entries.length), to, more, done);
    });
  }

  /** `done` receives at least one entry. */
  #read(from: LogIndex, to: LogIndex, done: (entries: readonly Entry[]) => void): void {
    this.#options.store.read(from, to, LOAD_READ_BYTES, (error, entries) => {
      if (!this.#isWanted()) return;
      if (error !== null || entries === undefined || !isContiguous(entries, from, to)) {
        this.#done(new StorageFailure(`read entries ${from} to ${to}`, error));
        return;
      }
      try {
        done(entries);
      } catch (problem) {
        this.#done(asError(problem));
      }
    });
  }
}

/** Whether a store's answer is a non-empty prefix of the requested range. */
export function isContiguous(entries: readonly Entry[], from: LogIndex, to: LogIndex): boolean {
  return (
    entries.length > 0 &&
    from + entries.length - 1 <= to &&
    entries.every((entry, at) => entry.index === from + at)
  );
}
