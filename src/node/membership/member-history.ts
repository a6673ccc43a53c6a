/**
 * How the members changed, as nodes show it to each other when one may not know what the other does: the signed steps from
 * the genesis (src/verify/members/membership-chain.ts). The receiver judges them itself and takes nobody's word, so that one peer is
 * enough.
 *
 * A step is *settled* when a published checkpoint attests it, or when it is a recovery, which the keys of a quorum have
 * allowed. The last one may not be yet: it then proves only that an administrator ordered it.
 */

import { equalBytes } from '../../base/bytes.js';
import { CborError } from '../../base/cbor.js';
import type { CheckpointPolicy } from '../../verify/log/checkpoint-policy.js';
import type { SignatureVerifier } from '../../base/crypto.js';
import type { Genesis } from '../../verify/genesis.js';
import {
  decodeMembershipSteps,
  encodeMembershipSteps,
  followMembership,
  membershipTrust,
  type MembershipStep,
  type RecoveredBoundary,
} from '../../verify/members/membership-chain.js';
import { membershipOfGenesis, policyOfMembership, type Membership } from '../../verify/members/membership.js';

/** What a node shows of the changes that came into force with it; empty if there were none. */
export const historyOf = (steps: readonly MembershipStep[]): Uint8Array =>
  steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);

/** Empty for anything that is not a history. */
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
  /**
   * False: the cluster was recovered without the last changes that the receiver holds. Whatever its name is now, its log is
   * none of this cluster's.
   */
  readonly continues: boolean;
}

/** What these steps say beyond the known ones; null if that is nothing, or if they do not hold. Total, whatever the steps. */
export function laterMembers(
  steps: readonly MembershipStep[],
  known: readonly MembershipStep[],
  genesis: Genesis,
  verifier: SignatureVerifier,
): LaterMembers | null {
  const parting = steps.findIndex((step, i) => !isSame(step, known[i]));
  if (parting === -1) return null;
  const continues = parting === known.length;
  // Where two histories part, the cluster's is the one that goes on with
  // a recovery. If neither or both do, nothing decides between them.
  const isRecovery = (step: MembershipStep | undefined): boolean => step?.allowed !== undefined;
  if (!continues && (!isRecovery(steps[parting]) || isRecovery(known[parting]))) return null;
  const followed = followMembership(steps, membershipTrust(genesis), verifier);
  if (!followed.ok) return null;
  const recovery = followed.recoveries.findLast(({ version }) => version > parting) ?? null;
  return { membership: followed.membership, recovery, continues };
}

const isSame = (a: MembershipStep, b: MembershipStep | undefined): boolean =>
  b !== undefined && equalBytes(a.order.statement, b.order.statement);

/** Whose lines publish a checkpoint after these changes; of the first members if the changes do not hold. */
export function policyAfter(
  genesis: Genesis,
  steps: readonly MembershipStep[],
  verifier: SignatureVerifier,
): CheckpointPolicy {
  const followed = followMembership(steps, membershipTrust(genesis), verifier);
  return followed.ok ? followed.policy : policyOfMembership(membershipOfGenesis(genesis));
}
