/**
 * A membership, prepared for what the core asks of it: which voter sets must agree, which peers to replicate to,
 * and whose messages count.
 *
 * Invariant: a participant is a name *and* an incarnation. Messages of a retired participant
 * have no effect; a reply counts only if it comes from the very participant that the membership names. The same holds for this node's own
 * vote and disk.
 */

import type { Participation } from '../../driver-api.js';
import type { Learner, Membership, Voter } from '../../membership.js';
import { nodeId, type Incarnation, type NodeId } from '../../types.js';
import type { VoterSets } from '../quorum.js';

/**
 * `unknown` does not mean hostile. A node that was down does not know who joined meanwhile: it must hear their vote
 * requests, and follow them when they lead (thesis 4.1), or it would never catch up. Their *replies* do not count.
 */
export type SenderStatus = 'member' | 'unknown' | 'retired';

/**
 * Stands in the voter sets for another incarnation of this node, and never answers. A founder whose disk was emptied takes itself for a
 * voter by the genesis, and may then receive the membership that names its old incarnation. It must not count as that voter, which may have
 * acknowledged entries. It must still campaign, because it may be the only node that holds this membership. No node can have this name.
 */
const OTHER_INCARNATION = nodeId('(other incarnation)');

export class Members {
  readonly membership: Membership;
  /** One set, or two while joint. */
  readonly sets: VoterSets;
  /** All other members, learners included, in a fixed order. */
  readonly peers: readonly NodeId[];
  /** All other voters; while joint, those of both sets. */
  readonly voterPeers: readonly NodeId[];
  /** How this node itself takes part. */
  readonly participation: Participation;
  readonly priority: number;
  /** Whether some voter's incarnation is not recorded yet, which happens only during bootstrap. */
  readonly unbound: boolean;
  readonly #voters = new Map<NodeId, Voter>();
  readonly #learners = new Map<NodeId, Learner>();

  constructor(membership: Membership, self: NodeId, incarnation: Incarnation) {
    this.membership = membership;
    const { voters, outgoing, learners } = membership;
    // Incoming voters last, so that they override outgoing ones.
    for (const voter of [...(outgoing ?? []), ...voters]) this.#voters.set(voter.id, voter);
    for (const learner of learners) this.#learners.set(learner.id, learner);
    const isOtherIncarnation = (voter: Voter): boolean =>
      voter.id === self && voter.incarnation !== null && voter.incarnation !== incarnation;
    const idsOf = (set: readonly Voter[]): readonly NodeId[] =>
      set.map((voter) => (isOtherIncarnation(voter) ? OTHER_INCARNATION : voter.id));
    this.sets = outgoing === null ? [idsOf(voters)] : [idsOf(voters), idsOf(outgoing)];
    const others = (ids: Iterable<NodeId>): readonly NodeId[] =>
      [...new Set(ids)].filter((id) => id !== self).sort();
    this.voterPeers = others(this.#voters.keys());
    this.peers = others([...this.#voters.keys(), ...this.#learners.keys()]);
    this.unbound = [...this.#voters.values()].some((voter) => voter.incarnation === null);
    const mine = this.senderStatus(self, incarnation) === 'member';
    this.participation = mine ? this.participationOf(self) : 'outside';
    this.priority = this.#voters.get(self)?.priority ?? 0;
  }

  get joint(): boolean {
    return this.membership.outgoing !== null;
  }

  voter(id: NodeId): Voter | undefined {
    return this.#voters.get(id);
  }

  learner(id: NodeId): Learner | undefined {
    return this.#learners.get(id);
  }

  participationOf(id: NodeId): Participation {
    const voter = this.#voters.get(id);
    if (voter !== undefined) return voter.kind === 'full' ? 'voter' : 'witness';
    return this.#learners.get(id)?.kind ?? 'outside';
  }

  senderStatus(id: NodeId, incarnation: Incarnation): SenderStatus {
    const named = this.#voters.get(id) ?? this.#learners.get(id);
    if (named !== undefined && named.incarnation === incarnation) return 'member';
    for (const one of this.membership.retired) {
      if (one.id === id && one.incarnation === incarnation) return 'retired';
    }
    return named !== undefined && named.incarnation === null ? 'member' : 'unknown';
  }
}
