/** Encodes and decodes devices and their audits, which make up nearly all of a snapshot. */

import { hasFeature } from '#evidence/features.js';
import { readUnitClocks, unitClocksBody } from '../token-audits/unit-clocks.js';
import { durNs, taiNs } from '#base/time/types.js';
import { encodeOnce, type CborInput, type CborObject, type EncodedCbor } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import { confirmations } from '#evidence/certificate/confirmation.js';
import type { RecordedDeviceHistory } from '#evidence/log/audit-records.js';
import { leafOrNull, orNull } from '../snapshot-readers.js';
import type {
  Audit,
  AuditOutcome,
  Credential,
  Device,
  Judgement,
  PolicyTerms,
  Stop,
  AuditPolicy,
} from '../model.js';
import { readAuditOverrides, readAuditPolicy } from '../policy.js';
import {
  MAX_CREDENTIALS,
  MAX_SESSIONS,
  REMEMBERED_AUDITS,
  type DeviceState,
  type SessionState,
} from '../state.js';
import { readDeviceReports } from './device-reports.js';
import { factsBody, readFacts } from './measurement-facts.js';
import { readTokenDevice } from '../token-audits/encoding.js';
import { isWhole, type AuditSummary } from './summary.js';
import { readLeases } from './leases.js';
import { deviceUnitsBody, readDeviceUnits } from '../units.js';
import { judgementFields, policyTerms, tokenFactFields } from '../records/audits.js';
import { parseFields } from '../records/fields.js';

export const deviceEncoder = (version: number): ((entry: DeviceState) => CborInput) =>
  hasFeature(version, 'auditSummaries') ? encodedDevice : deviceBody;

function deviceBody({ device, sessions, recent }: DeviceState): CborObject {
  const { subscriber, identity, credentials, policy, stop, held, lastSequence, standing } = device;
  return {
    subscriber,
    identity,
    credentials: credentialsBody(credentials),
    policy: policyBody(policy),
    stop: stop === null ? null : { ...stop },
    held,
    registeredAt: device.registeredAt,
    tokenFault: device.tokenFault && { ...device.tokenFault },
    unitReport: device.unitReport && { ...device.unitReport },
    wrongTokens: device.wrongTokens && { ...device.wrongTokens },
    interlock: device.interlock && { ...device.interlock },
    tokenLog: device.tokenLog && { ...device.tokenLog },
    unitClocks: unitClocksBody(device.unitClocks),
    lastSequence,
    units: device.units && deviceUnitsBody(device.units),
    leases: device.leases && { ...device.leases },
    standing: standing && { ...standing },
    tokenAudit: device.tokenAudit && { ...device.tokenAudit },
    sessions: sessions.map(({ id, node, lastRequest }) => ({ id, node, lastRequest })),
    recent: recent.map((audit) => (isWhole(audit) ? auditBody(audit) : summaryBody(audit))),
  };
}

const deviceEncodings = new WeakMap<DeviceState, DeviceState & { readonly encoded: EncodedCbor }>();

/** `deviceBody`, cached until a part of the entry is replaced. It is not used for whole audits, whose memory it would double. */
export function encodedDevice(entry: DeviceState): EncodedCbor {
  const cached = deviceEncodings.get(entry);
  const parts = Object.keys(entry) as (keyof DeviceState)[];
  if (cached !== undefined && parts.every((part) => cached[part] === entry[part])) return cached.encoded;
  const encoded = encodeOnce(deviceBody(entry));
  deviceEncodings.set(entry, { ...entry, encoded });
  return encoded;
}

/**
 * Caches the encoding of a value, because little changes between snapshots. This is safe because values of the state are replaced, never
 * modified.
 */
export function encodedOnce<T extends object>(body: (value: T) => CborInput): (value: T) => EncodedCbor {
  const known = new WeakMap<T, EncodedCbor>();
  return (value) => {
    const encoded = known.get(value) ?? encodeOnce(body(value));
    known.set(value, encoded);
    return encoded;
  };
}

const credentialsBody = encodedOnce((credentials: readonly Credential[]) =>
  credentials.map(({ spki, suspended, compromised }) => ({ spki, suspended, compromised })),
);

const policyBody = encodedOnce((policy: Partial<AuditPolicy>) => policy);

/** The keys are in the order of the encoding, which saves sorting them for each audit. */
const summaryBody = (summary: AuditSummary): CborObject => ({
  t1: summary.facts.samples[0]?.t1,
  low: summary.judgement.low,
  high: summary.judgement.high,
  leaf: summary.leaf,
  node: summary.node,
  seed: summary.facts.seed,
  delay: summary.judgement.delay,
  lease: summary.policy.lease,
  reason: summary.judgement.reason,
  tsaLow: summary.judgement.tsaLow,
  outcome: summary.outcome && { ...summary.outcome },
  request: summary.facts.request,
  session: summary.facts.session,
  tsaHigh: summary.judgement.tsaHigh,
  verdict: summary.judgement.verdict,
  deadline: summary.deadline,
  sequence: summary.sequence,
  voidAfter: summary.policy.voidAfter,
  tokenAudit: summary.facts.tokenAudit && { ...summary.facts.tokenAudit },
  policyVersion: summary.policyVersion,
  certificateHash: summary.certificateHash,
});

export const auditBody = encodedOnce((audit: Audit) => ({
  ...audit,
  facts: factsBody(audit.facts),
  policy: policyBody(audit.policy),
  outcome: audit.outcome === null ? null : { ...audit.outcome },
  confirmedBy: audit.confirmedBy ?? undefined,
}));

// ---- reading -------------------------------------------------------------------------------------------------------

export function readDevice(reader: CborReader, id: string, version: number): DeviceState {
  const device: Device = {
    id,
    subscriber: reader.text('subscriber'),
    identity: reader.text('identity'),
    credentials: reader.maps('credentials', readCredential, MAX_CREDENTIALS),
    policy: reader.map('policy', readAuditOverrides),
    stop: orNull(reader, 'stop', readStop),
    ...readDeviceReports(reader),
    ...(reader.optionalBool('held') === true ? { held: true } : {}),
    ...(reader.has('registeredAt') && { registeredAt: reader.int64('registeredAt') }),
    ...readUnitClocks(reader),
    ...(reader.has('units') && { units: reader.map('units', readDeviceUnits) }),
    ...(reader.has('leases') && { leases: reader.map('leases', readLeases) }),
    lastSequence: reader.uint('lastSequence'),
    ...(reader.has('tokenAudit') && { tokenAudit: reader.map('tokenAudit', readTokenDevice) }),
    standing: reader.optionalMap('standing', readRecordedHistory),
  };
  return {
    device,
    sessions: reader.maps('sessions', readSession, MAX_SESSIONS),
    recent: reader.maps(
      'recent',
      (audit) => (hasFeature(version, 'auditSummaries') ? readSummary(audit, id) : readAudit(audit)),
      REMEMBERED_AUDITS,
    ),
  };
}

const readCredential = (reader: CborReader): Credential => ({
  spki: reader.bytes('spki'),
  suspended: reader.bool('suspended'),
  compromised: reader.optionalBool('compromised') === true ? true : undefined,
});

const readRecordedHistory = (reader: CborReader): RecordedDeviceHistory => ({
  lastFailure: reader.uint('lastFailure'),
  restrictions: reader.uint('restrictions'),
  units: reader.value('units') === null ? null : reader.bytes('units', { length: 32 }),
});

const readStop = (reader: CborReader): Stop => ({
  leaf: reader.uint('leaf'),
  reason: reader.text('reason'),
  acknowledgedLeaf: leafOrNull(reader, 'acknowledgedLeaf'),
  service: reader.optionalUint('service'),
  recovery: reader.optionalUint('recovery'),
});

const readSession = (reader: CborReader): SessionState => ({
  id: reader.bytes('id', { length: 16 }),
  node: reader.text('node'),
  lastRequest: reader.int('lastRequest'),
});

export function readAudit(reader: CborReader): Audit {
  return {
    device: reader.text('device'),
    sequence: reader.uint('sequence'),
    node: reader.text('node'),
    leaf: reader.uint('leaf'),
    leafHash: reader.bytes('leafHash', { length: 32 }),
    facts: reader.map('facts', (facts) => readFacts(facts)),
    judgement: reader.map('judgement', readJudgement),
    policy: reader.map('policy', readAuditPolicy),
    policyVersion: reader.uint('policyVersion'),
    terms: reader.map('terms', readTerms),
    deadline: taiNs(reader.int64('deadline')),
    stage: reader.oneOf('stage', ['measured', 'confirmed', 'issued']),
    confirmedBy: reader.optionalOneOf('confirmedBy', confirmations) ?? null,
    outcome: orNull(reader, 'outcome', readAuditOutcome),
    certificate: reader.value('certificate') === null ? null : reader.bytes('certificate'),
  };
}

const readSummary = (reader: CborReader, device: string): AuditSummary => ({
  device,
  sequence: reader.uint('sequence'),
  node: reader.text('node'),
  leaf: reader.uint('leaf'),
  judgement: readJudgement(reader),
  policyVersion: reader.uint('policyVersion'),
  deadline: taiNs(reader.int64('deadline')),
  outcome: reader.map('outcome', readAuditOutcome),
  facts: {
    session: reader.bytes('session', { length: 16 }),
    request: reader.uint('request'),
    seed: reader.optionalBytes('seed', { length: 16 }),
    tokenAudit: reader.optionalMap('tokenAudit', (facts) => parseFields(tokenFactFields, facts)),
    samples: reader.has('t1') ? [{ t1: taiNs(reader.int64('t1')) }] : [],
  },
  policy: { lease: durNs(reader.int64('lease')), voidAfter: durNs(reader.int64('voidAfter')) },
  certificateHash: reader.optionalBytes('certificateHash', { length: 32 }),
});

const readTerms = (reader: CborReader): PolicyTerms => parseFields(policyTerms, reader);

const readJudgement = (reader: CborReader): Judgement => parseFields(judgementFields, reader);

function readAuditOutcome(reader: CborReader): AuditOutcome {
  const kind = reader.oneOf('kind', ['certified', 'failed', 'inconclusive', 'voided']);
  switch (kind) {
    case 'certified':
      return { kind, leaf: reader.uint('leaf') };
    case 'failed':
      return { kind };
    case 'inconclusive':
      return { kind, reason: reader.text('reason') };
    case 'voided':
      return { kind, leaf: reader.uint('leaf'), reason: reader.text('reason') };
  }
}
