/**
 * Decides what one round of comparisons says about this node's clock. ./peers.ts runs the rounds, and remembers their verdicts. The first
 * verdict that applies is given:
 *
 * - *outvoted*: a majority of the voters agree with each other and contradict this node. Voters that do not serve yet count too: their
 *   bounds are just as valid, and otherwise one wrong serving clock could block them for ever.
 * - *disputed*: this node's bound contradicts that of a peer that is not outvoted, and no majority agrees with this node either. Nobody can
 *   tell which is right, so both stop.
 * - *doubted*: the same, but each of the two has a majority, or only their oscillators moved apart. Neither clock is used for measurements
 *   until a later round shows which is wrong.
 * - *agree*: a majority of the cluster, including this node, agrees.
 * - *unknown*: too few peers answer.
 */

import type { NodeView } from './peer-relation.js';

export type RoundVerdict = 'agree' | 'unknown' | 'outvoted' | 'disputed' | 'doubted';

/** The clocks that a round has compared. */
export interface RoundViews {
  readonly self: NodeView;
  readonly selfVotes: boolean;
  /** The other voters that have answered. */
  readonly voters: readonly NodeView[];
  /** Of all voters, whether they have answered or not. */
  readonly majority: number;
}

/** Two nodes whose clocks cannot both be right, and why. */
export interface Conflict {
  /** This node, if it is one of the two. */
  readonly a: NodeView;
  readonly b: NodeView;
  /** The two oscillators have moved apart. */
  readonly oscillators: boolean;
  /** The two served bounds contradict each other. This node's own claim counts even before it serves time. */
  readonly promises: boolean;
  readonly detail: string;
}

export interface RoundFacts {
  readonly isOutvoted: boolean;
  /** A majority of the voters confirm this node's clock. A voter counts itself, and a standby does not. */
  readonly hasMajority: boolean;
  /** Every conflict of this node. */
  readonly ownConflicts: readonly Conflict[];
  /** The own conflicts that count without a majority behind them. A peer that does not serve promises nothing by its bound. */
  readonly objections: readonly Conflict[];
  /** The objections of peers that are not outvoted themselves. */
  readonly openObjections: readonly Conflict[];
}

/** @param peerStoppedForDispute such a peer states no bound any more, so the facts hold no conflict with it */
export function decideVerdict(facts: RoundFacts, peerStoppedForDispute: boolean): RoundVerdict {
  const { isOutvoted, hasMajority, openObjections } = facts;
  const isBoundContradicted = peerStoppedForDispute || openObjections.some(({ promises }) => promises);
  if (isOutvoted) return 'outvoted';
  if (isBoundContradicted && !hasMajority) return 'disputed';
  if (openObjections.length > 0) return 'doubted';
  if (hasMajority) return 'agree';
  return 'unknown';
}

/** @param conflicts among all clocks of the round, those of standbys included */
export function findFacts(views: RoundViews, conflicts: readonly Conflict[]): RoundFacts {
  const { self, majority } = views;
  const voters = views.selfVotes ? [self, ...views.voters] : views.voters;

  const isOutvoted = (node: NodeView): boolean => {
    const opponents = voters.filter((voter) => areInConflict(node, voter, conflicts));
    return largestAgreeing(opponents, conflicts) >= majority;
  };
  const confirmsSelf = (voter: NodeView): boolean => {
    if (voter === self) return true;
    return areComparable(self, voter) && !areInConflict(self, voter, conflicts);
  };

  const ownConflicts = conflicts.filter(({ a }) => a === self);
  const objections = ownConflicts.filter(({ oscillators, promises }) => oscillators || promises);
  return {
    isOutvoted: isOutvoted(self),
    hasMajority: voters.filter(confirmsSelf).length >= majority,
    ownConflicts,
    objections,
    openObjections: objections.filter(({ b }) => !isOutvoted(b)),
  };
}

/** Whether the absence of a conflict proves anything: both clocks state a bound, and the peer guarantees its own. */
export const areComparable = (self: NodeView, peer: NodeView): boolean =>
  self.claim !== null && peer.claim !== null && peer.serving;

const areInConflict = (one: NodeView, other: NodeView, conflicts: readonly Conflict[]): boolean =>
  conflicts.some(({ a, b }) => (a === one && b === other) || (a === other && b === one));

/** Size of the largest group of nodes without a conflict among them. */
function largestAgreeing(nodes: readonly NodeView[], conflicts: readonly Conflict[]): number {
  const [first, ...rest] = nodes;
  if (first === undefined) return 0;
  const agreeingWithFirst = rest.filter((other) => !areInConflict(first, other, conflicts));
  const withFirst = 1 + largestAgreeing(agreeingWithFirst, conflicts);
  // No group without the first node can be larger then.
  if (withFirst > rest.length) return withFirst;
  return Math.max(withFirst, largestAgreeing(rest, conflicts));
}
