/**
 * Time-audit statements with their signature. Signing has one step before and one after the use of the issuing key;
 * both are pure, so that every node builds the same bytes from the same facts, and the same CMS from the same
 * signature.
 */

import type { TaiNs } from '#base/time/types.js';
import { posixSeconds } from '#base/calendar.js';
import {
  CmsError,
  assembleSignedData,
  hasStatementKey,
  matchSignedData,
  trailingSignature,
  readSignedData,
  requireSignature,
  signedAttributes,
  type ReadSignedData,
  type SignedData,
} from './cms.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { isMislabelled } from './dating.js';
import { DerError } from '#base/der.js';
import { equalBytes } from '#base/bytes.js';
import { formatIdentity } from '../identity.js';
import { taaOids } from '#base/oids.js';
import {
  StatementError,
  decodeStatement,
  type StatementErrorCode,
  type TimeAuditStatement,
} from './statement.js';
import {
  CertificateError,
  checkChain,
  parseCertificateCached,
  type Certificate,
  type CertificateRefusal,
} from '#base/x509.js';

/**
 * The bytes that the issuing key signs.
 * @throws CertificateError, or AlgorithmNotAllowedError if the certificate's key may not sign statements
 */
export function statementToBeSigned(statementDer: Uint8Array, signerCertificate: Uint8Array): Uint8Array {
  return signedAttributes(
    taaOids.timeAuditStatement,
    statementDer,
    parseCertificateCached(signerCertificate),
  );
}

/** CMS SignedData over the statement; `authorities` are the certificates between the signer and the root. */
export function assembleStatement(
  statementDer: Uint8Array,
  signerCertificate: Uint8Array,
  signature: Uint8Array,
  authorities: readonly Uint8Array[] = [],
): Uint8Array {
  return assembleSignedData({
    contentType: taaOids.timeAuditStatement,
    content: statementDer,
    signer: parseCertificateCached(signerCertificate),
    authorities: authorities.map(parseCertificateCached),
    signature,
  });
}

export type StatementRefusalCode =
  | CmsError['code']
  | StatementErrorCode
  | CertificateRefusal
  | 'WRONG_CONTENT'
  | 'WRONG_SIGNER'
  | 'OUTSIDE_VALIDITY';

/** Why a time-audit certificate did not verify. */
export interface StatementRefusal {
  readonly ok: false;
  readonly code: StatementRefusalCode;
  /** A sentence with the remedy. */
  readonly message: string;
}

/** A time-audit statement whose signature and certificate path are verified. */
export interface VerifiedStatement {
  readonly ok: true;
  readonly statement: TimeAuditStatement;
  /** The statement's DER, as it was signed. */
  readonly content: Uint8Array;
  readonly signer: Certificate;
  /** Signer first, trust anchor last. */
  readonly path: readonly Certificate[];
}

/** The result of `verifyStatement`; `ok` tells the two cases apart. */
export type StatementVerification = VerifiedStatement | StatementRefusal;

/** The roots that `verifyStatement` trusts, and what else it demands of a certificate. */
export interface StatementTrust {
  /** DER root certificates. */
  readonly trustAnchors: readonly Uint8Array[];
  /** When given, the certificate must be valid as evidence at this instant. */
  readonly at?: TaiNs;
  /** When given, the statement must be of this cluster. */
  readonly clusterId?: string;
  /** OIDs of critical extensions that the caller honours. */
  readonly understood?: readonly string[];
}

/**
 * Verifies a signed statement: format, consistency, signature, the signer's certificate chain at the time of the
 * measurement, and that the signer is the node that the statement names. Never throws, whatever the bytes.
 *
 * This does not show that the statement was committed to the audit log: use `verifyCertificateBundle` with the receipt.
 * @param cms the certificate: DER of CMS SignedData
 */
export function verifyStatement(
  cms: Uint8Array,
  trust: StatementTrust,
  verifier: SignatureVerifier,
): StatementVerification {
  try {
    const data = readSignedData(cms);
    requireSignature(data, verifier);
    return verifyContent(data, trust, verifier);
  } catch (error) {
    return refusalOf(error);
  }
}

/**
 * All checks of `verifyStatement` except one: the caller still has to check `isSignatureValid(data)`. Never throws.
 * @returns null if any of them fails
 */
export function verifyExceptSignature(
  cms: Uint8Array,
  trust: StatementTrust,
  verifier: SignatureVerifier,
): { readonly data: ReadSignedData; readonly statement: TimeAuditStatement } | null {
  try {
    const data = readSignedData(cms);
    const verified = verifyContent(data, trust, verifier);
    return verified.ok ? { data, statement: verified.statement } : null;
  } catch (error) {
    refusalOf(error);
    return null;
  }
}

function verifyContent(
  data: SignedData,
  trust: StatementTrust,
  verifier: SignatureVerifier,
): StatementVerification {
  const statement = decodeContent(data, trust.understood);
  if (isMislabelled(statement.measuredAt)) {
    const { taiMinusUtc } = statement.measuredAt;
    return refuse('STATEMENT_INCONSISTENT', `TAI − UTC was never ${taiMinusUtc} s: its UTC labels are wrong`);
  }
  const path = checkChain(
    {
      leaf: data.signer,
      intermediates: data.authorities,
      trustAnchors: trust.trustAnchors.map(parseCertificateCached),
      at: posixSeconds(statement.measuredAt.latest, statement.measuredAt.taiMinusUtc),
      keyUsage: 'digitalSignature',
      extendedKeyUsage: taaOids.statementSigning,
    },
    verifier,
  );
  requireSigner(statement, data.signer);
  if (trust.clusterId !== undefined && statement.clusterId !== trust.clusterId) {
    return refuse(
      'WRONG_SIGNER',
      `the statement is of cluster ${statement.clusterId}, expected ${trust.clusterId}`,
    );
  }
  if (trust.at !== undefined && !covers(statement, trust.at)) {
    const { from, to } = statement.validity;
    return refuse('OUTSIDE_VALIDITY', `the statement is evidence from ${from.utc} until ${to.utc} only`);
  }
  return { ok: true, statement, content: data.content, signer: data.signer, path };
}

/**
 * Whether the CMS holds exactly this statement, signed by exactly this certificate. For replicated apply, where the signer's
 * certificate is registered and its chain was verified then. Never throws on any bytes.
 */
export function isStatementBy(
  cms: Uint8Array,
  statementDer: Uint8Array,
  signerCertificate: Uint8Array,
  verifier: SignatureVerifier,
): boolean {
  try {
    const data = expectedData(cms, statementDer, signerCertificate) ?? readSignedData(cms);
    requireSignature(data, verifier);
    return (
      data.contentType === taaOids.timeAuditStatement &&
      equalBytes(data.content, statementDer) &&
      equalBytes(data.signer.der, signerCertificate)
    );
  } catch (error) {
    refusalOf(error);
    return false;
  }
}

/**
 * Fast path: rebuilds the expected CMS and compares it, which nearly always matches and costs a third of parsing. Given the signature at
 * its end, the parts have exactly one encoding (./cms.ts). Null if it does not match.
 */
function expectedData(
  cms: Uint8Array,
  statementDer: Uint8Array,
  signerCertificate: Uint8Array,
): ReadSignedData | null {
  const signature = trailingSignature(cms);
  const signer = parseCertificateCached(signerCertificate);
  if (signature === null || !hasStatementKey(signer)) return null;
  const contentType = taaOids.timeAuditStatement;
  return matchSignedData(cms, { contentType, content: statementDer, signer, authorities: [], signature });
}

/** Whether the certificate is valid as evidence at an instant: from ≤ instant < to. */
export const covers = ({ validity }: TimeAuditStatement, instant: TaiNs): boolean =>
  validity.from.tai <= instant && instant < validity.to.tai;

function decodeContent(data: SignedData, understood: readonly string[] | undefined): TimeAuditStatement {
  if (data.contentType !== taaOids.timeAuditStatement) {
    throw new ContentTypeError(
      `the signed content is of type ${data.contentType}, not a time-audit statement`,
    );
  }
  return decodeStatement(data.content, understood);
}

function requireSigner(statement: TimeAuditStatement, signer: Certificate): void {
  const expected = formatIdentity({
    clusterId: statement.clusterId,
    role: 'node',
    name: statement.auditor.node,
  });
  if (signer.uris.length === 1 && signer.uris[0] === expected) return;
  throw new SignerError(
    `the statement names ${expected}, but ${signer.uris.join(', ') || 'nobody'} signed it`,
  );
}

class ContentTypeError extends Error {
  readonly code = 'WRONG_CONTENT';
}

class SignerError extends Error {
  readonly code = 'WRONG_SIGNER';
}

/** Errors about the input become refusals. Anything else is a bug in this program and is thrown on. */
function refusalOf(error: unknown): StatementRefusal {
  if (
    error instanceof CmsError ||
    error instanceof StatementError ||
    error instanceof CertificateError ||
    error instanceof ContentTypeError ||
    error instanceof SignerError
  ) {
    return refuse(error.code, error.message);
  }
  if (error instanceof DerError) return refuse('CMS_MALFORMED', error.message);
  throw error;
}

const refuse = (code: StatementRefusalCode, message: string): StatementRefusal => ({
  ok: false,
  code,
  message,
});
