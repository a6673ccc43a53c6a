/**
 * Applies membership orders, which set the membership that consensus is to reach. The next change can be ordered only when the last one is
 * in force and attested, so that a verifier can follow them one by one (src/evidence/members/membership-chain.ts).
 */

import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import {
  MAX_MEMBERS,
  MAX_VOTERS,
  canPublish,
  changeMembership,
  memberOf,
  votersOf,
  type Member,
  type Membership,
} from '#evidence/members/membership.js';
import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import { trustedGenesis } from './distrusted-roots.js';
import { currentMembership, issuerWith, targetMembership, type MembersState } from './members.js';
import type { GivenFor } from '../orders/kind.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import type { ApplyContext } from '../apply-context.js';

export const keysOfMember = ({ issuingKey, logKey, tlsKey }: Member): readonly Uint8Array[] => [
  issuingKey,
  ed25519Spki(logKey),
  ...(tlsKey === null ? [] : [tlsKey]),
];

export function applyMembershipOrder(
  context: ApplyContext,
  order: MembershipOrder,
  { signed, record, proposal }: GivenFor<'membershipOrder'>,
): CommandOutcome {
  const { members } = context.state;
  if (order.command === 'removeNode' && isPendingAddition(members, order.node)) {
    return withdraw(context, order, record);
  }
  // The node joined while this order waited, and the proposer may only have meant to withdraw its addition.
  if (order.command === 'removeNode' && joinedAt(members, order.node) > (proposal ?? Infinity))
    return refuse('ORDER_OVERTAKEN');
  const endsPromotion = order.command === 'removeNode' && isPendingPromotion(members, order.node);
  if ((members.pending !== null && !endsPromotion) || members.changes.at(-1)?.attested === null)
    return refuse('CHANGE_IN_PROGRESS', describePendingChange(members));
  const changed = changeMembership(currentMembership(members), order);
  if (!changed.ok) return refuse(changed.fault, changed.detail);
  // The membership lists only the original issuing keys, so the renewed ones are checked here.
  if ('member' in order && members.issuers.size > 0) {
    const owner = issuerWith(context.state, order.member.issuingKey);
    if (owner !== undefined)
      return refuse('NAME_OR_KEY_USED', `the issuing key is, or was, that of ${owner}`);
  }
  const voters = votersOf(changed.membership);
  // Consensus would never complete a change that fails one of the next two checks, and the pending order would block all others.
  if (voters.length > MAX_VOTERS) {
    return refuse(
      'TOO_MANY_MEMBERS',
      `there would be ${voters.length} voters, consensus takes ${MAX_VOTERS}`,
    );
  }
  if (voters.every(({ kind }) => kind === 'witness')) {
    return refuse(
      'TOO_FEW_REMAIN',
      'only witnesses would vote, and none of them may lead; add a full member first',
    );
  }
  const refusal = checkAttestable(currentMembership(members), changed.membership);
  if (refusal !== null) return refusal;
  if ('member' in order) {
    const { deps } = context;
    // The chain is not checked at cluster time, which never goes back: if a false reference had once moved it years ahead, no member could
    // be added for as long. The certificate's validity is checked for each measurement.
    const fault = deps.statements.memberFault(order.member, trustedGenesis(context), null, deps.verifier);
    if (fault !== null) return refuse('MEMBER_NOT_ALLOWED', fault);
  }
  const leaf = record({ withdraws: members.pending?.leaf });
  const { appointments: people } = context.state.people;
  members.pending = { order: signed, leaf, target: changed.membership, people, allowed: null };
  context.events.push({ kind: 'membershipChanged' });
  return accept(leaf);
}

/**
 * Says what the pending change waits for, and the remedy; undefined if it adds no member. Only an addition can safely be withdrawn
 * (docs/guides/operator.md).
 */
function describePendingChange(members: MembersState): string | undefined {
  const target = targetMembership(members);
  const newcomer = target.members.find(({ id }) => isPendingAddition(members, id));
  if (newcomer === undefined) return undefined;
  const { id, address } = newcomer;
  const replaces = currentMembership(members).members.some(
    (member) => memberOf(target, member.id) === undefined,
  );
  const otherwise = replaces ? '' : `, or take the order back: taactl node remove ${id} --reason TEXT`;
  return `${id} was added but is not active yet; start it, reachable at ${address}${otherwise}`;
}

/**
 * The checkpoint that attests a change must also satisfy the previous members' policy, and members that have left do not sign. Without that
 * checkpoint, no other would ever be published.
 */
function checkAttestable(before: Membership, after: Membership): CommandOutcome | null {
  const staying = votersOf(before).filter(({ id }) => memberOf(after, id) !== undefined);
  if (staying.length < before.quorum) return refuse('TOO_FEW_REMAIN');
  if (canPublish(before, staying)) return null;
  return refuse(
    'TOO_FEW_REMAIN',
    `the present voters that stay are at fewer than the ${before.distinctSites} sites that must attest the change; ` +
      'add a voter at another site first',
  );
}

/** The leaf at which the member came into force; −1 for a genesis member and for an unknown node. */
function joinedAt({ first, changes }: MembersState, node: string): number {
  if (memberOf(first, node) !== undefined) return -1;
  return changes.find(({ membership }) => memberOf(membership, node) !== undefined)?.inForce ?? -1;
}

function isPendingAddition(members: MembersState, node: string): boolean {
  const current = memberOf(currentMembership(members), node);
  return current === undefined && memberOf(targetMembership(members), node) !== undefined;
}

/**
 * Whether the standby `node` is being promoted. If it is lost before it has caught up, it never becomes a voter, and
 * its removal ends the promotion. It cannot become a standby again: consensus may already count it as a voter, and a
 * voter that leaves cannot come back.
 */
function isPendingPromotion(members: MembersState, node: string): boolean {
  const { pending } = members;
  const isStandby = memberOf(currentMembership(members), node)?.kind === 'standby';
  return isStandby && pending?.allowed === null && memberOf(pending.target, node)?.kind === 'full';
}

/** Withdraws an addition that never came into force. The membership stays as it is. */
function withdraw(
  context: ApplyContext,
  order: Extract<MembershipOrder, { command: 'removeNode' }>,
  record: GivenFor<'membershipOrder'>['record'],
): CommandOutcome {
  const { members } = context.state;
  const leaf = record({ withdraws: members.pending?.leaf });
  const added = memberOf(targetMembership(members), order.node);
  const others = members.withdrawn.filter(({ id }) => id !== order.node);
  members.withdrawn = [...others, ...(added === undefined ? [] : [added])].slice(-MAX_MEMBERS);
  members.pending = null;
  context.events.push({ kind: 'membershipChanged' });
  return accept(leaf);
}
