/**
 * Verifies the receipt of an audit: the certificate must be signed by a node of this cluster, in the audit log, covered by a checkpoint that
 * a majority of the nodes has cosigned, and about this device, this audit and this request. The only trust anchor is the genesis; nothing
 * that a node says is believed without proof.
 */

import { equalBytes } from '#base/bytes.js';
import { taiNs } from '#base/time/types.js';
import {
  verifyCertificateBundle,
  type BundleTrust,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';
import { certificateIn, clientStatementOf, recordOf } from '#evidence/log/audit-records.js';
import { recordingKeysIn } from '#evidence/token-lists.js';
import type { ReceiptClaim, VerifiedCertificate } from './events.js';

type AuditNumber = Pick<ReceiptClaim, 'device' | 'sequence'>;

/** The message says why the receipt does not prove what it should. */
export class ReceiptRefusedError extends Error {
  override readonly name = 'ReceiptRefusedError';
  readonly code = 'VERIFICATION_FAILED';
}

/** Verifies a stored receipt of any audit. @throws ReceiptRefusedError */
export function readReceipt(
  receipt: Uint8Array,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedCertificate {
  return certificateOf(verifyOrThrow(receipt, trust, verifier), receipt);
}

/** Opaque id of the subscriber whom a certificate names. @throws ReceiptRefusedError */
export const subscriberIn = (receipt: Uint8Array, trust: BundleTrust, verifier: SignatureVerifier): string =>
  verifyOrThrow(receipt, trust, verifier).statement.audited.subscriber;

/**
 * Verifies a receipt that was fetched later, by the number of its audit.
 * @throws ReceiptRefusedError also when it is of another audit
 */
export function readReceiptOf(
  receipt: Uint8Array,
  audit: AuditNumber,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedCertificate {
  const verified = verifyOrThrow(receipt, trust, verifier);
  requireAudit(verified.statement, audit);
  return certificateOf(verified, receipt);
}

/**
 * Verifies the receipt that a node sent for the audit in progress: the one that may open the interlock.
 * @throws ReceiptRefusedError also when it is valid, but does not prove this claim
 */
export function verifyClaim(
  receipt: Uint8Array,
  claim: ReceiptClaim,
  trust: BundleTrust,
  verifier: SignatureVerifier,
): VerifiedCertificate {
  const verified = verifyOrThrow(receipt, trust, verifier);
  const { statement, receipt: bundle } = verified;
  requireAudit(statement, claim);
  if (statement.verdict !== 'pass') refuse(`its verdict is ${statement.verdict}`);
  // The signed statement contains the nonces of this request, so that an old measurement cannot be replayed.
  const signed = clientStatementOf(bundle.measurement.leaf);
  if (signed === null || !claim.statements.some((statement) => equalBytes(statement, signed))) {
    refuse(
      'the measurement does not rest on what this TSA signed for this request: an old one is shown again',
    );
  }
  return certificateOf(verified, receipt);
}

function requireAudit({ audited, sequence }: TimeAuditStatement, asked: AuditNumber): void {
  if (audited.device !== asked.device) refuse(`it is of the device ${audited.device}`);
  if (sequence !== asked.sequence) refuse(`it is of audit ${sequence}, not ${asked.sequence}`);
}

function refuse(why: string): never {
  throw new ReceiptRefusedError(why);
}

function verifyOrThrow(receipt: Uint8Array, trust: BundleTrust, verifier: SignatureVerifier): VerifiedBundle {
  const verdict = verifyCertificateBundle(null, receipt, trust, verifier);
  if (!verdict.ok) throw new ReceiptRefusedError(`${verdict.codes.join(', ')}: ${verdict.message}`);
  return verdict;
}

function certificateOf(
  { statement, receipt: bundle }: VerifiedBundle,
  receipt: Uint8Array,
): VerifiedCertificate {
  const measurement = recordOf(bundle.measurement.leaf);
  const { audited, auditor, sequence, serial, measuredAt, result, confirmation, lease, validity } = statement;
  return {
    device: audited.device,
    node: auditor.node,
    sequence,
    serial,
    measuredAt: measuredAt.latest,
    recordedAt: taiNs(certificateIn(recordOf(bundle.issuance.leaf))?.time ?? measuredAt.latest),
    evidenceUntil: validity.to.tai,
    low: result.low,
    high: result.high,
    confirmation,
    lease,
    ...(measurement !== null && recordingKeysIn(measurement).length > 0 && { hasRecordingUnit: true }),
    receipt,
  };
}
