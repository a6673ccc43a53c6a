/**
 * Repairs a damaged Raft log in place. Committed entries from any peer are appended to the intact part, up to the last entry that this node
 * had acknowledged. Only then may the node vote and acknowledge again: each entry that it had acknowledged is back in its log, or a
 * majority has committed another entry in that place.
 *
 * The end of the intact part may never have been committed, for example if it came from an isolated leader. So the committed entry at the
 * last index is fetched first. If it has the same term, everything before it matches as well (log matching); if not, the entries of that
 * last term are removed.
 */

import { MAX_TIME } from '#raft/codec.js';
import { isMembership } from '#raft/core/membership/membership-rules.js';
import { lacksEntry, restartAfter } from '#raft/restart.js';
import type { LogBase, LogBatch, StoredLog, RaftLogStore } from '#raft/storage.js';
import { logIndex, type Entry, type HardState } from '#raft/types.js';
import { BulkRequest, type BulkPeers } from './bulk-request.js';
import type { SnapshotMessage } from './snapshot-messages.js';

/**
 * More elections than any node misses. Without this limit, one peer could name a term far ahead of all
 * others; from then on this node would depose every leader of theirs, even after that peer is gone.
 */
const MOST_MISSED_TERMS = 1 << 16;

export interface LogRepairDeps {
  /** The last entry that the repaired log must hold. */
  readonly until: number;
  readonly store: RaftLogStore;
  /** The base of the snapshot that the ledger was installed from, or null. */
  readonly installed: LogBase | null;
  /** Called when the log is repaired: the node then restarts its components. */
  readonly repaired: () => void;
  readonly fatal: (error: Error) => void;
}

export type RepairAnswer =
  | Extract<SnapshotMessage, { kind: 'entries' | 'trimmed' }>
  /** The peer has not applied that entry itself. */
  | Extract<SnapshotMessage, { kind: 'none' }>;

export const answersRepair = (message: SnapshotMessage): message is RepairAnswer =>
  message.kind === 'entries' ||
  message.kind === 'trimmed' ||
  (message.kind === 'none' && message.to === 'askEntries');

export class LogRepair {
  readonly #deps: LogRepairDeps & { readonly trimmed: (firstIndex: number) => void };
  readonly #request: BulkRequest;
  #last: number | null = null;
  /** Where each term begins in the remaining log. */
  #termRuns: StoredLog['termRuns'] = [];
  #baseTerm = 0;
  /** Up to this index the remaining log is known to be committed. */
  #proven = 0;
  #hardState: HardState | null = null;
  /** Entries of a later term than this are rejected. */
  #latestTerm = 0;
  #busy = false;
  #stopped = false;

  constructor(
    net: BulkPeers,
    deps: LogRepairDeps & {
      /** Peers no longer have what is missing: a snapshot must come first. */
      readonly trimmed: (firstIndex: number) => void;
    },
  ) {
    this.#deps = deps;
    this.#request = new BulkRequest(net, () =>
      this.#last === null || this.#busy || this.#stopped
        ? null
        : { kind: 'askEntries', from: this.#from(this.#last) },
    );
  }

  start(): void {
    this.#deps.store.load((error, storedLog) => {
      if (this.#stopped) return;
      if (error !== null || storedLog === undefined) {
        this.#deps.fatal(error ?? new Error('the log gave nothing'));
        return;
      }
      const { installed, store, fatal } = this.#deps;
      if (installed === null || !lacksEntry(storedLog, installed)) {
        this.#begin(storedLog);
        return;
      }
      const begun = restartAfter(storedLog, installed);
      store.persist(begun.batch, (failed) => {
        if (failed !== null) fatal(failed);
        else if (!this.#stopped) this.#begin(begun.stored);
      });
    });
  }

  #begin(storedLog: StoredLog): void {
    this.#last = storedLog.lastIndex;
    this.#termRuns = storedLog.termRuns;
    this.#baseTerm = storedLog.base?.term ?? 0;
    this.#proven = Math.max(storedLog.base?.index ?? 0, storedLog.hardState.commit);
    this.#hardState = storedLog.hardState;
    this.#latestTerm = storedLog.hardState.term + MOST_MISSED_TERMS;
    this.#proceed();
  }

  #from(last: number): number {
    return last > this.#proven ? last : last + 1;
  }

  get #lastTerm(): number {
    return this.#termRuns.at(-1)?.term ?? this.#baseTerm;
  }

  tick(): void {
    if (!this.#stopped && !this.#busy && this.#last !== null) this.#request.tick();
  }

  lost(peer: string): void {
    this.#request.lost(peer);
  }

  stop(): void {
    this.#stopped = true;
    this.#request.stop();
  }

  receive(from: string, message: RepairAnswer): void {
    if (this.#stopped || this.#busy || !this.#request.heard(from) || this.#last === null) return;
    if (message.kind === 'none') {
      this.#request.tryNextPeer();
      return;
    }
    if (message.from !== this.#from(this.#last)) return;
    if (message.kind === 'trimmed') {
      this.#request.tryNextPeer();
      this.#deps.trimmed(message.firstIndex);
      return;
    }
    if (this.#last <= this.#proven) this.#take(message.entries);
    else this.#compare(this.#last, message.entries);
  }

  /** @param entries committed entries, from index `last` on */
  #compare(last: number, [same, ...later]: readonly Entry[]): void {
    if (same === undefined) this.#request.tryNextPeer();
    else if (same.term !== this.#lastTerm) this.#truncateLastTerm();
    else {
      this.#proven = last;
      if (later.length > 0) this.#take(later);
      else this.#request.answered(same.payload.length);
    }
  }

  /** Removes the entries of the last term, except those that are known to be committed. */
  #truncateLastTerm(): void {
    const cut = logIndex(Math.max(this.#termRuns.at(-1)?.firstIndex ?? 0, this.#proven + 1));
    this.#persist({ truncateFrom: cut, entries: [] }, () => {
      this.#last = cut - 1;
      this.#termRuns = this.#termRuns.filter(({ firstIndex }) => firstIndex < cut);
      this.#request.answered(0);
    });
  }

  #take(entries: readonly Entry[]): void {
    const last = entries.at(-1);
    const before = this.#hardState;
    if (last === undefined || before === null || !areSound(entries, this.#lastTerm, this.#latestTerm)) {
      this.#request.tryNextPeer();
      return;
    }
    // A committed entry of a newer term proves that the older term
    // is over, and with it the vote that this node gave in it.
    const hardState: HardState =
      last.term > before.term
        ? { term: last.term, vote: null, commit: last.index }
        : { ...before, commit: last.index };
    this.#persist({ hardState, entries }, () => {
      this.#last = last.index;
      this.#proven = last.index;
      this.#termRuns = [{ firstIndex: last.index, term: last.term }];
      this.#hardState = hardState;
      this.#request.answered(entries.reduce((sum, { payload }) => sum + payload.length, 0));
    });
  }

  #persist(batch: LogBatch, done: () => void): void {
    this.#busy = true;
    this.#deps.store.persist(batch, (error) => {
      if (this.#stopped) return;
      this.#busy = false;
      if (error !== null) {
        this.#deps.fatal(error);
        return;
      }
      done();
      this.#proceed();
    });
  }

  #proceed(): void {
    if (this.#last !== null && this.#last >= this.#deps.until) {
      this.stop();
      this.#deps.repaired();
    } else this.#request.sendNext();
  }
}

/**
 * The same checks as for messages of consensus: a log is trusted when it
 * is read back, so one wrong entry would stop the node at every start.
 */
function areSound(entries: readonly Entry[], lastTerm: number, latestTerm: number): boolean {
  let previous = { term: lastTerm, time: 0n };
  return entries.every((entry) => {
    const follows = entry.term >= previous.term && entry.time >= previous.time && entry.time <= MAX_TIME;
    previous = entry;
    return follows && entry.term <= latestTerm && (entry.kind !== 'config' || isMembership(entry.payload));
  });
}
