/** Verifies and renews one evidence record, which protects either one export of an archive, or a single file with that file's time-stamp token. */

import { randomBytes } from 'node:crypto';
import { equalBytes, hexOf } from '#base/bytes.js';
import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import type { TokenHash } from '#base/crypto.js';
import { DerError } from '#base/der.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import {
  planRenewal,
  recordHashes,
  type DataObject,
  type EvidenceRecord,
  type Renewal,
} from '#evidence/renewal/evidence-record.js';
import { readOutsideToken, verifyOutsideToken, type Refusal } from '#evidence/renewal/outside-token.js';
import { toDer } from '#evidence/renewal/to-der.js';
import { coverageOf, verifyEvidenceRecord, type VerifiedRecord } from '#evidence/renewal/verify-record.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { damage, gap, type AuditFinding } from '../audit-report.js';

export const DEFAULT_HASH: TokenHash = 'sha512';

/** How far a service's clock may be from this machine's. A token dated in the future would make all later renewals invalid. */
const MAX_CLOCK_DIFFERENCE_S = 3_600;

export interface ProtectedData {
  /** The name of the evidence record in findings. */
  readonly file: string;
  /** Without chains if there is none yet; a refusal says why it cannot be read. */
  readonly record: EvidenceRecord | Refusal;
  /** The data objects by name. The record must cover all required ones. */
  readonly required: ReadonlyMap<string, DataObject>;
  readonly erasable: ReadonlyMap<string, DataObject>;
}

export interface EvidenceTrust {
  /** DER certificates of the services; null if none were given. */
  readonly roots: readonly Uint8Array[] | null;
  readonly now: PosixSeconds;
}

export interface JudgedRecord {
  readonly file: string;
  /** Null if there is no record, or if it proves nothing. */
  readonly verified: VerifiedRecord | null;
  readonly findings: readonly AuditFinding[];
}

export const dayLabel = (seconds: PosixSeconds): string => posixLabel(seconds).slice(0, 10);

/** The earliest due date; null without a record. */
export const nextRenewalOf = (
  records: readonly { readonly verified: VerifiedRecord }[],
): PosixSeconds | null =>
  records.length === 0 ? null : Math.min(...records.map(({ verified }) => verified.due));

function findingOf(file: string, { cause, reason }: Refusal): AuditFinding {
  if (cause === 'damaged') return damage('evidenceInvalid', file, reason);
  return gap(cause === 'untrusted' ? 'timeStampUntrusted' : 'evidenceUnsupported', file, reason);
}

export function judgeEvidenceRecord(data: ProtectedData, trust: EvidenceTrust): JudgedRecord {
  const { file, record } = data;
  const invalid = (reason: string, cause: Refusal['cause'] = 'damaged'): JudgedRecord => ({
    file,
    verified: null,
    findings: [findingOf(file, { cause, reason })],
  });
  if ('cause' in record)
    return invalid(`it cannot be read as an evidence record (RFC 4998): ${record.reason}`, record.cause);
  if (record.chains.length === 0) return { file, verified: null, findings: [] };
  const { verified, refusals } = verifyEvidenceRecord(record, trust.roots);
  const damaged = refusals.find(({ cause }) => cause === 'damaged');
  if (damaged !== undefined) return invalid(damaged.reason);
  const covers = coverageOf(record);
  const uncovered = (objects: ProtectedData['required']): readonly string[] =>
    [...objects].flatMap(([name, object]) => (covers(object) ? [] : [name]));
  const changed = uncovered(data.required);
  if (changed.length > 0)
    return invalid(
      `it does not cover ${changed.join(', ')}: the data were changed, or the record is of other data`,
    );
  const unprotected = uncovered(data.erasable).map((name) =>
    gap('notCovered', name, `${file} does not cover it, so it was missing when that record was made`),
  );
  const remarks = verified === null ? [] : remarksOn(file, verified, trust);
  return {
    file,
    verified,
    findings: [...refusals.map((each) => findingOf(file, each)), ...unprotected, ...remarks],
  };
}

function remarksOn(
  file: string,
  verified: VerifiedRecord,
  { roots, now }: EvidenceTrust,
): readonly AuditFinding[] {
  const { hasLapsed, provenSince, due, last } = verified;
  const remarks = [
    [
      roots === null,
      'issuerUnchecked',
      'anybody could have signed its time-stamps; give the root certificates of the services with --tsa-roots',
    ],
    [
      hasLapsed,
      'renewalLapsed',
      `a time-stamp was renewed after its certificate had ended, so the record proves only that the data existed on ${dayLabel(provenSince)}`,
    ],
    [
      now > last.expires,
      'evidenceExpired',
      `the certificate of its last time-stamp ended on ${dayLabel(last.expires)}; run taactl archive renew`,
    ],
    [
      now > due && now <= last.expires,
      'renewalDue',
      `its renewal was due on ${dayLabel(due)}; run taactl archive renew before ${dayLabel(last.expires)}`,
    ],
  ] as const;
  return remarks.flatMap(([applies, code, detail]) => (applies ? [gap(code, file, detail)] : []));
}

export interface RenewalOptions extends EvidenceTrust {
  readonly roots: readonly Uint8Array[];
  /** By default a record keeps its algorithm, and a new one gets `DEFAULT_HASH`. */
  readonly hash?: TokenHash | undefined;
  /** Sends a TimeStampReq to the service, and resolves to the body of its answer. */
  readonly request: (der: Uint8Array) => Promise<Uint8Array>;
}

export interface RenewedRecord {
  readonly file: string;
  readonly kind: Renewal['kind'];
  readonly record: EvidenceRecord;
  readonly verified: VerifiedRecord;
}

export const refusedRenewal = ({ where, detail, isGap }: AuditFinding): CliError =>
  new CliError(
    isGap ? exitCodes.notFullyChecked : exitCodes.verificationFailed,
    'NOT_RENEWED',
    `nothing was renewed, because of ${where}: ${detail}. taactl archive verify lists all findings`,
  );

/**
 * A new time-stamp must not vouch for a record that is damaged or untrusted. Aged algorithms are no obstacle: they are why one renews.
 * @throws CliError
 */
export function requireRenewable(data: ProtectedData, options: RenewalOptions): Renewal {
  const { file, record } = data;
  const obstacle = judgeEvidenceRecord(data, options).findings.find(
    ({ isGap, code }) => !isGap || code === 'timeStampUntrusted' || 'cause' in record,
  );
  if (obstacle !== undefined) throw refusedRenewal(obstacle);
  if ('cause' in record) throw new Error('invariant: an unreadable record has a finding');
  const current = recordHashes.find((accepted) => accepted === record.chains.at(-1)?.hash);
  const hash = options.hash ?? current ?? DEFAULT_HASH;
  if (current !== undefined && recordHashes.indexOf(hash) < recordHashes.indexOf(current))
    throw usageError(
      `--hash ${hash} is weaker than ${current}, which ${file} has already; leave the option out`,
    );
  return planRenewal(record, hash, [...data.required.values(), ...data.erasable.values()]);
}

/** Gets a time-stamp, and returns the record with it once all of that verifies. @throws CliError */
export async function renewEvidenceRecord(
  file: string,
  renewal: Renewal,
  options: RenewalOptions,
): Promise<RenewedRecord> {
  const { kind, hash, digest } = renewal;
  const refused = (why: string): CliError =>
    new CliError(
      exitCodes.failed,
      'TIME_STAMP_REFUSED',
      `the answer of the service is refused, and ${file} is unchanged: ${why}`,
    );
  const nonce = BigInt(`0x01${hexOf(randomBytes(8))}`);
  const der = tokenIn(
    await options.request(encodeTimeStampRequest({ hash, digest, nonce, wantsCertificate: true })),
  );
  if (typeof der === 'string') throw refused(der);
  const token = readOutsideToken(der);
  if (typeof token === 'string') throw refused(token);
  if (token.hash !== hash || !equalBytes(token.digest, digest))
    throw refused('it is for another imprint than the request');
  if (token.nonce !== nonce) throw refused('it has another nonce than the request');
  const issuer = verifyOutsideToken(token, options.roots);
  if ('cause' in issuer) throw refused(issuer.reason);
  if (Math.abs(token.seconds - options.now) > MAX_CLOCK_DIFFERENCE_S)
    throw refused(
      `it is dated ${posixLabel(token.seconds)}, but this machine's clock reads ${posixLabel(options.now)}`,
    );
  const record = renewal.complete(der);
  const { verified, refusals } = verifyEvidenceRecord(record, options.roots);
  if (verified === null) throw refused(refusals.map(({ reason }) => reason).join('; '));
  return { file, kind, record, verified };
}

/** @returns the token in DER, or why there is none */
function tokenIn(answer: Uint8Array): Uint8Array | string {
  const response = readTimeStampResponse(answer);
  if (response === null) return 'it is not a time-stamp response (RFC 3161)';
  if (response.status === 'rejected')
    return `the service rejected the request (${response.reasons.join(', ').slice(0, 200)})`;
  try {
    return toDer(response.token);
  } catch (error) {
    if (error instanceof DerError) return `its token is malformed (${error.message})`;
    throw error;
  }
}
