/**
 * The history of the cluster's membership, which a node sends to peers and clients whose list of members may be out of date. The history
 * consists of the signed changes (*steps*) since the genesis (./membership-chain.ts). The receiver verifies the steps itself, so one node is
 * enough as a source.
 *
 * A step is *settled* when a published checkpoint shows that it took effect, or when it is a recovery, which a quorum of the members' keys has
 * signed. The last step may not be settled yet: it then proves only that an administrator ordered it.
 */

import { equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import type { CheckpointPolicy } from '../log/checkpoint-policy.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { Genesis } from '../genesis.js';
import {
  decodeMembershipSteps,
  encodeMembershipSteps,
  followMembership,
  membershipTrust,
  type MembershipStep,
  type RecoveredBoundary,
} from './membership-chain.js';
import { membershipOfGenesis, policyOfMembership, type Membership } from './membership.js';

/** Encodes the membership changes that are in force at this node; empty if there were none. */
export const historyOf = (steps: readonly MembershipStep[]): Uint8Array =>
  steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);

/** Returns an empty list for malformed bytes. */
export function readHistory(history: Uint8Array): readonly MembershipStep[] {
  try {
    return decodeMembershipSteps(history);
  } catch (error) {
    if (error instanceof CborError) return [];
    throw error;
  }
}

export const settledPart = (steps: readonly MembershipStep[]): readonly MembershipStep[] =>
  steps.slice(0, steps.findLastIndex(({ note, allowed }) => note !== null || allowed !== undefined) + 1);

export interface LaterMembers {
  readonly membership: Membership;
  /** The last recovery that the receiver's own history lacks. */
  readonly recovery: RecoveredBoundary | null;
  /** False if the cluster was recovered without the receiver's last changes. Its log then no longer belongs to this cluster. */
  readonly continues: boolean;
}

/** What these steps add to the known ones; null if they add nothing or do not verify. Never throws. */
export function laterMembers(
  steps: readonly MembershipStep[],
  known: readonly MembershipStep[],
  genesis: Genesis,
  verifier: SignatureVerifier,
): LaterMembers | null {
  const parting = steps.findIndex((step, i) => !isSame(step, known[i]));
  if (parting === -1) return null;
  const continues = parting === known.length;
  // Where two histories fork, the valid one continues with a recovery. If neither or both do, there is no way to decide.
  const isRecovery = (step: MembershipStep | undefined): boolean => step?.allowed !== undefined;
  if (!continues && (!isRecovery(steps[parting]) || isRecovery(known[parting]))) return null;
  const followed = followMembership(steps, membershipTrust(genesis), verifier);
  if (!followed.ok) return null;
  const recovery = followed.recoveries.findLast(({ version }) => version > parting) ?? null;
  return { membership: followed.membership, recovery, continues };
}

const isSame = (a: MembershipStep, b: MembershipStep | undefined): boolean =>
  b !== undefined && equalBytes(a.order.statement, b.order.statement);

/** The checkpoint policy after these membership changes, or that of the genesis if they do not verify. */
export function policyAfter(
  genesis: Genesis,
  steps: readonly MembershipStep[],
  verifier: SignatureVerifier,
): CheckpointPolicy {
  const followed = followMembership(steps, membershipTrust(genesis), verifier);
  return followed.ok ? followed.policy : policyOfMembership(membershipOfGenesis(genesis));
}
