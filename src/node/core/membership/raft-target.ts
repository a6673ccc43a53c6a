/**
 * Computes the Raft membership from the members that administrators have ordered, and from the preferred site of the leader. The function
 * is pure, so the next leader continues from whatever state its predecessor left.
 */

import {
  incarnationOf,
  type Learner,
  type Membership,
  type MembershipTarget,
  type Voter,
  type VoterKind,
} from '#raft/membership.js';
import { nodeId, type Incarnation } from '#raft/types.js';
import { isVoter, type Member, type Membership as Members } from '#evidence/members/membership.js';

export type RaftStep =
  /** Raft has the ordered members, or will reach them by itself. */
  | { readonly kind: 'none' }
  | { readonly kind: 'change'; readonly target: MembershipTarget }
  /** The node that an order added has not connected yet. */
  | { readonly kind: 'await'; readonly node: string };

/**
 * The next change to propose.
 * @param now the current Raft membership
 * @param members the ordered members
 * @param preferredSite where the leader should be, or null
 * @param seen the id of the data directory that an ordered node presented on its connection, proven by its TLS key
 */
export function nextRaftStep(
  now: Membership,
  members: Members,
  preferredSite: string | null,
  seen: (node: string) => Uint8Array | null,
): RaftStep {
  if (now.outgoing !== null) return { kind: 'none' };
  // Priorities first, in a change of their own: where the leader should be must not wait for a node that has yet to come.
  if (now.voters.some((voter) => voter.priority !== priorityOf(voter, preferredSite))) {
    const voters = now.voters.map((voter) => ({ ...voter, priority: priorityOf(voter, preferredSite) }));
    return { kind: 'change', target: { voters, learners: now.learners } };
  }
  // Consensus accepts a name with another data directory only once the former participant is out.
  const emptied = now.learners.find(
    (learner) => learner.kind === 'staging' && hasOtherDirectory(learner, seen),
  );
  if (emptied !== undefined) {
    const learners = now.learners.filter((learner) => learner !== emptied);
    return { kind: 'change', target: { voters: now.voters, learners } };
  }
  const ordered = new Map(members.members.map((member) => [member.id, member]));
  const added: Learner[] = [];
  const leaving = now.voters.filter(({ id }) => !isOrderedVoter(ordered.get(id)));
  // A voter that is replaced stays until the new one has caught up, and leaves in the same step.
  const replaced = new Set<string>();
  for (const member of members.members) {
    if (now.voters.some(({ id }) => id === member.id)) continue;
    const incarnation = incarnationFor(now, member.id, seen);
    if (incarnation === null) return { kind: 'await', node: member.id };
    const gone = isVoter(member) ? (leaving.find(({ id }) => !replaced.has(id)) ?? null) : null;
    if (gone !== null) replaced.add(gone.id);
    added.push(learnerOf(member, incarnation, gone, preferredSite));
  }
  const voters = now.voters.filter(({ id }) => isOrderedVoter(ordered.get(id)) || replaced.has(id));
  const target = { voters, learners: added };
  return isSame(now, target) ? { kind: 'none' } : { kind: 'change', target };
}

function hasOtherDirectory({ id, incarnation }: Learner, seen: (node: string) => Uint8Array | null): boolean {
  const shown = seen(id);
  return shown !== null && incarnation !== incarnationOf(shown);
}

/**
 * Whether consensus already has the ordered members while the order is still pending: it completed
 * a replacement that had been withdrawn, and that was then ordered again. No change would follow,
 * so no entry would bring the order into force; the leader proposes the same membership once more.
 */
export const isTargetReached = (now: Membership, step: RaftStep): boolean =>
  step.kind === 'none' && now.outgoing === null && now.learners.every(({ kind }) => kind === 'standby');

/** A witness leads only to hand over, so it has no priority at any site. */
const priorityOf = ({ site, kind }: Pick<Voter, 'site' | 'kind'>, preferredSite: string | null): number =>
  kind === 'full' && site === preferredSite ? 1 : 0;

const isOrderedVoter = (member: Member | undefined): boolean => member !== undefined && isVoter(member);

/** A promoted standby keeps its data directory. A member that is not in force yet may come with a new one. */
function incarnationFor(
  now: Membership,
  node: string,
  seen: (node: string) => Uint8Array | null,
): Incarnation | null {
  const known = now.learners.find(({ id }) => id === node);
  if (known?.kind === 'standby') return known.incarnation;
  const shown = seen(node);
  return shown === null ? (known?.incarnation ?? null) : incarnationOf(shown);
}

function learnerOf(
  member: Member,
  incarnation: Incarnation,
  gone: Voter | null,
  preferredSite: string | null,
): Learner {
  const { id, site, kind } = member;
  const base = { id: nodeId(id), site, incarnation };
  if (kind === 'standby') return { ...base, kind };
  const becomes: { kind: VoterKind; priority: number; replaces: Voter['id'] | null } = {
    kind,
    priority: priorityOf({ site, kind }, preferredSite),
    replaces: gone?.id ?? null,
  };
  return { ...base, kind: 'staging', becomes };
}

function isSame(now: Membership, target: MembershipTarget): boolean {
  return (
    now.voters.length === target.voters.length &&
    now.learners.length === target.learners.length &&
    target.learners.every((learner) => now.learners.some((other) => sameLearner(other, learner)))
  );
}

function sameLearner(a: Learner, b: Learner): boolean {
  if (a.id !== b.id || a.incarnation !== b.incarnation || a.kind !== b.kind) return false;
  if (a.kind === 'standby' || b.kind === 'standby') return true;
  return (
    a.becomes.kind === b.becomes.kind &&
    a.becomes.priority === b.becomes.priority &&
    a.becomes.replaces === b.becomes.replaces
  );
}
