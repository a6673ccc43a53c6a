/**
 * The members of the cluster as replicated state: which changes administrators have ordered, which of them consensus has brought into
 * force, and which checkpoints attest them. ./membership-order.ts applies the orders; ./member-changes.ts and ./recoveries.ts complete
 * them.
 */

import { equalBytes } from '#base/bytes.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { membershipAfter, recoveryOf, type MembershipStep } from '#evidence/members/membership-chain.js';
import {
  memberOf,
  policyOfMembership,
  type FormerMember,
  type Member,
  type Membership,
} from '#evidence/members/membership.js';
import type { SignedOrder } from '#evidence/orders.js';
import type { MemberSignature } from '#evidence/members/recovery.js';
import type { MembershipView } from '../api.js';
import type { State } from '../state.js';

/** A change that came into force. */
export interface MembershipChangeState {
  readonly order: SignedOrder;
  /** The resulting membership. */
  readonly membership: Membership;
  /** The leaf that records the change coming into force. Trees that include this leaf are signed under the new membership. */
  readonly inForce: number;
  /** Leaf of the record of its attestation, and the checkpoint that attests it; null until then. */
  readonly attested: { readonly leaf: number; readonly note: Uint8Array } | null;
  /** Orders that appointed administrators since the previous change, see `PeopleState`. */
  readonly people: readonly SignedOrder[];
  /** The members' signatures that allowed a recovery; null for an ordinary change. */
  readonly allowed: readonly MemberSignature[] | null;
}

/** A change that is ordered and not in force yet. */
export interface PendingMembership {
  readonly order: SignedOrder;
  readonly leaf: number;
  readonly target: Membership;
  readonly people: readonly SignedOrder[];
  readonly allowed: readonly MemberSignature[] | null;
}

/** The last configuration that consensus committed, as in the log. */
export interface AppliedConfiguration {
  readonly index: number;
  readonly payload: Uint8Array;
  /** The incarnation of each participant's data directory, by name; null while it is not known. */
  readonly incarnations: ReadonlyMap<string, Uint8Array | null>;
}

export interface MembersState {
  readonly first: Membership;
  changes: readonly MembershipChangeState[];
  pending: PendingMembership | null;
  configuration: AppliedConfiguration | null;
  /** See `MembershipView`. */
  withdrawn: readonly Member[];
  /** See `MembershipView`. Kept even if the last member at this site leaves: another one may join there. */
  preferredSite: string | null;
  /** The renewed issuing key and certificate of each present or former node that has renewed them. */
  issuers: ReadonlyMap<string, Issuer>;
}

export type Issuer = Pick<Member, 'issuingKey' | 'issuingCertificate'>;

export const initialMembers = (first: Membership): MembersState => ({
  first,
  changes: [],
  pending: null,
  configuration: null,
  withdrawn: [],
  preferredSite: null,
  issuers: new Map(),
});

// ---- reading -------------------------------------------------------------------------------------------------------

export const currentMembership = ({ first, changes }: MembersState): Membership =>
  changes.at(-1)?.membership ?? first;

/** The ordered membership, or the current one if no change is pending. */
export const targetMembership = (members: MembersState): Membership =>
  members.pending?.target ?? currentMembership(members);

/** A member in force, or one whose addition is ordered. */
export const knownMember = ({ members }: State, id: string): Member | undefined =>
  memberOf(currentMembership(members), id) ?? memberOf(targetMembership(members), id);

/** Only members in force measure and certify. */
export function memberInForce({ members }: State, id: string): Member | undefined {
  const member = memberOf(currentMembership(members), id);
  return member === undefined ? undefined : withIssuer(member, members.issuers);
}

/** Renewals do not change the membership that checkpoints name. */
function withIssuer(member: Member, issuers: MembersState['issuers']): Member {
  const issuer = issuers.get(member.id);
  return issuer === undefined ? member : { ...member, ...issuer };
}

/** The present or former member that has, or had, this issuing key. */
export function issuerWith({ members }: State, issuingKey: Uint8Array): string | undefined {
  const { issuers } = members;
  const joined = [targetMembership(members), currentMembership(members)].flatMap((membership) => [
    ...membership.members,
    ...membership.former,
  ]);
  const renewed = [...issuers].map(([id, issuer]) => ({ id, ...issuer }));
  return [...joined, ...renewed].find((issuer) => equalBytes(issuer.issuingKey, issuingKey))?.id;
}

/** Finds former members as well, because certificates outlive the nodes that signed them. */
export const currentOrFormerMember = (state: State, id: string): Member | FormerMember | undefined =>
  knownMember(state, id) ?? currentMembership(state.members).former.find((former) => former.id === id);

export function viewOf(members: MembersState): MembershipView {
  const { issuers } = members;
  const inForce = currentMembership(members);
  const current =
    issuers.size === 0
      ? inForce
      : { ...inForce, members: inForce.members.map((member) => withIssuer(member, issuers)) };
  return {
    current,
    target: targetMembership(members),
    pending: members.pending !== null,
    attested: members.changes.at(-1)?.attested !== null,
    withdrawn: members.withdrawn,
    preferredSite: members.preferredSite,
    configuration: members.configuration,
  };
}

/** The policy for a checkpoint of this size. */
export function policyAt(members: MembersState, size: number): CheckpointPolicy {
  const n = members.changes.findLastIndex(({ inForce }) => inForce < size);
  const change = members.changes[n];
  if (change === undefined) return cachedPolicy(policies, members.first);
  // After a recovery the lost members no longer sign. The signatures on the recovery replace their cosignatures.
  const isAlone = change.allowed !== null || (change.attested !== null && change.attested.leaf < size);
  if (isAlone) return cachedPolicy(policies, change.membership);
  const before = members.changes[n - 1]?.membership ?? members.first;
  return cachedPolicy(jointPolicies, change.membership, cachedPolicy(policies, before));
}

// Cached, because a policy is needed for every cosignature of every peer and depends only on the membership.
const policies = new WeakMap<Membership, CheckpointPolicy>();
const jointPolicies = new WeakMap<Membership, CheckpointPolicy>();

function cachedPolicy(
  made: WeakMap<Membership, CheckpointPolicy>,
  membership: Membership,
  previous: CheckpointPolicy | null = null,
): CheckpointPolicy {
  let policy = made.get(membership);
  if (policy === undefined) made.set(membership, (policy = policyOfMembership(membership, previous)));
  return policy;
}

/** The changes that a verifier must follow up to a checkpoint of this size. */
export const stepsAt = ({ changes }: MembersState, size: number): readonly MembershipStep[] =>
  changes
    .filter(({ inForce }) => inForce < size)
    .map(({ order, attested, people, allowed }) => ({
      order,
      note: attested?.note ?? null,
      ...(people.length === 0 ? {} : { people }),
      ...(allowed === null ? {} : { allowed }),
    }));

// ---- encoding ------------------------------------------------------------------------------------------------------

/** Adds to each change the membership that results from its order; null if an order is not possible. */
export function replayChanges(
  first: Membership,
  changes: readonly Omit<MembershipChangeState, 'membership'>[],
): readonly MembershipChangeState[] | null {
  const replayed: MembershipChangeState[] = [];
  let membership = first;
  for (const change of changes) {
    const made =
      change.allowed === null
        ? membershipAfter(change.order, membership)
        : recoveryOf(change.order, membership);
    if (!made.ok) return null;
    membership = made.membership;
    replayed.push({ ...change, membership });
  }
  return replayed;
}
