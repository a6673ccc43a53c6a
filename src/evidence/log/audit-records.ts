/**
 * Reads from records of the log what a verifier needs, so that a certificate can be matched with its two records
 * offline, years later. Other keys are ignored on purpose: records hold more, and later versions may add keys.
 */

import { isMap, orNull } from '#base/cbor-reader.js';
import { decode, type CborMap, type CborValue } from '#base/cbor.js';
import { interlockIn, type InterlockReport } from '../interlock-report.js';

/** The `v` of every record. The meaning of a record can change only together with this version. */
export const RECORD_VERSION = 1;

/** Values of a record's `type`. */
const measurementType = 'measurement';
const certificateType = 'certificate';
const stateDigestType = 'stateDigest';

/** Identifies an audit: the same in both records and in the certificate. */
export interface AuditSubject {
  readonly device: string;
  readonly sequence: number;
  /** The node that measured and signs. */
  readonly node: string;
}

/** The verdict and its numbers, which the certificate repeats. Nanoseconds. */
export interface RecordedJudgement {
  readonly verdict: string;
  readonly tsaLow: bigint;
  readonly tsaHigh: bigint;
  readonly low: bigint;
  readonly high: bigint;
  readonly delay: bigint;
}

/** The device's history at the time of a measurement: a summary of all its earlier records in three values. */
export interface RecordedDeviceHistory {
  /** The number of the device's last failed audit; 0 if none failed. */
  readonly lastFailure: number;
  /** How often its permission to issue had been restricted or given back. */
  readonly restrictions: number;
  /** SHA-256(salt ‖ body) of the certificates of its time-stamping units, or null. */
  readonly units: Uint8Array | null;
}

/** What the record of an audit by token adds, apart from the tokens. */
export interface RecordedTokenAudit {
  /** The DER SubjectPublicKeyInfo that signed the tokens; null if there are none. */
  readonly unitKey: Uint8Array | null;
  /** The number of the device's last earlier audit that was answered with an unregistered key; 0 if there was none. */
  readonly lastWrongSigner: number;
  /** The interval of audits that was in force, in ns; 0 if the record does not say it. */
  readonly interval: bigint;
  /** The number of the last audit that the node knew when it began this one. */
  readonly begunAfter: number;
  readonly isWrongSigner: boolean;
  /** From state machine version 8 on: no earlier audit of this unit has failed or was certified. */
  readonly isNewUnit: boolean;
}

/** A record of type `measurement`. */
export interface MeasurementRecord extends AuditSubject {
  /** Cluster time of the entry that made it, TAI ns; null where the record does not say it. */
  readonly time: bigint | null;
  readonly policyVersion: number;
  readonly judgement: RecordedJudgement;
  /** What the other nodes and the monitors said of the clock; null where the record does not say it. */
  readonly peers: string | null;
  readonly anomaly: string | null;
  /** 16 bytes that the device drew when it connected; null where the record does not say it. */
  readonly session: Uint8Array | null;
  /** Null in records from before state machine version 6. */
  readonly standing: RecordedDeviceHistory | null;
  /** Null unless the audit was by token. */
  readonly tokenAudit: RecordedTokenAudit | null;
  /** Null unless the device stated what it checks. */
  readonly interlock: InterlockReport | null;
}

/** A record of type `certificate`. */
export interface CertificateRecord extends AuditSubject {
  /** Cluster time of the entry that made it, TAI ns; null where the record does not say it. */
  readonly time: bigint | null;
  /** Leaf index of the measurement record. */
  readonly measurement: number;
  /** Its number among the certificates of the device; null before state machine version 8. */
  readonly number: number | null;
  /** The certificate: CMS DER. */
  readonly der: Uint8Array;
}

/** Null when the leaf is not a measurement record. Never throws. */
export const readMeasurementRecord = (leaf: Uint8Array): MeasurementRecord | null =>
  measurementIn(recordOf(leaf, measurementType));

/** Like `readMeasurementRecord`, for a record that is already decoded and known to have this type and version. */
export function measurementIn(map: CborMap | null): MeasurementRecord | null {
  const subject = map && subjectOf(map);
  const judgement = judgementOf(map?.get('judgement'));
  const policyVersion = map?.get('policyVersion');
  const time = integerOf(map?.get('time'));
  if (!subject || !judgement || typeof policyVersion !== 'number') return null;
  if (time === null && map.has('time')) return null;
  return {
    ...subject,
    time,
    policyVersion,
    judgement,
    peers: textOf(map.get('peers')),
    anomaly: textOf(map.get('anomaly')),
    session: bytesIn(map, 'session', 16),
    standing: readDeviceHistory(map),
    tokenAudit: readTokenAudit(map),
    interlock: interlockIn(map),
  };
}

function readTokenAudit(record: CborMap): RecordedTokenAudit | null {
  const [audit = null, policy = null] = [record.get('tokenAudit'), record.get('policy')];
  if (!isMap(audit)) return null;
  const [unitKey, lastWrongSigner] = [audit.get('unitKey'), record.get('lastWrongSigner')];
  const request = record.get('request');
  return {
    unitKey: unitKey instanceof Uint8Array ? unitKey : null,
    lastWrongSigner: typeof lastWrongSigner === 'number' ? lastWrongSigner : 0,
    interval: (isMap(policy) ? integerOf(policy.get('interval')) : null) ?? 0n,
    begunAfter: typeof request === 'number' ? request : 0,
    isWrongSigner: audit.get('failure') === 'TSA_WRONG_SIGNER',
    isNewUnit: record.get('newUnit') === true,
  };
}

/** Null if the measurement record lacks these fields. Never throws. */
export function readDeviceHistory(record: CborMap): RecordedDeviceHistory | null {
  const restrictions = record.get('restrictions');
  const lastFailure = record.get('lastFailure') ?? 0;
  if (typeof restrictions !== 'number' || typeof lastFailure !== 'number') return null;
  const units = bytesIn(record, 'units', 32);
  return units === null && record.has('units') ? null : { lastFailure, restrictions, units };
}

function bytesIn(map: CborMap, key: string, length: number): Uint8Array | null {
  const value = map.get(key);
  return value instanceof Uint8Array && value.length === length ? value : null;
}

/** Null when the leaf is not a certificate record. Never throws. */
export const readCertificateRecord = (leaf: Uint8Array): CertificateRecord | null =>
  certificateIn(recordOf(leaf, certificateType));

/** Like `readCertificateRecord`, for a record that is already decoded and known to have this type and version. */
export function certificateIn(map: CborMap | null): CertificateRecord | null {
  const subject = map && subjectOf(map);
  const measurement = map?.get('measurement');
  const der = map?.get('der');
  if (!map || !subject || typeof measurement !== 'number' || !(der instanceof Uint8Array)) return null;
  const [time, number] = [integerOf(map.get('time')), map.get('number')];
  return { ...subject, time, measurement, number: typeof number === 'number' ? number : null, der };
}

/** A record of type `stateDigest`: what the replicated state was before the entry that made it. */
export interface StateDigestRecord {
  /** Log entry that made the record, and its cluster time. */
  readonly index: number;
  readonly time: bigint;
  /** The entry's Raft term. The previous entry has the same one, because each term begins with an entry of another kind. */
  readonly term: number;
  /** Leaves in the tree before that entry. */
  readonly size: number;
  /** SHA-256 of the encoded state. */
  readonly state: Uint8Array;
}

/** Null when the leaf is not a state digest record. Never throws. */
export function readStateDigestRecord(leaf: Uint8Array): StateDigestRecord | null {
  const map = recordOf(leaf, stateDigestType);
  const index = map?.get('index');
  const size = map?.get('size');
  const state = map?.get('state');
  const time = integerOf(map?.get('time'));
  const term = map?.get('term');
  if (typeof index !== 'number' || typeof size !== 'number' || time === null) return null;
  if (typeof term !== 'number') return null;
  return state instanceof Uint8Array && state.length === 32 ? { index, time, term, size, state } : null;
}

/**
 * Decodes a leaf; null if it is not a record of the known version.
 * @param type if given, records of other types yield null too
 */
export function recordOf(leaf: Uint8Array, type?: string): CborMap | null {
  const value = orNull(() => decode(leaf));
  if (value === null || !isMap(value) || value.get('v') !== RECORD_VERSION) return null;
  return type === undefined || value.get('type') === type ? value : null;
}

function subjectOf(map: CborMap): AuditSubject | null {
  const device = map.get('device');
  const sequence = map.get('sequence');
  const node = map.get('node');
  if (typeof device !== 'string' || typeof sequence !== 'number' || typeof node !== 'string') return null;
  return { device, sequence, node };
}

function judgementOf(value: CborValue | undefined): RecordedJudgement | null {
  if (value === undefined || !isMap(value)) return null;
  const verdict = value.get('verdict');
  const lengths = (['tsaLow', 'tsaHigh', 'low', 'high', 'delay'] as const).map((key) =>
    integerOf(value.get(key)),
  );
  const [tsaLow, tsaHigh, low, high, delay] = lengths;
  if (typeof verdict !== 'string') return null;
  if (tsaLow == null || tsaHigh == null || low == null || high == null || delay == null) return null;
  return { verdict, tsaLow, tsaHigh, low, high, delay };
}

const textOf = (value: CborValue | undefined): string | null => (typeof value === 'string' ? value : null);

/** A CBOR integer, which is decoded as a number if that is exact. Null for anything else. */
export const integerOf = (value: CborValue | undefined): bigint | null =>
  typeof value === 'number' || typeof value === 'bigint' ? BigInt(value) : null;

/** The readings that the device signed, as they stand in this `measurement` leaf; null if it has none. */
export function clientStatementOf(leaf: Uint8Array): Uint8Array | null {
  const statement = recordOf(leaf)?.get('clientStatement');
  return statement instanceof Uint8Array ? statement : null;
}
