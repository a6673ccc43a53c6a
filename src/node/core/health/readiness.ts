/**
 * Decides whether this node tells Raft that it is *ready*: its data is usable and it has applied nearly all committed entries. A ready
 * standby may become a voter, and a ready voter is preferred as the next leader.
 */

import type { Member } from '#evidence/members/membership.js';

/** The largest backlog of committed but unapplied entries with which a node may still take over from a leader. */
const MAX_READY_BACKLOG = 1024;

export interface ReadinessFacts {
  /** The node's kind in the membership in force; undefined while it waits to become a member. */
  readonly kind: Member['kind'] | undefined;
  /** Whether the ledger has what the node's work needs (`CatchUp.hasEssentials`). */
  readonly hasEssentials: boolean;
  /** Whether its tree differs from the one that others signed. */
  readonly diverged: boolean;
  /** Size of the newest published checkpoint that its own tree was found to agree with; 0 if there is none. */
  readonly publishedSize: number;
  /** Committed entries that are not applied yet. */
  readonly backlog: number;
  readonly clockServes: boolean;
}

export function isReady(node: ReadinessFacts): boolean {
  if (!node.hasEssentials || node.diverged || node.backlog > MAX_READY_BACKLOG) return false;
  // A fetched ledger is not yet a verified one: a new node whose memory flips bits would be a voter that never cosigns.
  if (node.kind === undefined) return node.publishedSize > 0;
  // A leader whose clock does not serve hands over (../cluster-time/clock-handover.ts); its priority must not bring leadership back.
  return node.kind === 'witness' || node.clockServes;
}
