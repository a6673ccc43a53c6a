/**
 * Decodes node commands strictly: a body must be exactly one of the kinds, within its limits, or the command is refused. The limits keep
 * every later sum of instants and durations within 64 bits, and every record within one leaf.
 */

import { readStatements } from '../../verify/coverage/tree.js';
import { clockStates, leapStates, peerVerdicts } from '../../time/types.js';
import { CborError, type CborValue } from '../../base/cbor.js';
import { asBytes, type CborReader } from '../../base/cbor-reader.js';
import { hasFeature } from '../../verify/features.js';
import { MAX_NOTE_BYTES } from '../../verify/log/note.js';
import { MAX_UNITS_BYTES } from '../../verify/moment/units.js';
import { MAX_RECOVERY_BYTES } from '../../verify/members/recovery.js';
import { readBackupMade } from '../members/backups.js';
import { readFacts } from '../audits/measurement-facts.js';
import { MAX_TLS_CERTIFICATE } from '../expiry/commands.js';
import { readNodeReport, rolesAt } from '../members/node-report.js';
import { MAX_NTP_KEY_ID, MAX_NTP_SUMMARIES, readNtpSummary } from '../ntp.js';
import {
  damagePhases,
  leapPhases,
  MAX_CERTIFICATE,
  MAX_CLIENT_STATEMENT,
  MAX_LAB_ITEM,
  MAX_LAB_ITEMS,
  MAX_NOTICES_SENT,
  noticeOutcomes,
  textLimits,
  type ReportedClockReading,
  type NoticeSent,
  type DerivedReportSummary,
  type NodeCommand,
  type NodeCommandKind,
} from './node-commands.js';
import { readDevice, readInstant, readLength, readMonth, readOffset } from './values.js';
import { readAnchorAttempt } from '../anchors.js';

const REASON = /^[A-Z][A-Z0-9_]{0,63}$/;

/** @param version of the state machine in force @throws CborError */
export const readNodeCommand = (kind: NodeCommandKind, reader: CborReader, version: number): NodeCommand =>
  readers[kind](reader, version);

const readers: {
  readonly [Kind in NodeCommandKind]: (
    reader: CborReader,
    version: number,
  ) => Extract<NodeCommand, { kind: Kind }>;
} = {
  tokenFailure: (reader, version) => ({ kind: 'tokenFailure', facts: readFacts(reader, version) }),
  measure: (reader, version) => ({ kind: 'measure', facts: readFacts(reader, version) }),
  confirm: (reader) => ({
    kind: 'confirm',
    ...readAuditName(reader),
    run: reader.bytes('run', { length: 16 }),
    epoch: reader.uint('epoch'),
    samples: reader.uint('samples'),
    peerRounds: reader.uint('peerRounds'),
  }),
  issue: (reader) => ({
    kind: 'issue',
    ...readAuditName(reader),
    der: reader.bytes('der', { min: 1, max: MAX_CERTIFICATE }),
  }),
  void: (reader) => ({ kind: 'void', ...readAuditName(reader), reason: readReason(reader) }),
  sessionOpen: (reader) => ({
    kind: 'sessionOpen',
    ...readSessionName(reader),
    software: readText(reader, 'software'),
    address: readAddress(reader),
  }),
  sessionClose: (reader) => ({
    kind: 'sessionClose',
    ...readSessionName(reader),
    reason: readReason(reader),
  }),
  stopAcknowledged: (reader) => ({
    kind: 'stopAcknowledged',
    device: readDevice(reader),
    order: reader.uint('order'),
    statement: reader.bytes('statement', { max: MAX_CLIENT_STATEMENT }),
    signature: reader.bytes('signature', { max: 1024 }),
  }),
  deviceReport: (reader) => ({
    kind: 'deviceReport',
    device: readDevice(reader),
    statement: reader.bytes('statement', { max: MAX_CLIENT_STATEMENT }),
    signature: reader.bytes('signature', { max: 1024 }),
    salt: reader.bytes('salt', { max: 16 }),
    body: reader.bytes('body', { max: 65_536 }),
  }),
  clockTransition: (reader) => ({
    kind: 'clockTransition',
    from: reader.oneOf('from', clockStates),
    to: reader.oneOf('to', clockStates),
    ...readWhy(reader),
    clock: reader.map('clock', readClockReading),
  }),
  clockComparison: (reader, version) => ({
    kind: 'clockComparison',
    source: readText(reader, 'source'),
    address: readText(reader, 'address'),
    role: reader.oneOf('role', rolesAt(version)),
    authenticated: reader.bool('authenticated'),
    offset: readLength(reader, 'offset'),
    uncertainty: readLength(reader, 'uncertainty'),
    delay: readLength(reader, 'delay'),
    state: reader.oneOf('state', clockStates),
    sample: reader.uint('sample'),
    halfWidth: reader.has('halfWidth') ? readLength(reader, 'halfWidth') : undefined,
  }),
  clockHoldover: (reader) => ({
    kind: 'clockHoldover',
    lastSample: readInstant(reader, 'lastSample'),
    at: readInstant(reader, 'at'),
    servesUntil: readInstant(reader, 'servesUntil'),
    halfWidth: readLength(reader, 'halfWidth'),
    standardPpb: reader.optionalUint('standardPpb'),
  }),
  clockOutage: (reader) => ({
    kind: 'clockOutage',
    lastSample: readInstant(reader, 'lastSample'),
    source: readText(reader, 'source'),
    address: readText(reader, 'address'),
    ended: readInstant(reader, 'ended'),
    comparison: reader.optionalMap('comparison', (comparison) => ({
      offset: readLength(comparison, 'offset'),
      uncertainty: readLength(comparison, 'uncertainty'),
      bound: readLength(comparison, 'bound'),
    })),
    contradicted: reader.bool('contradicted'),
  }),
  clockAnomaly: (reader) => ({
    kind: 'clockAnomaly',
    code: readText(reader, 'code'),
    source: readText(reader, 'source'),
    detail: readText(reader, 'detail'),
  }),
  leapCheck: (reader) => ({
    kind: 'leapCheck',
    phase: reader.oneOf('phase', leapPhases),
    midnight: readInstant(reader, 'midnight'),
    change: readLeapChange(reader),
    list: reader.text('list', { max: 16 }),
    indicator: reader.text('indicator', { max: 16 }),
    operator: reader.text('operator', { max: 16 }),
    table: reader.text('table', { max: 64 }),
    daysLeft: reader.int('daysLeft'),
    clock: reader.map('clock', readClockReading),
  }),
  accessDenied: (reader) => ({
    kind: 'accessDenied',
    identity: readText(reader, 'identity'),
    reason: readReason(reader),
    count: readCount(reader),
    address: readAddress(reader),
  }),
  logRead: (reader) => ({
    kind: 'logRead',
    identity: readText(reader, 'identity'),
    count: readCount(reader),
    address: readAddress(reader),
  }),
  nodeStarted: (reader) => ({
    kind: 'nodeStarted',
    run: reader.bytes('run', { length: 16 }),
    version: readText(reader, 'version'),
    supports: reader.uint('supports', 1_000_000),
    ended: reader.optionalText('ended', { max: textLimits.detail }),
  }),
  nodeStopping: (reader) => ({ kind: 'nodeStopping', run: reader.bytes('run', { length: 16 }) }),
  nodeReport: (reader, version) => ({ kind: 'nodeReport', report: readNodeReport(reader, version) }),
  backupMade: (reader, version) => ({ kind: 'backupMade', ...readBackupMade(reader, version) }),
  ntpKeyIssued: (reader) => ({
    kind: 'ntpKeyIssued',
    device: readDevice(reader),
    keyId: reader.uint('keyId', MAX_NTP_KEY_ID),
    identity: readText(reader, 'identity'),
    fresh: reader.bool('fresh'),
  }),
  tlsCertificate: (reader) => ({
    kind: 'tlsCertificate',
    certificate: reader.bytes('certificate', { min: 1, max: MAX_TLS_CERTIFICATE }),
    presented: reader.bool('presented'),
  }),
  ntpServed: (reader) => ({
    kind: 'ntpServed',
    summaries: reader.maps('summaries', readNtpSummary, MAX_NTP_SUMMARIES),
  }),
  anchor: (reader) => ({ kind: 'anchor', ...readAnchorAttempt(reader) }),
  keyDestroyed: (reader) => ({ kind: 'keyDestroyed', key: reader.bytes('key', { length: 32 }) }),
  storageDamage: (reader) => ({
    kind: 'storageDamage',
    phase: reader.oneOf('phase', damagePhases),
    detail: readText(reader, 'detail'),
  }),
  findingDismissed: (reader) => ({
    kind: 'findingDismissed',
    code: readText(reader, 'code'),
    identity: readText(reader, 'identity'),
    detail: readText(reader, 'detail'),
  }),
  diverged: (reader) => ({ kind: 'diverged', detail: readText(reader, 'detail') }),
  forkEvidence: (reader) => ({
    kind: 'forkEvidence',
    detail: readText(reader, 'detail'),
    evidence: reader.bytes('evidence', { max: 32_768 }),
  }),
  noticesSent: (reader) => ({
    kind: 'noticesSent',
    results: reader.maps('results', readNoticeSent, MAX_NOTICES_SENT),
  }),
  noticeAcknowledged: (reader) => ({
    kind: 'noticeAcknowledged',
    device: readDevice(reader),
    notice: reader.uint('notice'),
    statement: reader.bytes('statement', { max: MAX_CLIENT_STATEMENT }),
    signature: reader.bytes('signature', { max: 1024 }),
  }),
  report: (reader) => ({
    kind: 'report',
    ...readReportName(reader),
    says: reader.bytes('says', { length: 32 }),
    size: reader.uint('size'),
    document: reader.bytes('document', { length: 32 }),
  }),
  reportDerived: (reader) => ({ kind: 'reportDerived', ...readReportName(reader) }),
  membershipAttested: (reader) => ({
    kind: 'membershipAttested',
    version: reader.uint('version'),
    note: reader.bytes('note', { max: MAX_NOTE_BYTES }),
  }),
  recovery: (reader, version) => ({
    kind: 'recovery',
    file: reader.bytes('file', { max: MAX_RECOVERY_BYTES }),
    ...(!hasFeature(version, 'recoveryHolds') || !reader.has('at') ? {} : { at: readInstant(reader, 'at') }),
  }),
  checkpoint: () => ({ kind: 'checkpoint' }),
  doubtRoot: () => ({ kind: 'doubtRoot' }),
  enterUnits: (reader) => ({
    kind: 'enterUnits',
    device: reader.text('device', { min: 1, max: 64 }),
    salt: reader.bytes('salt', { length: 16 }),
    body: reader.bytes('body', { max: MAX_UNITS_BYTES }),
  }),
  coverage: (reader) => ({ kind: 'coverage', statements: readStatements(reader) }),
  stateDigest: () => ({ kind: 'stateDigest' }),
  labAppend: (reader) => ({ kind: 'labAppend', items: reader.array('items', readLabItem, MAX_LAB_ITEMS) }),
};

function readClockReading(reader: CborReader): ReportedClockReading {
  return {
    earliest: readInstant(reader, 'earliest'),
    best: readInstant(reader, 'best'),
    latest: readInstant(reader, 'latest'),
    epoch: reader.uint('epoch'),
    samples: reader.uint('samples'),
    rhoPpb: reader.uint('rhoPpb'),
    taiMinusUtc: readOffset(reader),
    leap: reader.oneOf('leap', leapStates),
    unmonitored: reader.bool('unmonitored'),
    peers: reader.oneOf('peers', peerVerdicts),
  };
}

const readReportName = (
  reader: CborReader,
): Pick<DerivedReportSummary, 'subscriber' | 'month' | 'number' | 'hash'> => ({
  subscriber: reader.text('subscriber', { min: 1, max: 64 }),
  month: readMonth(reader, 'month'),
  number: reader.uint('number'),
  hash: reader.bytes('hash', { length: 32 }),
});

const readAuditName = (reader: CborReader): { readonly device: string; readonly sequence: number } => ({
  device: readDevice(reader),
  sequence: reader.uint('sequence'),
});

const readSessionName = (reader: CborReader): { readonly device: string; readonly session: Uint8Array } => ({
  device: readDevice(reader),
  session: reader.bytes('session', { length: 16 }),
});

const readText = (reader: CborReader, key: keyof typeof textLimits): string =>
  reader.text(key, { max: textLimits[key] });

const readWhy = (reader: CborReader): { reason: string | undefined; detail: string | undefined } => ({
  reason: reader.optionalText('reason', { max: 64 }),
  detail: reader.optionalText('detail', { max: textLimits.detail }),
});

const readAddress = (reader: CborReader): string | undefined =>
  reader.optionalText('address', { max: textLimits.address });

function readLeapChange(reader: CborReader): number {
  const change = reader.int('change');
  if (change < -1 || change > 1)
    throw new CborError('outOfRange', 'change', 'one second at most is expected');
  return change;
}

function readReason(reader: CborReader): string {
  const reason = reader.text('reason', { max: 64 });
  if (!REASON.test(reason)) throw new CborError('outOfRange', 'reason', 'a reason in capitals is expected');
  return reason;
}

function readCount(reader: CborReader): number {
  const count = reader.uint('count', 0xffff_ffff);
  if (count === 0) throw new CborError('outOfRange', 'count', 'it must count at least one denial');
  return count;
}

export const readNoticeSent = (reader: CborReader): NoticeSent => ({
  subscriber: reader.text('subscriber', { min: 1, max: 64 }),
  details: reader.bytes('details', { length: 32 }),
  contact: reader.uint('contact', 255),
  notice: reader.uint('notice'),
  outcome: reader.oneOf('outcome', noticeOutcomes),
  reply: reader.text('reply', { max: 32 }),
});

const readLabItem = (value: CborValue, path: string): Uint8Array =>
  asBytes(value, { min: 1, max: MAX_LAB_ITEM }, path);
