/**
 * Log compaction: how far the front of the log may be trimmed, and when it is worth doing (thesis 5.1, 5.1.3).
 *
 * Invariants: no entry is trimmed that this node's own ledger might still have to replay after a crash, nor
 * any above the floor. The leader computes the floor: the highest entry that a majority of voters, each with a
 * complete ledger, has synced into its ledger. So whatever a log no longer holds is in a majority of ledgers,
 * and a node that was left behind can be brought up to date from any of them. The floor never goes back; it
 * travels in heartbeats, the nodes' positions in the replies.
 */

import { logIndex, type Entry, type LogIndex } from '../types.js';
import type { CompactionLimits, Nanos } from './config.js';
import { quorumValue } from './quorum.js';
import type { CoreState, LeaderState } from './state.js';

/**
 * While a peer fetches a snapshot the front of the log is kept: the snapshot must still connect to the
 * log, however fast the log grows meanwhile. It is kept for this many election timeouts after the peer was
 * last told to fetch one, and only while what could be trimmed is less than this many times `trimBytes`.
 */
const HELD_ELECTIONS = 50;
const HELD_FACTOR = 8;
/** Limit on what `trailingEntries` keeps: with large entries it would be gigabytes. */
const TRAILING_BYTES = 256 * 1024 * 1024;
/** What an entry takes on disk beside its payload. */
const ENTRY_OVERHEAD_BYTES = 21;
/** Estimate for an entry that was in the log at start: its length is not known without reading it. */
const ASSUMED_ENTRY_BYTES = 512;
/** Resolution of the size estimate: marks per `trimBytes` of log. */
const MARKS = 32;

/** What this node knows about how far its log may be trimmed. */
export class Compaction {
  readonly #limits: CompactionLimits;
  /** Own ledger: everything up to here is in it, and on disk. */
  synced = logIndex(0);
  /** Own ledger: every record since the bootstrap is stored and verified. */
  complete = false;
  floor = logIndex(0);
  /** The host wants the entries up to here removed, however few they are. */
  unwanted = logIndex(0);
  /** True while the store is trimming. */
  running = false;
  #trimmedAt: Nanos;
  #heldUntil: Nanos = 0;
  /** Bytes of log up to `index`, counted since the start; ascending. */
  #marks: { readonly index: number; readonly bytes: number }[];
  #bytes = 0;

  constructor(limits: CompactionLimits, base: LogIndex, last: LogIndex, now: Nanos) {
    this.#limits = limits;
    this.#trimmedAt = now;
    this.#bytes = (last - base) * ASSUMED_ENTRY_BYTES;
    this.#marks = [
      { index: base, bytes: 0 },
      { index: last, bytes: this.#bytes },
    ];
  }

  /** The index that this node contributes to the floor; 0 while its ledger is incomplete. */
  get position(): LogIndex {
    return this.complete ? this.synced : logIndex(0);
  }

  /** Delays trimming, because a reachable peer needs a snapshot. */
  hold(now: Nanos, electionMax: Nanos): void {
    this.#heldUntil = now + HELD_ELECTIONS * electionMax;
  }

  raiseFloor(floor: LogIndex): void {
    if (floor > this.floor) this.floor = floor;
  }

  appended(entries: readonly Entry[]): void {
    for (const entry of entries) this.#bytes += entry.payload.length + ENTRY_OVERHEAD_BYTES;
    const last = entries.at(-1);
    const previous = this.#marks.at(-1);
    if (last === undefined || previous === undefined) return;
    // A truncation leaves marks that are a little too high or too far: an estimate is all that is needed.
    if (this.#bytes - previous.bytes >= this.#limits.trimBytes / MARKS && last.index > previous.index) {
      this.#marks.push({ index: last.index, bytes: this.#bytes });
    }
  }

  /** The index up to which the log is to be trimmed now, or null. @param limit the highest entry that the log can spare */
  due(limit: LogIndex, base: LogIndex, last: LogIndex, now: Nanos): LogIndex | null {
    if (this.running) return null;
    const may = Math.min(this.synced, this.floor, limit);
    const isUrgent = base < this.unwanted && this.unwanted <= may;
    const to = isUrgent ? may : Math.min(may, this.#trailFrom(last));
    if (to <= base) return null;
    const bytes = this.#bytesUpTo(to) - this.#bytesUpTo(base);
    if (now < this.#heldUntil && bytes < HELD_FACTOR * this.#limits.trimBytes) return null;
    const late = now - this.#trimmedAt >= this.#limits.trimInterval;
    return isUrgent || late || bytes >= this.#limits.trimBytes ? logIndex(to) : null;
  }

  begun(to: LogIndex, now: Nanos): void {
    this.running = true;
    this.#trimmedAt = now;
    const first = this.#marks.findLastIndex(({ index }) => index <= to);
    if (first > 0) this.#marks = this.#marks.slice(first);
  }

  /** The last entry before the trailing entries, which are kept. */
  #trailFrom(last: LogIndex): number {
    const beyond = this.#marks.findLast(({ bytes }) => this.#bytes - bytes >= TRAILING_BYTES)?.index ?? 0;
    return Math.min(last - 1, Math.max(beyond, last - this.#limits.trailingEntries));
  }

  #bytesUpTo(index: number): number {
    const at = this.#marks.findLastIndex((mark) => mark.index <= index);
    const below = this.#marks[at];
    const above = this.#marks[at + 1];
    if (below === undefined) return 0;
    if (above === undefined) return below.bytes;
    return below.bytes + ((above.bytes - below.bytes) * (index - below.index)) / (above.index - below.index);
  }
}

/** Leader: raises the floor to what a majority of complete ledgers holds durably. Each heartbeat carries it. */
export function updateFloor(state: CoreState, leading: LeaderState): void {
  const { compaction, config, memberships } = state;
  const floor = quorumValue(memberships.members.sets, (id) =>
    id === config.id ? compaction.position : (leading.progress.get(id)?.synced ?? 0),
  );
  compaction.raiseFloor(logIndex(floor));
}

/** Handles a new durable position of the host's ledger. */
export function onLedgerPosition(state: CoreState, synced: LogIndex, complete: boolean): void {
  const { compaction } = state;
  compaction.synced = synced;
  compaction.complete = complete;
  compactIfDue(state);
}

export function onGiveUp(state: CoreState, to: LogIndex): void {
  state.compaction.unwanted = to;
  compactIfDue(state);
}

export function compactIfDue(state: CoreState): void {
  const { compaction, durability, log } = state;
  // The store keeps its last entry, and an entry that is still being written is not in the store yet.
  const limit = logIndex(Math.min(state.applied, durability.durable - 1));
  const to = compaction.due(limit, log.base.index, log.lastIndex, state.now);
  if (to === null) return;
  log.compactTo(to);
  compaction.begun(to, state.now);
  state.out.push({ kind: 'compact', to });
}
