/**
 * Testimony: the bodies of the commands that a node proposes in its own name. Decoding is strict: a body is exactly one
 * of these, within its limits, or the command is refused. The limits keep every later sum of instants and durations
 * within 64 bits, and every record within one leaf.
 */

import {
  clockStates,
  leapStates,
  peerVerdicts,
  referenceAnomalies,
  type ClockState,
  type DurNs,
  type LeapState,
  type PeerVerdict,
  type TaiNs,
} from '../time/types.js';
import { formatMonth, parseMonth, type Month } from '../time/month.js';
import { CborError, type CborInput, type CborObject, type CborValue } from '../base/cbor.js';
import { asBytes, type CborReader } from '../base/cbor-reader.js';
import { MAX_NOTE_BYTES } from '../verify/note.js';
import { MAX_RECOVERY_BYTES } from '../verify/recovery.js';
import { readBackupMade, type BackupMade } from './backups.js';
import type { AuditSample, MeasurementFacts } from './model.js';
import { nodeReportBody, readNodeReport, type NodeReport } from './node-report.js';
import { asInstant, isInstant, MAX_LENGTH, readInstant, readLength } from './testimony-values.js';

export { readInstant, type BackupMade };

/** A reading of the node's own clock: the true time lies in [earliest, latest]. */
export interface ClockWitness {
  readonly earliest: TaiNs;
  readonly best: TaiNs;
  readonly latest: TaiNs;
  readonly epoch: number;
  readonly samples: number;
  readonly rhoPpb: number;
  readonly taiMinusUtc: number;
  readonly leap: LeapState;
  readonly unmonitored: boolean;
  readonly peers: PeerVerdict;
}

export type Testimony =
  | { readonly kind: 'measure'; readonly facts: MeasurementFacts }
  /** A later sample of the reference, or later rounds among the nodes, agreed with the clock in the same run and epoch. */
  | {
      readonly kind: 'confirm';
      readonly device: string;
      readonly sequence: number;
      readonly run: Uint8Array;
      readonly epoch: number;
      readonly samples: number;
      readonly peerRounds: number;
    }
  | { readonly kind: 'issue'; readonly device: string; readonly sequence: number; readonly der: Uint8Array }
  | { readonly kind: 'void'; readonly device: string; readonly sequence: number; readonly reason: string }
  | {
      readonly kind: 'sessionOpen';
      readonly device: string;
      readonly session: Uint8Array;
      readonly software: string;
      /** Remote address and port. */
      readonly address?: string | undefined;
    }
  | {
      readonly kind: 'sessionClose';
      readonly device: string;
      readonly session: Uint8Array;
      readonly reason: string;
    }
  /** The client's signed acknowledgement of the stop order at leaf `order`. */
  | {
      readonly kind: 'stopAcknowledged';
      readonly device: string;
      readonly order: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  | {
      readonly kind: 'clockTransition';
      readonly from: ClockState;
      readonly to: ClockState;
      /** Why, and the proof; only if the clock itself reported the change. */
      readonly reason?: string | undefined;
      readonly detail?: string | undefined;
      readonly clock: ClockWitness;
    }
  /** A measurement of TAA − source, which lies within offset ± uncertainty. */
  | {
      readonly kind: 'clockComparison';
      readonly source: string;
      readonly address: string;
      readonly role: 'reference' | 'monitor';
      readonly authenticated: boolean;
      readonly offset: DurNs;
      readonly uncertainty: DurNs;
      readonly delay: DurNs;
      readonly state: ClockState;
      readonly sample: number;
      /**
       * How far the served time could be from the true time. The limits of the policy apply to this. Only
       * while the clock knew the time.
       */
      readonly halfWidth?: DurNs | undefined;
    }
  | {
      readonly kind: 'clockAnomaly';
      readonly code: string;
      readonly source: string;
      readonly detail: string;
    }
  /** What a node's clock did about a possible leap second. */
  | {
      readonly kind: 'leapCheck';
      readonly phase: (typeof leapPhases)[number];
      /** The 00:00:00 UTC after it. */
      readonly midnight: TaiNs;
      /** +1 inserted, −1 left out, 0 neither or not decided. */
      readonly change: number;
      /** The three inputs of the decision (src/time/leap-votes.ts). */
      readonly list: string;
      readonly indicator: string;
      readonly operator: string;
      /** Check word of the list that the node uses. */
      readonly table: string;
      /** Days until that list ends; negative afterwards. */
      readonly daysLeft: number;
      /** The node's clock when it was noticed. */
      readonly clock: ClockWitness;
    }
  | {
      readonly kind: 'accessDenied';
      readonly identity: string;
      readonly reason: string;
      /** How many such denials this one stands for; at least 1. */
      readonly count: number;
      readonly address?: string | undefined;
    }
  /** A person read what the log holds of others. */
  | {
      readonly kind: 'logRead';
      readonly identity: string;
      /** How many calls this one stands for; at least 1. */
      readonly count: number;
      readonly address?: string | undefined;
    }
  | {
      readonly kind: 'nodeStarted';
      readonly run: Uint8Array;
      readonly version: string;
      /** Highest stateMachineVersion that the program can apply. */
      readonly supports: number;
      /** How the previous process ended. Absent if that is not known. */
      readonly ended?: string | undefined;
    }
  | { readonly kind: 'nodeStopping'; readonly run: Uint8Array }
  /** Once a day: what is installed and configured at this node. */
  | { readonly kind: 'nodeReport'; readonly report: NodeReport }
  | ({ readonly kind: 'backupMade' } & BackupMade)
  /** The node has no copy any more of the key with this SHA-256, which was replaced or compromised. */
  | { readonly kind: 'keyDestroyed'; readonly key: Uint8Array }
  /** The node's own tree differs from the published one. */
  | { readonly kind: 'diverged'; readonly detail: string }
  /** A peer has signed another tree than this node; `evidence` is the checkpoint with its signature. */
  | { readonly kind: 'forkEvidence'; readonly detail: string; readonly evidence: Uint8Array }
  /** Messages to subscribers that arrived, or never will. */
  | { readonly kind: 'noticesSent'; readonly results: readonly NoticeSent[] }
  /** The client's signed acknowledgement of the notice at leaf `notice`. */
  | {
      readonly kind: 'noticeAcknowledged';
      readonly device: string;
      readonly notice: number;
      readonly statement: Uint8Array;
      readonly signature: Uint8Array;
    }
  /** The report of a subscriber on one month, derived from the log (src/report). */
  | ({ readonly kind: 'report' } & ReportFound)
  /** Which bytes another node derived for it. */
  | ({ readonly kind: 'reportDerived' } & Pick<ReportFound, 'subscriber' | 'month' | 'number' | 'hash'>)
  /** A published checkpoint that names membership `version`. */
  | { readonly kind: 'membershipAttested'; readonly version: number; readonly note: Uint8Array }
  /** The file of `taad recover`, see src/verify/recovery.ts. */
  | { readonly kind: 'recovery'; readonly file: Uint8Array }
  /** Makes a checkpoint boundary at the present end of the tree; makes no record. */
  | { readonly kind: 'checkpoint' }
  /** Records the digest of the state as it was before this entry. */
  | { readonly kind: 'stateDigest' }
  /** Laboratories only: each item becomes a record of its own. */
  | { readonly kind: 'labAppend'; readonly items: readonly Uint8Array[] };

/** What became of one notice on one way. */
export interface NoticeSent {
  readonly subscriber: string;
  /** Hash of the details that named the contact, and its place there, from 0. */
  readonly details: Uint8Array;
  readonly contact: number;
  /** Leaf of the notice. */
  readonly notice: number;
  readonly outcome: (typeof noticeOutcomes)[number];
  /** What the server of the subscriber answered, without its text: that repeats addresses. */
  readonly reply: string;
}

/** `deferred`: it has not arrived so far, and is still owed. */
export const noticeOutcomes = ['delivered', 'refused', 'deferred'] as const;

export interface ReportFound {
  readonly subscriber: string;
  readonly month: Month;
  /** 1, and one more for each correction. */
  readonly number: number;
  /** SHA-256 of the file. */
  readonly hash: Uint8Array;
  /** Hash of what it says, whatever its number. */
  readonly says: Uint8Array;
  /** Leaves of the log that it was derived from. */
  readonly size: number;
  /** By which the file is kept (`DocumentStore`). */
  readonly document: Uint8Array;
}

export type TestimonyKind = Testimony['kind'];

export const testimonyKinds = [
  'measure',
  'confirm',
  'issue',
  'void',
  'sessionOpen',
  'sessionClose',
  'stopAcknowledged',
  'clockTransition',
  'clockComparison',
  'clockAnomaly',
  'leapCheck',
  'accessDenied',
  'logRead',
  'nodeStarted',
  'nodeStopping',
  'nodeReport',
  'backupMade',
  'keyDestroyed',
  'diverged',
  'forkEvidence',
  'noticesSent',
  'noticeAcknowledged',
  'report',
  'reportDerived',
  'membershipAttested',
  'recovery',
  'checkpoint',
  'stateDigest',
  'labAppend',
] as const satisfies readonly TestimonyKind[];

/** Those that version 5 of the state machine does not know. */
export const testimonySince6: readonly TestimonyKind[] = [
  'logRead',
  'nodeReport',
  'backupMade',
  'keyDestroyed',
  'noticesSent',
  'noticeAcknowledged',
  'report',
  'reportDerived',
];

export const leapPhases = ['dailyCheck', 'preset', 'executed', 'doubtful'] as const;

export const MAX_SAMPLES = 64;
export const MAX_CERTIFICATE = 16_384;
export const MAX_CLIENT_STATEMENT = 16_384;
/** So many fit into one record. */
export const MAX_NOTICES_SENT = 100;
/** A record with an item of this size still fits into one leaf (65,535 bytes). */
export const MAX_LAB_ITEM = 65_000;
export const MAX_LAB_ITEMS = 4_096;
/** Free texts, with the length in UTF-16 code units to which they are truncated when they are written. */
const textLimits = {
  software: 64,
  version: 64,
  code: 64,
  source: 128,
  address: 128,
  identity: 400,
  detail: 1000,
} as const;
const REASON = /^[A-Z][A-Z0-9_]{0,63}$/;

/** @throws CborError */
export function readTestimony(kind: TestimonyKind, reader: CborReader): Testimony {
  switch (kind) {
    case 'measure':
      return { kind, facts: readFacts(reader) };
    case 'confirm':
      return {
        kind,
        ...readAuditName(reader),
        run: reader.bytes('run', { length: 16 }),
        epoch: reader.uint('epoch'),
        samples: reader.uint('samples'),
        peerRounds: reader.uint('peerRounds'),
      };
    case 'issue':
      return { kind, ...readAuditName(reader), der: reader.bytes('der', { min: 1, max: MAX_CERTIFICATE }) };
    case 'void':
      return { kind, ...readAuditName(reader), reason: readReason(reader) };
    case 'sessionOpen':
      return {
        kind,
        ...readSessionName(reader),
        software: readText(reader, 'software'),
        address: readAddress(reader),
      };
    case 'sessionClose':
      return { kind, ...readSessionName(reader), reason: readReason(reader) };
    case 'stopAcknowledged':
      return {
        kind,
        device: readDevice(reader),
        order: reader.uint('order'),
        statement: reader.bytes('statement', { max: MAX_CLIENT_STATEMENT }),
        signature: reader.bytes('signature', { max: 1024 }),
      };
    case 'nodeStarted':
      return {
        kind,
        run: reader.bytes('run', { length: 16 }),
        version: readText(reader, 'version'),
        supports: reader.uint('supports', 1_000_000),
        ended: reader.optionalText('ended', { max: textLimits.detail }),
      };
    case 'nodeStopping':
      return { kind, run: reader.bytes('run', { length: 16 }) };
    case 'nodeReport':
      return { kind, report: readNodeReport(reader) };
    case 'backupMade':
      return { kind, ...readBackupMade(reader) };
    case 'keyDestroyed':
      return { kind, key: reader.bytes('key', { length: 32 }) };
    case 'accessDenied':
      return {
        kind,
        identity: readText(reader, 'identity'),
        reason: readReason(reader),
        count: readCount(reader),
        address: readAddress(reader),
      };
    case 'report':
      return {
        kind,
        ...readReportName(reader),
        says: reader.bytes('says', { length: 32 }),
        size: reader.uint('size'),
        document: reader.bytes('document', { length: 32 }),
      };
    case 'reportDerived':
      return { kind, ...readReportName(reader) };
    case 'logRead':
      return {
        kind,
        identity: readText(reader, 'identity'),
        count: readCount(reader),
        address: readAddress(reader),
      };
    case 'labAppend':
      return { kind, items: reader.array('items', readLabItem, MAX_LAB_ITEMS) };
    case 'checkpoint':
    case 'stateDigest':
      return { kind };
    default:
      return readWatch(kind, reader);
  }
}

type WatchKind =
  | 'noticesSent'
  | 'noticeAcknowledged'
  | 'clockTransition'
  | 'clockComparison'
  | 'clockAnomaly'
  | 'leapCheck'
  | 'diverged'
  | 'forkEvidence'
  | 'membershipAttested'
  | 'recovery';

function readWatch(kind: WatchKind, reader: CborReader): Testimony {
  switch (kind) {
    case 'clockTransition':
      return {
        kind,
        from: reader.oneOf('from', clockStates),
        to: reader.oneOf('to', clockStates),
        ...readWhy(reader),
        clock: reader.map('clock', readClockWitness),
      };
    case 'clockComparison':
      return {
        kind,
        source: readText(reader, 'source'),
        address: readText(reader, 'address'),
        role: reader.oneOf('role', ['reference', 'monitor']),
        authenticated: reader.bool('authenticated'),
        offset: readLength(reader, 'offset'),
        uncertainty: readLength(reader, 'uncertainty'),
        delay: readLength(reader, 'delay'),
        state: reader.oneOf('state', clockStates),
        sample: reader.uint('sample'),
        halfWidth: reader.has('halfWidth') ? readLength(reader, 'halfWidth') : undefined,
      };
    case 'clockAnomaly':
      return {
        kind,
        code: readText(reader, 'code'),
        source: readText(reader, 'source'),
        detail: readText(reader, 'detail'),
      };
    case 'leapCheck':
      return {
        kind,
        phase: reader.oneOf('phase', leapPhases),
        midnight: readInstant(reader, 'midnight'),
        change: readLeapChange(reader),
        list: reader.text('list', { max: 16 }),
        indicator: reader.text('indicator', { max: 16 }),
        operator: reader.text('operator', { max: 16 }),
        table: reader.text('table', { max: 64 }),
        daysLeft: reader.int('daysLeft'),
        clock: reader.map('clock', readClockWitness),
      };
    case 'noticesSent':
      return { kind, results: reader.maps('results', readNoticeSent, MAX_NOTICES_SENT) };
    case 'noticeAcknowledged':
      return {
        kind,
        device: readDevice(reader),
        notice: reader.uint('notice'),
        statement: reader.bytes('statement', { max: MAX_CLIENT_STATEMENT }),
        signature: reader.bytes('signature', { max: 1024 }),
      };
    case 'diverged':
      return { kind, detail: readText(reader, 'detail') };
    case 'forkEvidence':
      return {
        kind,
        detail: readText(reader, 'detail'),
        evidence: reader.bytes('evidence', { max: 32_768 }),
      };
    case 'membershipAttested':
      return { kind, version: reader.uint('version'), note: reader.bytes('note', { max: MAX_NOTE_BYTES }) };
    case 'recovery':
      return { kind, file: reader.bytes('file', { max: MAX_RECOVERY_BYTES }) };
  }
}

/**
 * The body to be encoded: the testimony without its kind. Free texts come from outside. They are truncated and made
 * well-formed here, so that an observation is not lost because its text would be refused.
 */
export function testimonyBody(testimony: Testimony): CborObject {
  switch (testimony.kind) {
    case 'measure':
      return factsBody(testimony.facts);
    case 'clockTransition':
      return clipTexts({ ...testimony, kind: undefined, clock: { ...testimony.clock } });
    case 'leapCheck':
      return { ...testimony, kind: undefined, clock: { ...testimony.clock } };
    case 'nodeReport':
      return nodeReportBody(testimony.report);
    case 'noticesSent':
      return { results: testimony.results.map((result) => ({ ...result })) };
    case 'report':
    case 'reportDerived':
      return { ...testimony, kind: undefined, month: formatMonth(testimony.month) };
    default:
      return clipTexts({ ...testimony, kind: undefined });
  }
}

function clipTexts(body: CborObject): CborObject {
  const clipped: Record<string, CborInput | undefined> = { ...body };
  for (const [key, max] of Object.entries(textLimits)) {
    const text = clipped[key];
    if (typeof text === 'string') clipped[key] = text.slice(0, max).replace(/\p{Surrogate}/gu, '\ufffd');
  }
  return clipped;
}

/** The encoding of the facts in commands, records and snapshots. */
export function factsBody(facts: MeasurementFacts): CborObject {
  return { ...facts, samples: facts.samples.map(({ t1, t2, t3, t4 }) => [t1, t2, t3, t4]) };
}

/** @throws CborError */
export function readFacts(reader: CborReader): MeasurementFacts {
  return {
    device: readDevice(reader),
    session: reader.bytes('session', { length: 16 }),
    request: reader.uint('request'),
    samples: reader.array('samples', readSample, MAX_SAMPLES),
    timescale: reader.oneOf('timescale', ['tai', 'utc']),
    taaLow: readLength(reader, 'taaLow'),
    taaHigh: readLength(reader, 'taaHigh'),
    clockState: reader.oneOf('clockState', clockStates),
    clockEpoch: reader.uint('clockEpoch'),
    clockSamples: reader.uint('clockSamples'),
    rhoPpb: reader.uint('rhoPpb'),
    taiMinusUtc: readOffset(reader),
    leap: reader.oneOf('leap', leapStates),
    unmonitored: reader.bool('unmonitored'),
    anomaly: reader.optionalOneOf('anomaly', referenceAnomalies),
    peers: reader.oneOf('peers', peerVerdicts),
    peerRounds: reader.uint('peerRounds'),
    run: reader.bytes('run', { length: 16 }),
    seed: reader.optionalBytes('seed', { length: 16 }),
    clientStatement: reader.bytes('clientStatement', { max: MAX_CLIENT_STATEMENT }),
    clientSignature: reader.bytes('clientSignature', { max: 1024 }),
  };
}

function readSample(value: CborValue, path: string): AuditSample {
  if (!Array.isArray(value) || value.length !== 4) {
    throw new CborError('wrongType', path, 'four instants are expected');
  }
  const [t1, t2, t3, t4] = (value as readonly CborValue[]).map((item) => asInstant(item, path));
  const sample = { t1, t2, t3, t4 } as AuditSample;
  if (!isJudgeable(sample)) {
    throw new CborError('outOfRange', path, 'four instants are expected whose differences fit into 64 bits');
  }
  return sample;
}

/** A duration of at most `MAX_LENGTH` is added to such a span, and the sum must still fit into 64 bits. */
const MAX_SPAN = (1n << 63n) - MAX_LENGTH;

/**
 * Whether the difference of the clocks and the round trip of an exchange fit into 64 bits. Otherwise the verdict could
 * be written into an image of the state that no node could read any more.
 */
export const isJudgeable = ({ t1, t2, t3, t4 }: AuditSample): boolean =>
  [t1, t2, t3, t4].every(isInstant) &&
  [t2 - t1, t3 - t4, t2 - t1 - (t3 - t4)].every((span) => -MAX_SPAN < span && span < MAX_SPAN);

function readClockWitness(reader: CborReader): ClockWitness {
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
): Pick<ReportFound, 'subscriber' | 'month' | 'number' | 'hash'> => ({
  subscriber: reader.text('subscriber', { min: 1, max: 64 }),
  month: readMonth(reader, 'month'),
  number: reader.uint('number'),
  hash: reader.bytes('hash', { length: 32 }),
});

/** @throws CborError */
export function readMonth(reader: CborReader, key: string): Month {
  const month = parseMonth(reader.text(key, { max: 7 }));
  if (month === null) throw new CborError('outOfRange', key, 'a month like 2026-11 is expected');
  return month;
}

const readAuditName = (reader: CborReader): { readonly device: string; readonly sequence: number } => ({
  device: readDevice(reader),
  sequence: reader.uint('sequence'),
});

const readSessionName = (reader: CborReader): { readonly device: string; readonly session: Uint8Array } => ({
  device: readDevice(reader),
  session: reader.bytes('session', { length: 16 }),
});

export const readDevice = (reader: CborReader): string => reader.text('device', { min: 1, max: 64 });

const readText = (reader: CborReader, key: keyof typeof textLimits): string =>
  reader.text(key, { max: textLimits[key] });

const readWhy = (reader: CborReader): { reason: string | undefined; detail: string | undefined } => ({
  reason: reader.optionalText('reason', { max: 64 }),
  detail: reader.optionalText('detail', { max: textLimits.detail }),
});

const readAddress = (reader: CborReader): string | undefined =>
  reader.optionalText('address', { max: textLimits.address });

function readOffset(reader: CborReader): number {
  const value = reader.int('taiMinusUtc');
  if (value < -1000 || value > 1000) throw new CborError('outOfRange', 'taiMinusUtc', 'seconds are expected');
  return value;
}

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
  if (count === 0) throw new CborError('outOfRange', 'count', 'it stands for one denial at least');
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
