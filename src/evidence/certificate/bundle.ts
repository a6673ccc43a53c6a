/**
 * Verifies offline, for a TSA or an auditor, that an audit certificate is the one that the cluster committed
 * to its log. A *bundle* is the certificate together with its receipt. Three things must hold:
 *
 * 1. The certificate's content, the *statement*, is signed by the node that it names, with a key that is
 *    certified under one of the cluster's roots.
 * 2. The receipt proves that a published checkpoint contains two records: the measurement, and the issuance
 *    of the certificate.
 * 3. The two records, the statement and the receipt all describe the same audit.
 *
 * Trust comes only from the genesis, or from a checkpoint policy that the caller provides. Nothing in the
 * certificate or the receipt can widen that trust.
 */

import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import { readCertificateRecord, readMeasurementRecord } from '../log/audit-records.js';
import { equalBytes } from '#base/bytes.js';
import type { CheckpointPolicy } from '../log/checkpoint-policy.js';
import type { Checkpoint, CheckpointLines } from '../log/checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { claimsOf, sameConfirmation, sameMethod, sameNumbers, sameSubject } from './claims.js';
import { isBackdated, isDatedAhead } from './dating.js';
import type { Genesis } from '../genesis.js';
import {
  membershipTrust,
  type MembershipTrust,
  type RecoveredBoundary,
} from '../members/membership-chain.js';
import { policyOfMembership } from '../members/membership.js';
import { leafHash } from '../log/merkle.js';
import { verifyReceipt, type ReceiptBundle, type ReceiptReason } from '../log/receipt.js';
import {
  verifyStatement,
  type StatementRefusalCode,
  type StatementTrust,
  type VerifiedStatement,
} from './signed-statement.js';
import type { TimeAuditStatement } from './statement.js';

/** What the verifier trusts. `trustOfGenesis` makes it. */
export interface BundleTrust extends StatementTrust {
  readonly clusterId: string;
  readonly policy: CheckpointPolicy;
  /** Needed to follow changes of the members; without it, only checkpoints signed under `policy` are accepted. */
  readonly membership?: MembershipTrust;
}

/**
 * Derives from a genesis what a verifier trusts: the root certificates, and the nodes that sign checkpoints.
 * @param genesis as returned by `verifyGenesis`
 * @param at when given, certificates must be valid as evidence at this instant, TAI ns
 */
export function trustOfGenesis(genesis: Genesis, at?: TaiNs): BundleTrust {
  const { clusterId, trustAnchors } = genesis;
  const membership = membershipTrust(genesis);
  const policy = policyOfMembership(membership.first);
  return { clusterId, policy, membership, trustAnchors, ...(at === undefined ? {} : { at }) };
}

/** The stable codes of a `BundleRefusal`. */
export type BundleRefusalCode =
  | StatementRefusalCode
  | 'RECEIPT_MISSING'
  | 'RECEIPT_UNREADABLE'
  | 'RECEIPT_OF_ANOTHER_CERTIFICATE'
  | 'NOT_IN_LOG'
  | 'CHECKPOINT_MALFORMED'
  | 'CHECKPOINT_FORGED'
  | 'OTHER_LOG'
  | 'OTHER_MEMBERS'
  | 'MEMBERS_NOT_PROVEN'
  | 'BELOW_QUORUM'
  | 'BELOW_SITES'
  | 'NO_INDEPENDENT_TIME'
  | 'OTHER_MEASUREMENT'
  | 'OTHER_ISSUANCE'
  | 'OTHER_POLICY'
  | 'DATE_CONTRADICTED';

/** Why an audit certificate with its receipt did not verify. */
export interface BundleRefusal {
  readonly ok: false;
  /** Every reason found, the most fundamental first (docs/reference/formats.md, "A certificate with its receipt"). */
  readonly codes: readonly BundleRefusalCode[];
  readonly message: string;
}

/**
 * An audit certificate whose signature and inclusion in the log are verified. `Verifier.checkCertificate` says whether
 * it is in doubt.
 */
export interface VerifiedBundle extends Omit<VerifiedStatement, 'ok'> {
  readonly ok: true;
  readonly receipt: ReceiptBundle;
  readonly checkpoint: Checkpoint;
  readonly lines: CheckpointLines;
  /**
   * The recoveries from the loss of a majority that lie between the genesis and the checkpoint, oldest first.
   * Show them to the reader.
   */
  readonly recoveries: readonly RecoveredBoundary[];
}

/** The result of `verifyCertificateBundle`; `ok` tells the two cases apart. */
export type BundleVerification = VerifiedBundle | BundleRefusal;

/**
 * Verifies an audit certificate with its receipt.
 * @param certificate DER of CMS SignedData; null to take the one in the receipt
 * @param receipt the receipt bundle; null is refused, because nothing then shows that the certificate was
 *   committed
 * @returns the statement with its evidence, or the reasons for refusal; never throws, whatever the bytes
 */
export function verifyCertificateBundle(
  certificate: Uint8Array | null,
  receipt: Uint8Array | null,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): BundleVerification {
  const { policy, membership } = trust;
  const receiptTrust = { policy, verifier, ...(membership === undefined ? {} : { membership }) };
  const first = verifyReceipt(receipt, receiptTrust);
  if (!first.ok) return toBundleRefusal(first.reasons, first.detail);
  const { bundle } = first;
  if (certificate && !equalBytes(certificate, bundle.certificate)) {
    return refuse([
      ['RECEIPT_OF_ANOTHER_CERTIFICATE', 'the receipt is of another certificate; ask for the right one'],
    ]);
  }
  const statement = verifyStatement(bundle.certificate, trust, verifier);
  if (!statement.ok) return refuse([[statement.code, statement.message]]);
  // Verify again, now that the statement has named the measuring node, whose own time-stamp does not count.
  const measurer = statement.statement.auditor.node;
  const verdict = verifyReceipt(receipt, receiptTrust, measurer);
  if (!verdict.ok) return toBundleRefusal(verdict.reasons, verdict.detail);
  const { checkpoint, lines, recoveries } = verdict;
  const contradictions = [
    ...bindingFaults(statement, bundle),
    ...datingFaults(statement.statement, bundle, lines),
  ];
  if (contradictions.length > 0) return refuse(contradictions);
  return { ...statement, receipt: bundle, checkpoint, lines, recoveries };
}

type Fault = readonly [code: BundleRefusalCode, message: string];

/** Lists the mismatches between statement, records and receipt, which must describe the same audit. */
function bindingFaults({ statement, signer }: VerifiedStatement, bundle: ReceiptBundle): readonly Fault[] {
  const { measurement, issuance } = bundle;
  const measured = readMeasurementRecord(measurement.leaf);
  const issued = readCertificateRecord(issuance.leaf);
  const claims = claimsOf(statement);
  const checks: readonly (readonly [holds: boolean, ...fault: Fault])[] = [
    [
      statement.serial === measurement.index,
      'OTHER_MEASUREMENT',
      `the serial number ${statement.serial} is not the position ${measurement.index} of the measurement record`,
    ],
    [
      equalBytes(leafHash(measurement.leaf), statement.measurementLeafHash),
      'OTHER_MEASUREMENT',
      'the certificate was made from another measurement record',
    ],
    [
      measured !== null && sameSubject(measured, claims),
      'OTHER_MEASUREMENT',
      'the measurement record is of another device, audit or node',
    ],
    [
      measured !== null && sameNumbers(measured, claims),
      'OTHER_MEASUREMENT',
      'the certificate states other numbers than the measurement record',
    ],
    [
      measured !== null && sameConfirmation(measured, claims),
      'OTHER_MEASUREMENT',
      'the certificate contradicts the measurement record on what other nodes and monitors said of the clock',
    ],
    [
      measured !== null && sameMethod(measured, claims),
      'OTHER_MEASUREMENT',
      'the certificate and the measurement record disagree on whether the audit was by token, or on the unit',
    ],
    [
      issued !== null && equalBytes(issued.der, bundle.certificate),
      'OTHER_ISSUANCE',
      'the issuance record is not that of this certificate',
    ],
    [
      issued !== null && sameSubject(issued, claims) && issued.measurement === measurement.index,
      'OTHER_ISSUANCE',
      'the issuance record is of another device, audit, node or measurement',
    ],
    [
      issuance.index > measurement.index,
      'OTHER_ISSUANCE',
      'the certificate was issued before it was measured',
    ],
    [
      bundle.policyVersion === statement.policy.version &&
        (measured === null || measured.policyVersion === statement.policy.version),
      'OTHER_POLICY',
      `the certificate names policy version ${statement.policy.version}, receipt or record another`,
    ],
    [
      bundle.chain.length === 0 || equalBytes(bundle.chain[0] ?? new Uint8Array(0), signer.der),
      'RECEIPT_OF_ANOTHER_CERTIFICATE',
      'the chain in the receipt is not that of the certificate’s signer',
    ],
  ];
  return checks.filter(([holds]) => !holds).map(([, ...fault]) => fault);
}

/** Checks the date that the measuring node states against the clocks of other nodes. */
function datingFaults(
  { measuredAt, auditor }: TimeAuditStatement,
  { measurement }: ReceiptBundle,
  { timestamped }: CheckpointLines,
): readonly Fault[] {
  // A node time-stamps a checkpoint only when it has the records, so the measurement cannot be later than the
  // time-stamps of the other nodes. Take the latest of them, in case one clock is slow. A verified receipt
  // has at least one time-stamp of another node.
  const stamp = Math.max(
    ...timestamped.filter(({ node }) => node !== auditor.node).map(({ seconds }) => seconds),
  );
  const seen = taiFromPosixNs(BigInt(stamp) * NS_PER_S, builtinLeapTable);
  const recorded = readMeasurementRecord(measurement.leaf)?.time ?? null;
  if (isDatedAhead(measuredAt, seen)) {
    return [['DATE_CONTRADICTED', 'it is dated later than another node had it in the log']];
  }
  if (recorded !== null && isBackdated(measuredAt, recorded, seen)) {
    return [['DATE_CONTRADICTED', 'it is dated long before its measurement was recorded']];
  }
  return [];
}

const receiptCodes: Readonly<Record<ReceiptReason, BundleRefusalCode>> = {
  missing: 'RECEIPT_MISSING',
  unreadable: 'RECEIPT_UNREADABLE',
  badProof: 'NOT_IN_LOG',
  malformed: 'CHECKPOINT_MALFORMED',
  otherLog: 'OTHER_LOG',
  otherMembership: 'OTHER_MEMBERS',
  badMembers: 'MEMBERS_NOT_PROVEN',
  badSignature: 'CHECKPOINT_FORGED',
  belowQuorum: 'BELOW_QUORUM',
  belowSites: 'BELOW_SITES',
  noIndependentTime: 'NO_INDEPENDENT_TIME',
};

export const toBundleRefusal = (reasons: readonly ReceiptReason[], message: string): BundleRefusal => ({
  ok: false,
  codes: reasons.map((reason) => receiptCodes[reason]),
  message,
});

function refuse(faults: readonly Fault[]): BundleRefusal {
  return {
    ok: false,
    codes: [...new Set(faults.map(([code]) => code))],
    message: faults.map(([, message]) => message).join('; '),
  };
}
