/**
 * Batches appends for voters that no commit waits for. A commit needs only the fastest majority. For the other voters, entries are held
 * back for a few milliseconds and sent together. Under a steady stream of single records this spares them most of their syncs, and both
 * sides most messages.
 *
 * Safety does not depend on it: the leader counts acknowledgements as always. If one of the fastest voters fails, commits take those few
 * milliseconds longer until the next review.
 */

import type { LogIndex, NodeId } from '../types.js';
import type { CoreConfig, Nanos } from './config.js';
import type { Progress } from './progress.js';
import { majority } from './quorum.js';
import type { CoreState, LeaderState } from './state.js';

/** Entries are held back for `electionMin` divided by this: 10 ms on a LAN. */
const BATCH_DELAY_DIVISOR = 35;

/** Every so many reviews, no peer is held back until the next one: otherwise a disk or link that has become fast would go unnoticed. */
const REVIEWS_UNTIL_COMPARISON = 16;

/** The leader's state for this batching. */
export interface Pace {
  /** When to review which voters are the fastest. */
  reviewAt: Nanos;
  reviews: number;
  /** When the entries held back are sent; Infinity if there are none. */
  sendAt: Nanos;
  /** Entries up to here are not held back any more. */
  releasedUpTo: LogIndex;
}

export const newPace = ({ electionMax }: CoreConfig, now: Nanos, lastIndex: LogIndex): Pace => ({
  reviewAt: now + electionMax,
  reviews: 0,
  sendAt: Infinity,
  releasedUpTo: lastIndex,
});

/** Called when the commit index moves: credits the peers that had already made it durable. */
export function noteInTime(state: CoreState, leading: LeaderState): void {
  for (const peer of leading.progress.values()) if (peer.match >= state.commit) peer.inTime++;
}

/** Periodic review: keeps sending at once to the voters that were in time most often, and holds back for the others. */
export function reviewPace(state: CoreState, leading: LeaderState): void {
  const { pace } = leading;
  if (state.now < pace.reviewAt) return;
  const { electionMax, heartbeat } = state.config;
  const peers = [...leading.progress.values()];
  // With fewer commits than heartbeats there would be nothing to send together.
  const busy = peers.some(({ inTime }) => inTime * heartbeat >= electionMax);
  pace.reviewAt = state.now + electionMax;
  pace.reviews++;
  // Entries that are unsent only because a window was full must
  // not start to wait now: no later append would release them.
  pace.releasedUpTo = state.log.lastIndex;
  const comparing = pace.reviews % REVIEWS_UNTIL_COMPARISON === 0;
  const spared = busy && !comparing ? slowerVoters(state, leading) : [];
  for (const peer of peers) {
    peer.hurried = !spared.includes(peer.id);
    peer.inTime = 0;
  }
}

function slowerVoters({ memberships }: CoreState, leading: LeaderState): readonly NodeId[] {
  const { members } = memberships;
  // No batching during a change of voters, or under a witness, which leads only to bring another voter up to date.
  if (members.joint || members.participation !== 'voter') return [];
  const peers = members.voterPeers.flatMap((id) => leading.progress.get(id) ?? []);
  const quickest = peers.sort((a, b) => b.inTime - a.inTime);
  return quickest
    // This node itself is one of the majority.
    .slice(majority(peers.length + 1) - 1)
    .map(({ id }) => id)
    // A voter of higher priority is about to take over: keep it up to date.
    .filter((id) => (members.voter(id)?.priority ?? 0) <= members.priority);
}

/** Entries were appended: starts the wait if any peer is held back. */
export function startBatchDelay({ now, config }: CoreState, { pace, progress }: LeaderState): void {
  if (pace.sendAt !== Infinity) return;
  for (const peer of progress.values()) {
    if (!peer.hurried) pace.sendAt = now + config.electionMin / BATCH_DELAY_DIVISOR;
  }
}

/** @returns whether entries have waited long enough, and may be sent now */
export function releaseBatchIfDue({ now, log }: CoreState, { pace }: LeaderState): boolean {
  if (now < pace.sendAt) return false;
  pace.sendAt = Infinity;
  pace.releasedUpTo = log.lastIndex;
  return true;
}

/**
 * Whether the entries for this peer are held back for now. Never
 * while it waits for the outcome of a proposal that it forwarded.
 */
export function isHeldBack({ log }: CoreState, { pace }: LeaderState, peer: Progress): boolean {
  const stays = peer.next > pace.releasedUpTo && peer.next <= log.lastIndex;
  return stays && !peer.hurried && peer.forwardedUpTo <= peer.commitSent;
}
