/**
 * One audit as people ask for it, made from the records of the log. Everything that is told of past audits is built on these
 * rows: answers, tables, reports. They are the same whoever makes them: a node, an auditor, or somebody with a copied directory.
 */

import { durNs, taiNs, type DurNs, type TaiInterval, type TaiNs } from '../time/types.js';
import { CborError, type CborMap, type CborValue } from '../base/cbor.js';
import { CborReader, isMap } from '../base/cbor-reader.js';
import { verdicts, type StatementVerdict } from '../verify/certificate/statement-facts.js';
import { recordOf } from '../verify/log/audit-records.js';
import type { AuditSample } from '../authority/model.js';
import { bestSample, measuredAt } from '../authority/audits/verdict.js';

/** What became of an audit that was passed. */
export type AuditEnd =
  | { readonly kind: 'certified'; readonly leaf: number; readonly recorded: TaiNs }
  /** Given up before it was certified. */
  | { readonly kind: 'voided'; readonly leaf: number; readonly recorded: TaiNs; readonly reason: string };

/** Where the clock was found; absent for a measurement without a single exchange. */
export interface Found extends TaiInterval {
  /** TSA − UTC(NICT) lies in [low, high]. */
  readonly low: DurNs;
  readonly high: DurNs;
}

export interface AuditRow {
  readonly device: string;
  /** Counts up for each device. It jumps at a recovery, so it is no count of audits. */
  readonly sequence: number;
  /** Of the record of the measurement: the serial number of its certificate. */
  readonly leaf: number;
  /** The node that measured. */
  readonly node: string;
  /** Cluster time of that record. */
  readonly recorded: TaiNs;
  /** When it was measured, and what was found. */
  readonly found: Found | null;
  /** TAI − UTC at the measurement, for its UTC label. Seconds. */
  readonly taiMinusUtc: number;
  readonly verdict: StatementVerdict;
  /** Why it is inconclusive; empty otherwise. */
  readonly reason: string;
  /** In force at the measurement. */
  readonly limit: DurNs;
  readonly interval: DurNs;
  readonly lease: DurNs;
  /** How long its certificate counts as evidence. */
  readonly certificateLife: DurNs;
  readonly policyVersion: number;
  /** Null while a pass waits for its certificate, and for ever after any other verdict. */
  readonly end: AuditEnd | null;
}

/** One record that says something about an audit. */
export type AuditFact =
  | { readonly kind: 'measured'; readonly row: AuditRow }
  | {
      readonly kind: 'ended';
      readonly device: string;
      readonly sequence: number;
      readonly end: AuditEnd;
    };

/** What people call it. */
export const results = ['passed', 'failed', 'inconclusive', 'voided', 'waiting'] as const;
export type AuditResult = (typeof results)[number];

export function resultOf({ verdict, end }: Pick<AuditRow, 'verdict' | 'end'>): AuditResult {
  if (verdict === 'fail') return 'failed';
  if (verdict === 'inconclusive') return 'inconclusive';
  return end === null ? 'waiting' : end.kind === 'certified' ? 'passed' : 'voided';
}

/** When it took place: the middle of the measurement, or when it was recorded if nothing was measured. */
export const instantOf = ({ found, recorded }: Pick<AuditRow, 'found' | 'recorded'>): TaiNs =>
  found === null ? recorded : taiNs((found.earliest + found.latest) >> 1n);

/** Why it has no certificate; empty if it has one or waits for it. */
export const reasonOf = ({ reason, end }: Pick<AuditRow, 'reason' | 'end'>): string =>
  end?.kind === 'voided' ? end.reason : reason;

/**
 * The audits that were measured in these leaves, in the order of the log, each with its end as far as the leaves tell it.
 * @param leaves ascending, without a gap
 * @throws CborError for a record of an audit that cannot be read: an answer must not be silently short of it
 */
export function rowsFrom(
  leaves: Iterable<{ readonly index: number; readonly leaf: Uint8Array }>,
): readonly AuditRow[] {
  const facts: AuditFact[] = [];
  for (const { index, leaf } of leaves) {
    const record = recordOf(leaf);
    const fact = record === null ? null : factIn(index, record);
    if (fact !== null) facts.push(fact);
  }
  return rowsOf(facts);
}

/** The rows of facts that were picked already, as in `rowsFrom`. */
export function rowsOf(facts: Iterable<AuditFact>): readonly AuditRow[] {
  const rows = new Map<string, AuditRow>();
  for (const fact of facts) {
    if (fact.kind === 'measured') {
      rows.set(nameOf(fact.row), fact.row);
      continue;
    }
    const row = rows.get(nameOf(fact));
    if (row !== undefined) rows.set(nameOf(fact), { ...row, end: fact.end });
  }
  return [...rows.values()];
}

const nameOf = ({ device, sequence }: { readonly device: string; readonly sequence: number }): string =>
  `${device} ${sequence}`;

/** What `factIn` reads of a record. */
export const auditKeys = [
  ...['type', 'time', 'node', 'device', 'sequence', 'reason', 'samples', 'taaLow', 'taaHigh'],
  ...['taiMinusUtc', 'judgement', 'policy', 'policyVersion'],
] as const;

/** The records of which `factIn` makes something. */
export const auditTypes: readonly string[] = ['measurement', 'certificate', 'voided'];

/** What a record says about an audit; null if it is about something else. @throws CborError if it cannot be read */
export function factIn(leaf: number, record: CborMap): AuditFact | null {
  switch (record.get('type')) {
    case 'measurement':
      return { kind: 'measured', row: rowIn(leaf, new CborReader(record, `leaf ${leaf}`)) };
    case 'certificate':
    case 'voided':
      return endIn(leaf, new CborReader(record, `leaf ${leaf}`));
    default:
      return null;
  }
}

function endIn(leaf: number, reader: CborReader): AuditFact {
  const at = { leaf, recorded: taiNs(reader.int64('time')) };
  const end: AuditEnd =
    reader.text('type') === 'certificate'
      ? { kind: 'certified', ...at }
      : { kind: 'voided', ...at, reason: reader.text('reason') };
  return { kind: 'ended', device: reader.text('device'), sequence: reader.uint('sequence'), end };
}

function rowIn(leaf: number, reader: CborReader): AuditRow {
  const judgement = partOf(reader, 'judgement');
  const policy = partOf(reader, 'policy');
  const length = (from: CborReader, key: string): DurNs => durNs(from.int64(key));
  return {
    device: reader.text('device'),
    sequence: reader.uint('sequence'),
    leaf,
    node: reader.text('node'),
    recorded: taiNs(reader.int64('time')),
    found: foundIn(reader, judgement),
    taiMinusUtc: reader.int('taiMinusUtc'),
    verdict: judgement.oneOf('verdict', verdicts),
    reason: judgement.text('reason'),
    limit: length(policy, 'limit'),
    interval: length(policy, 'interval'),
    lease: length(policy, 'lease'),
    certificateLife: length(policy, 'certificateLife'),
    policyVersion: reader.uint('policyVersion'),
    end: null,
  };
}

function foundIn(reader: CborReader, judgement: CborReader): Found | null {
  const best = bestSample(reader.array('samples', readSample));
  if (best === null) return null;
  const [taaLow, taaHigh] = [durNs(reader.int64('taaLow')), durNs(reader.int64('taaHigh'))];
  const at = measuredAt({ taaLow, taaHigh }, best);
  return {
    earliest: taiNs(at.earliest),
    latest: taiNs(at.latest),
    low: durNs(judgement.int64('low')),
    high: durNs(judgement.int64('high')),
  };
}

/** A later version may add keys to it. */
function partOf(reader: CborReader, key: string): CborReader {
  const value = reader.value(key);
  if (!isMap(value)) throw new CborError('wrongType', key, 'a map is expected');
  return new CborReader(value, key);
}

function readSample(value: CborValue, path: string): AuditSample {
  const [t1, t2, t3, t4] = Array.isArray(value) ? (value as readonly CborValue[]).map(instantIn) : [];
  if (t1 == null || t2 == null || t3 == null || t4 == null)
    throw new CborError('wrongType', path, 'four instants are expected');
  return { t1, t2, t3, t4 };
}

const instantIn = (value: CborValue): TaiNs | null =>
  typeof value === 'number' || typeof value === 'bigint' ? taiNs(BigInt(value)) : null;
