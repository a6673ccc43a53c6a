/**
 * Follows the members from the genesis to the membership under which a checkpoint was signed, for a verifier that has
 * only the genesis. Each step is an administrator's signed order and a checkpoint that attests it: the checkpoint names
 * the resulting membership by its hash, and is signed by enough nodes of the previous membership as well as of the new
 * one.
 *
 * Two additions. If an order is signed by an administrator whom the genesis does not name, its step carries the orders
 * that appointed this person. And after the loss of a majority, signatures with the members' log keys under the
 * recovery replace the lines of the previous membership (./recovery.ts).
 *
 * So neither new cosigners, nor a stolen leader, nor an order that the cluster refused can make anybody a cosigner. A
 * removed node cannot complete a quorum any more, because the remaining nodes now sign checkpoints that name a
 * membership without it. docs/reference/formats.md says what remains possible.
 */

import { CborError, encode, type CborObject } from '#base/cbor.js';
import { decodeMap, type CborReader } from '#base/cbor-reader.js';
import type { CheckpointPolicy } from '../log/checkpoint-policy.js';
import { verifyCheckpoint } from '../log/checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { Genesis } from '../genesis.js';
import { membershipOrders, type MembershipOrder } from './membership-orders.js';
import {
  MAX_MEMBERSHIP_VERSION,
  changeMembership,
  membershipOfGenesis,
  policyOfMembership,
  recoverMembership,
  type Membership,
} from './membership.js';
import { MAX_NOTE_BYTES } from '../log/note.js';
import { decodeOrder, isSignedBy, readSignedOrder, type SignedOrder } from '../orders.js';

export { readSignedOrder };
import { changePeople, peopleOfGenesis, personNamed, type People, type Person } from './people.js';
import { personOrders, type PersonOrder } from './person-orders.js';
import {
  recoverySignaturesFault,
  decodeRecoveryOrder,
  readSignatures,
  signaturesBody,
  type MemberSignature,
  type Recovery,
  type RecoveryOrder,
} from './recovery.js';

/** One change of the members that came into force. */
export interface MembershipStep {
  readonly order: SignedOrder;
  /**
   * The checkpoint that attests the change. It may be null before a recovery, and in the last step if the checkpoint being verified attests
   * it.
   */
  readonly note: Uint8Array | null;
  /**
   * Orders since the previous step that appointed an administrator or replaced an administrator's key; absent if there
   * are none.
   */
  readonly people?: readonly SignedOrder[];
  /** The members' signatures; present only for a recovery, whose order is a `recoverCluster`. */
  readonly allowed?: readonly MemberSignature[];
}

/** A recovery, where one incarnation of the cluster ends and the next one begins. Show it to whoever reads the result. */
export interface RecoveredBoundary {
  /** The version of the resulting membership. */
  readonly version: number;
  /** The member that continued alone, and the last entry of its consensus log before the recovery. */
  readonly node: string;
  readonly lastIndex: number;
  readonly reason: string;
  readonly orderedBy: string;
  readonly allowedBy: readonly string[];
}

/** The members and people that a verifier starts from. */
export interface MembershipTrust {
  readonly first: Membership;
  readonly people: People;
}

/**
 * Makes the `MembershipTrust` of a verifier that has only the genesis.
 * @param genesis as returned by `verifyGenesis`
 */
export const membershipTrust = (genesis: Genesis): MembershipTrust => ({
  first: membershipOfGenesis(genesis),
  people: peopleOfGenesis(genesis),
});

/** The result of `followMembership`: the members after the last step, or why a step was refused. */
export type FollowedMembership =
  | {
      readonly ok: true;
      readonly membership: Membership;
      /** The policy for checkpoints that are signed under it. */
      readonly policy: CheckpointPolicy;
      /** Oldest first. */
      readonly recoveries: readonly RecoveredBoundary[];
    }
  | {
      readonly ok: false;
      /** A sentence for people: which step does not verify, and why. */
      readonly detail: string;
    };

/** Verifies the changes of the members, in order. Never throws, whatever the steps. */
export function followMembership(
  steps: readonly MembershipStep[],
  trust: MembershipTrust,
  verifier: SignatureVerifier,
): FollowedMembership {
  let membership = trust.first;
  let policy = policyOfMembership(membership);
  let { people } = trust;
  const recoveries: RecoveredBoundary[] = [];
  let size = 0;
  for (const [i, step] of steps.entries()) {
    const { note } = step;
    const where = `change ${i + 1} of the members`;
    const appointed = followAppointments(people, step.people ?? [], trust.first.clusterId, verifier);
    if (!appointed.ok) return { ok: false, detail: `${where}: ${appointed.detail}` };
    people = appointed.people;
    const made = verifyStep(step, { membership, policy }, people, verifier);
    if (!made.ok) return { ok: false, detail: `${where}: ${made.detail}` };
    if (made.recovery !== null) recoveries.push(made.recovery);
    policy = policyOfMembership(made.membership, made.recovery === null ? policy : null);
    membership = made.membership;
    if (note === null) {
      const next = steps[i + 1];
      // The majority may be lost between a change and its attestation; then the signatures under the recovery attest it.
      if (next === undefined || next.allowed !== undefined) continue;
      return { ok: false, detail: `${where} is attested by no checkpoint` };
    }
    const verdict = verifyCheckpoint(note, policy, verifier);
    if (!verdict.ok) {
      return { ok: false, detail: `${where}: its checkpoint does not hold (${verdict.reasons.join(', ')})` };
    }
    if (verdict.checkpoint.size <= size)
      return { ok: false, detail: `${where} does not follow the one before` };
    size = verdict.checkpoint.size;
    policy = policyOfMembership(membership);
  }
  return { ok: true, membership, policy, recoveries };
}

type OrderResult =
  | { readonly ok: true; readonly membership: Membership }
  | { readonly ok: false; readonly detail: string };

type StepResult =
  | {
      readonly ok: true;
      readonly membership: Membership;
      readonly recovery: RecoveredBoundary | null;
    }
  | { readonly ok: false; readonly detail: string };

/** The members before a change, and the policy for their checkpoints. */
interface MembershipWithPolicy {
  readonly membership: Membership;
  readonly policy: CheckpointPolicy;
}

function verifyStep(
  { order, allowed }: MembershipStep,
  before: MembershipWithPolicy,
  people: People,
  verifier: SignatureVerifier,
): StepResult {
  if (allowed !== undefined)
    return recoveredMembership({ order, signatures: allowed }, before, people, verifier);
  const made = orderedMembership(order, before.membership, people, verifier);
  return made.ok ? { ...made, recovery: null } : made;
}

/** The membership after a recovery, if an administrator ordered it and enough members signed it. Never throws. */
export function recoveredMembership(
  recovery: Recovery,
  { membership, policy }: MembershipWithPolicy,
  people: People,
  verifier: SignatureVerifier,
): StepResult {
  const { order, signatures } = recovery;
  const unsigned = signerFault(order, people, verifier);
  if (unsigned !== null) return { ok: false, detail: unsigned };
  const forbidden = recoverySignaturesFault(recovery, policy, verifier);
  if (forbidden !== null) return { ok: false, detail: forbidden };
  const made = recoveryOf(order, membership);
  if (!made.ok) return made;
  const { node, lastIndex, reason } = made.act;
  const { version } = made.membership;
  const allowedBy = signatures.map((signature) => signature.node);
  return {
    ok: true,
    membership: made.membership,
    recovery: { version, node, lastIndex, reason, orderedBy: order.signer, allowedBy },
  };
}

/** Like `recoveredMembership` without checking signatures, for a recovery that was checked when it was applied. */
export function recoveryOf(
  { statement }: SignedOrder,
  before: Membership,
):
  | { readonly ok: true; readonly membership: Membership; readonly act: RecoveryOrder }
  | { readonly ok: false; readonly detail: string } {
  try {
    const { cluster, act } = decodeRecoveryOrder(statement);
    if (cluster !== before.clusterId)
      return { ok: false, detail: `it was ordered for another cluster, ${cluster}` };
    const made = recoverMembership(before, act.node);
    return made.ok ? { ok: true, membership: made.membership, act } : { ok: false, detail: made.detail };
  } catch (error) {
    if (error instanceof CborError) return { ok: false, detail: `the order cannot be read: ${error.code}` };
    throw error;
  }
}

type AppointmentResult =
  | { readonly ok: true; readonly people: People }
  | { readonly ok: false; readonly detail: string };

/**
 * The people after orders that appointed administrators. Suspensions are not needed: an order signed by a suspended
 * person was refused when it was committed, so that no checkpoint attests it.
 */
function followAppointments(
  people: People,
  orders: readonly SignedOrder[],
  cluster: string,
  verifier: SignatureVerifier,
): AppointmentResult {
  let known = people;
  for (const order of orders) {
    const by = personNamed(known, order.signer);
    if (by === undefined || !isSignedBy(order, by.spki, verifier))
      return { ok: false, detail: `an appointment is not signed by a person who is known: ${order.signer}` };
    const made = applyPersonOrder(order, known, by, cluster);
    if (!made.ok) return made;
    known = made.people;
  }
  return { ok: true, people: known };
}

/** The people after one order about them. Does not check its signature. */
export function applyPersonOrder(
  order: SignedOrder,
  people: People,
  by: Person,
  cluster: string,
): AppointmentResult {
  try {
    const head = decodeOrder<PersonOrder>(order.statement, Object.values(personOrders));
    if (head.cluster !== cluster)
      return { ok: false, detail: `it was ordered in another cluster, ${head.cluster}` };
    const changed = changePeople(people, head.order, by);
    return changed.ok ? changed : { ok: false, detail: changed.detail };
  } catch (error) {
    if (error instanceof CborError) return { ok: false, detail: `the order cannot be read: ${error.code}` };
    throw error;
  }
}

function signerFault(order: SignedOrder, people: People, verifier: SignatureVerifier): string | null {
  const signer = personNamed(people, order.signer);
  if (signer?.role !== 'admin') return `${order.signer}, who signed it, is not an administrator`;
  return isSignedBy(order, signer.spki, verifier) ? null : `the signature of ${order.signer} is wrong`;
}

/**
 * The membership after an order, if an administrator signed it for this cluster. The expiry matters only until the
 * order is committed, so it is not checked here.
 */
export function orderedMembership(
  order: SignedOrder,
  before: Membership,
  people: People,
  verifier: SignatureVerifier,
): OrderResult {
  const unsigned = signerFault(order, people, verifier);
  return unsigned === null ? membershipAfter(order, before) : { ok: false, detail: unsigned };
}

/** Like `orderedMembership` without checking the signature, for an order that was checked when it was applied. */
export function membershipAfter({ statement }: SignedOrder, before: Membership): OrderResult {
  try {
    const { cluster, order } = decodeOrder<MembershipOrder>(statement, Object.values(membershipOrders));
    if (cluster !== before.clusterId)
      return { ok: false, detail: `it was ordered in another cluster, ${cluster}` };
    return changeMembership(before, order);
  } catch (error) {
    if (error instanceof CborError) return { ok: false, detail: `the order cannot be read: ${error.code}` };
    throw error;
  }
}

// ---- encoding ---------------------------------------------------------------------------------------------

/** Maximum number of appointments in one step. */
export const MAX_STEP_PEOPLE = 64;

const CHAIN_VERSION = 1;
const MAX_CHAIN_BYTES = 4 << 20;

export const stepBody = ({ order, note, people, allowed }: MembershipStep): CborObject => ({
  ...order,
  note,
  people: people?.map((appointment) => ({ ...appointment })),
  allowed: allowed === undefined ? undefined : signaturesBody(allowed),
});

/** @throws CborError */
export const readStep = (reader: CborReader): MembershipStep => ({
  order: readSignedOrder(reader),
  note: reader.value('note') === null ? null : reader.bytes('note', { max: MAX_NOTE_BYTES }),
  ...(reader.has('people') ? { people: reader.maps('people', readSignedOrder, MAX_STEP_PEOPLE) } : {}),
  ...(reader.has('allowed') ? { allowed: readSignatures(reader, 'allowed') } : {}),
});

/** @throws CborError */
export const readSteps = (reader: CborReader, key: string): readonly MembershipStep[] =>
  reader.maps(key, readStep, MAX_MEMBERSHIP_VERSION);

/** The steps alone, to accompany a checkpoint that is handed out without a receipt. */
export const encodeMembershipSteps = (steps: readonly MembershipStep[]): Uint8Array =>
  encode({ v: CHAIN_VERSION, steps: steps.map(stepBody) });

/** Inverse of `encodeMembershipSteps`; at most 4 MiB. Verifies nothing: see `followMembership`. @throws CborError */
export function decodeMembershipSteps(bytes: Uint8Array): readonly MembershipStep[] {
  return decodeMap(
    bytes,
    'members',
    (reader) => {
      reader.version(CHAIN_VERSION);
      return readSteps(reader, 'steps');
    },
    { maxBytes: MAX_CHAIN_BYTES, maxDepth: 6 },
  );
}
