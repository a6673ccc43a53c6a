/** Reads what an audit certificate's signed content (the *statement*) says about the measurement, and compares that with the measurement's log record. */

import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { AuditSubject, MeasurementRecord, RecordedJudgement } from '../log/audit-records.js';
import type { TimeAuditStatement } from './statement.js';

/** The fields of a statement that its measurement record has too, under the record's names. */
export interface MeasurementClaims extends AuditSubject, RecordedJudgement {
  /** Position and leaf hash of the record. */
  readonly leaf: number;
  readonly leafHash: Uint8Array;
  /** The earliest instant at which the measurement may have been made. */
  readonly earliest: bigint;
  readonly policyVersion: number;
  /** Both are null if the statement does not say what confirmed the clock. */
  readonly peers: string | null;
  readonly anomaly: string | null;
  /** SHA-256 of the key that signed the tokens; null unless the audit was by token. */
  readonly unit: Uint8Array | null;
}

export function claimsOf(statement: TimeAuditStatement): MeasurementClaims {
  const { result, legs, confirmation } = statement;
  return {
    leaf: statement.serial,
    leafHash: statement.measurementLeafHash,
    device: statement.audited.device,
    sequence: statement.sequence,
    node: statement.auditor.node,
    earliest: statement.measuredAt.earliest,
    policyVersion: statement.policy.version,
    verdict: statement.verdict,
    low: result.low,
    high: result.high,
    tsaLow: legs.tsaMinusTaa.low,
    tsaHigh: legs.tsaMinusTaa.high,
    delay: legs.tsaMinusTaa.delay,
    peers: confirmation?.peers ?? null,
    anomaly: confirmation?.anomaly ?? null,
    unit: statement.tokenAudit?.unit ?? null,
  };
}

export const sameSubject = (record: AuditSubject, { device, node, sequence }: MeasurementClaims): boolean =>
  record.device === device && record.node === node && record.sequence === sequence;

export const sameNumbers = ({ judgement }: MeasurementRecord, claims: MeasurementClaims): boolean =>
  judgement.verdict === claims.verdict &&
  judgement.low === claims.low &&
  judgement.high === claims.high &&
  judgement.tsaLow === claims.tsaLow &&
  judgement.tsaHigh === claims.tsaHigh &&
  judgement.delay === claims.delay;

export const sameConfirmation = (record: MeasurementRecord, { peers, anomaly }: MeasurementClaims): boolean =>
  peers === null || (record.peers === peers && record.anomaly === anomaly);

export function sameMethod({ tokenAudit }: MeasurementRecord, { unit }: MeasurementClaims): boolean {
  if (tokenAudit === null || unit === null) return tokenAudit === null && unit === null;
  return tokenAudit.unitKey !== null && equalBytes(sha256(tokenAudit.unitKey), unit);
}

/** Whether a statement agrees with the fields of its measurement record. Position and hash are for the caller to compare. */
export const matchesMeasurement = (claims: MeasurementClaims, measured: MeasurementRecord): boolean =>
  sameSubject(measured, claims) &&
  sameNumbers(measured, claims) &&
  sameConfirmation(measured, claims) &&
  sameMethod(measured, claims) &&
  measured.policyVersion === claims.policyVersion;
