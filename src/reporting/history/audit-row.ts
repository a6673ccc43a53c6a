/**
 * Builds one row per audit from the records of the log. All queries, tables and reports about past audits use these rows. The rows are the
 * same whether they are built by a node, by an auditor or from a copied data directory.
 */

import { durNs, taiNs, type DurNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { fromHex, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { CborError, type CborMap } from '#base/cbor.js';
import { asOneOf } from '#base/cbor-reader.js';
import { verdicts } from '#evidence/certificate/statement-facts.js';
import type { AuditSample } from '#state-machine/model.js';
import { bestSample, measuredAt } from '#state-machine/audits/verdict.js';
import { commonOf, strictFieldsOf, type StrictRecord } from '#state-machine/records/index.js';
import { doubtsAbout, type Doubt } from '#evidence/doubts/doubt.js';
import { auditPolicyFields } from '#state-machine/policy.js';
import { auditRecords, judgementFields } from '#state-machine/records/audits.js';
import { text, type Written } from '#state-machine/records/fields.js';

/** What became of an audit that was passed. */
export type AuditEnd =
  | { readonly kind: 'certified'; readonly leaf: number; readonly recorded: TaiNs }
  /** The audit was abandoned before it was certified. */
  | { readonly kind: 'voided'; readonly leaf: number; readonly recorded: TaiNs; readonly reason: string };

/** The time of a measurement and the offset that it found. */
export interface MeasuredOffset extends TaiInterval {
  /** TSA − UTC(NICT) lies in [low, high]. */
  readonly low: DurNs;
  readonly high: DurNs;
}

const { taiMinusUtc, policyVersion } = auditRecords.measurement.fields;
const { limit, interval, lease, certificateLife } = auditPolicyFields;

/** The values of a row that many audits share. The index stores each combination of them once for a segment. */
export const auditTermFields = {
  node: text('The node that measured.'),
  taiMinusUtc,
  verdict: judgementFields.verdict,
  reason: judgementFields.reason,
  limit,
  interval,
  lease,
  certificateLife,
  policyVersion,
  unitKey: text(
    'For an audit by token, the SHA-256 of the key that signed its tokens, in hexadecimal; otherwise empty.',
  ),
};

export interface AuditRow extends Written<typeof auditTermFields> {
  readonly device: string;
  /** Increases for each device. It jumps at a recovery, so it is not a count of audits. */
  readonly sequence: number;
  /** The leaf of the measurement record, which is also the serial number of the certificate. */
  readonly leaf: number;
  /** Cluster time of that record. */
  readonly recorded: TaiNs;
  /** Null for a measurement without a single exchange. */
  readonly found: MeasuredOffset | null;
  /** Null while a pass awaits its certificate, and always for any other verdict. */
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

/** The results of an audit as users see them. */
export const results = ['passed', 'failed', 'inconclusive', 'voided', 'waiting'] as const;
export type AuditResult = (typeof results)[number];

export function resultOf({ verdict, end }: Pick<AuditRow, 'verdict' | 'end'>): AuditResult {
  if (verdict === 'fail') return 'failed';
  if (verdict === 'inconclusive') return 'inconclusive';
  return end === null ? 'waiting' : end.kind === 'certified' ? 'passed' : 'voided';
}

/** The time of an audit: the midpoint of the measurement, or the time of its record if nothing was measured. */
export const instantOf = ({ found, recorded }: Pick<AuditRow, 'found' | 'recorded'>): TaiNs =>
  found === null ? recorded : taiNs((found.earliest + found.latest) >> 1n);

/** Why an audit has no certificate; empty if it has one or is awaiting it. */
export const reasonOf = ({ reason, end }: Pick<AuditRow, 'reason' | 'end'>): string =>
  end?.kind === 'voided' ? end.reason : reason;

/** The audits that these facts measure, in log order, each with its outcome if the facts contain it. */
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

/** The record fields that `factIn` reads. */
export const auditKeys = [
  ...['type', 'time', 'node', 'device', 'sequence', 'reason', 'samples', 'taaLow', 'taaHigh'],
  ...['taiMinusUtc', 'judgement', 'policy', 'policyVersion', 'tokenAudit'],
] as const;

/** The record types that `factIn` handles. */
export const auditTypes: readonly string[] = ['measurement', 'certificate', 'voided'];

/** What a record says about an audit; null if it is about something else. @throws CborError if it cannot be read */
export function factIn(leaf: number, record: CborMap): AuditFact | null {
  const { type } = commonOf(record);
  switch (type) {
    case 'measurement':
      return { kind: 'measured', row: rowIn(leaf, strictFieldsOf(type, record, leaf)) };
    case 'certificate':
    case 'voided':
      return endIn(leaf, type, record);
    default:
      return null;
  }
}

function endIn(leaf: number, type: 'certificate' | 'voided', record: CborMap): AuditFact {
  const reader = strictFieldsOf(type, record, leaf);
  const at = { leaf, recorded: taiNs(reader.time) };
  const end: AuditEnd =
    type === 'certificate'
      ? { kind: 'certified', ...at }
      : { kind: 'voided', ...at, reason: strictFieldsOf(type, record, leaf).reason };
  return { kind: 'ended', device: reader.device, sequence: reader.sequence, end };
}

function rowIn(leaf: number, reader: StrictRecord<'measurement'>): AuditRow {
  const { judgement, policy } = reader;
  const unitKey = reader.tokenAudit?.unitKey;
  return {
    device: reader.device,
    sequence: reader.sequence,
    leaf,
    node: reader.node,
    recorded: taiNs(reader.time),
    found: foundIn(reader, judgement),
    taiMinusUtc: reader.taiMinusUtc,
    verdict: asOneOf(judgement.verdict, verdicts, 'judgement.verdict'),
    reason: judgement.reason,
    limit: durNs(policy.limit),
    interval: durNs(policy.interval),
    lease: durNs(policy.lease),
    certificateLife: durNs(policy.certificateLife),
    policyVersion: reader.policyVersion,
    unitKey: unitKey === undefined ? '' : hexOf(sha256(unitKey)),
    end: null,
  };
}

function foundIn(
  reader: StrictRecord<'measurement'>,
  judgement: StrictRecord<'measurement'>['judgement'],
): MeasuredOffset | null {
  const best = bestSample(reader.samples.map(readSample));
  if (best === null) return null;
  const taaLow = durNs(reader.taaLow);
  const taaHigh = durNs(reader.taaHigh);
  const at = measuredAt({ taaLow, taaHigh }, best);
  return {
    earliest: taiNs(at.earliest),
    latest: taiNs(at.latest),
    low: durNs(judgement.low),
    high: durNs(judgement.high),
  };
}

function readSample([t1, t2, t3, t4]: readonly bigint[]): AuditSample {
  if (t1 === undefined || t2 === undefined || t3 === undefined || t4 === undefined)
    throw new CborError('wrongType', 'samples', 'four instants are expected');
  return { t1: taiNs(t1), t2: taiNs(t2), t3: taiNs(t3), t4: taiNs(t4) };
}

/** Empty for an audit without a certificate: it vouches for nothing that could be doubted. */
export function doubtsOfAudit(
  doubts: readonly Doubt[],
  device: string,
  { node, found, end, unitKey }: Pick<AuditRow, 'node' | 'found' | 'end' | 'unitKey'>,
): readonly Doubt[] {
  if (end?.kind !== 'certified' || found === null || doubts.length === 0) return [];
  const byToken = unitKey !== '';
  const unit = byToken ? fromHex(unitKey) : undefined;
  return doubtsAbout(doubts, { device, certificates: [{ node, measured: found, byToken, unitKey: unit }] });
}
