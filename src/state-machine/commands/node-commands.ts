/**
 * The commands that a node proposes in its own name, each declared once. A body must be exactly one of the kinds, within its limits, or the
 * command is refused. The limits keep every later sum of instants and durations within 64 bits, and every record within one leaf.
 */

import type { CborInput, CborObject } from '#base/cbor.js';
import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { formatMonth, type Month } from '#base/time/month.js';
import type { TaiNs } from '#base/time/types.js';
import { readStatements } from '#evidence/coverage/tree.js';
import { hasFeature } from '#evidence/features.js';
import { MAX_NOTE_BYTES } from '#evidence/log/note.js';
import { MAX_RECOVERY_BYTES } from '#evidence/members/recovery.js';
import { MAX_UNITS_BYTES } from '#evidence/moment/units.js';
import { readAnchorAttempt } from '../anchors.js';
import { factsBody, readFacts } from '../audits/measurement-facts.js';
import { MAX_TLS_CERTIFICATE } from '../expiry/commands.js';
import { readBackupMade, type BackupMade } from '../members/backups.js';
import { nodeReportBody, readNodeReport } from '../members/node-report.js';
import { MAX_NTP_SUMMARIES, readNtpSummary } from '../ntp.js';
import { delayFields, DEVICE_SIGNATURE, DEVICE_STATEMENT, textLimits } from '../records/declaration.js';
import { parseFields, type FieldTable, type Written } from '../records/fields.js';
import { recordTypes, type RecordType } from '../records/index.js';
import { MAX_NOTICES_SENT, readNoticeSent } from '../subscribers/delivery-results.js';
import { readDevice, readInstant, readMonth } from './values.js';

export type { BackupMade };

/** A record with an item of this size still fits into one leaf (65,535 bytes). */
export const MAX_LAB_ITEM = 65_000;
export const MAX_LAB_ITEMS = 4_096;

interface CommandFormat<Body> {
  /** The first state machine version that knows the command. */
  readonly since: number;
  /** @throws CborError */
  readonly read: (reader: CborReader, version: number) => Body;
  /** Only for a body that is not encoded as it is. */
  write?(body: Body): CborObject;
  /** The record that the command states, and which of the record's fields. */
  readonly states?: { readonly record: RecordType; readonly fields: FieldTable };
}

type FieldsOf<T extends RecordType> = (typeof recordTypes)[T]['fields'];
type Stated<T extends RecordType, Added extends PropertyKey> = {
  [K in keyof FieldsOf<T> as Exclude<K, Added | keyof typeof delayFields>]: FieldsOf<T>[K];
} extends infer Fields extends FieldTable
  ? Written<Fields>
  : never;

/** A command that states the fields of its record, except those that apply adds. */
function stating<T extends RecordType, Added extends keyof FieldsOf<T> & string = never>(
  record: T,
  ...added: Added[]
): CommandFormat<Stated<T, Added>> {
  const { since, fields: all } = recordTypes[record];
  const isStated = ([name]: [string, unknown]): boolean =>
    !(name in delayFields) && !added.some((one) => one === name);
  const fields: FieldTable = Object.fromEntries(Object.entries<FieldTable[string]>(all).filter(isStated));
  return {
    since,
    states: { record, fields },
    read: (reader, version) => parseFields(fields, reader, version) as Stated<T, Added>,
  };
}

/** A command whose body differs from its records. */
const command = <Body extends object>(
  since: number,
  read: CommandFormat<Body>['read'],
  write?: (body: Body) => CborObject,
): CommandFormat<Body> => ({ since, read, ...(write && { write }) });

const measurement = (since: number): CommandFormat<{ readonly facts: ReturnType<typeof readFacts> }> =>
  command(
    since,
    (reader, version) => ({ facts: readFacts(reader, version) }),
    ({ facts }) => factsBody(facts),
  );

const readReportName = (
  reader: CborReader,
): { subscriber: string; month: Month; number: number; hash: Uint8Array } => ({
  subscriber: reader.text('subscriber', { min: 1, max: 64 }),
  month: readMonth(reader, 'month'),
  number: reader.uint('number'),
  hash: reader.bytes('hash', { length: 32 }),
});
const withMonthAsText = (report: { readonly month: Month }): CborObject => ({
  ...report,
  month: formatMonth(report.month),
});

export const nodeCommands = {
  measure: measurement(5),
  /** An audit by token that found a wrong clock or signer. Unlike `measure`, it is recorded however late it comes. */
  tokenFailure: measurement(9),
  confirm: stating('confirmation', 'measurement', 'by'),
  issue: stating('certificate', 'measurement', 'number', 'lapse'),
  void: stating('voided', 'measurement', 'measuredBy', 'stage'),
  sessionOpen: stating('sessionOpened', 'resumed'),
  sessionClose: stating('sessionClosed'),
  stopAcknowledged: stating('stopAcknowledgement'),
  noticeAcknowledged: stating('noticeAcknowledgement', 'number'),
  clockTransition: stating('clockTransition'),
  clockComparison: stating('clockComparison', 'level'),
  clockHoldover: stating('clockHoldover'),
  clockOutage: stating('clockOutage'),
  clockAnomaly: stating('clockAnomaly'),
  leapCheck: stating('leapCheck', 'approved'),
  accessDenied: stating('accessDenied', 'summary', 'since'),
  logRead: stating('logRead', 'registered'),
  nodeStarted: stating('nodeStarted'),
  nodeStopping: stating('nodeStopping'),
  ntpKeyIssued: stating('ntpKeyIssued'),
  keyDestroyed: stating('keyDestroyed', 'why'),
  diverged: stating('diverged'),
  storageDamage: stating('storageDamage'),
  findingDismissed: stating('findingDismissed'),
  /** Once a day: what is installed and configured at this node. */
  nodeReport: command(
    6,
    (reader, version) => ({ report: readNodeReport(reader, version) }),
    ({ report }) => nodeReportBody(report),
  ),
  backupMade: command(6, readBackupMade),
  anchor: command(7, readAnchorAttempt),
  deviceReport: command(8, (reader) => ({
    device: readDevice(reader),
    statement: reader.bytes('statement', DEVICE_STATEMENT),
    signature: reader.bytes('signature', DEVICE_SIGNATURE),
    salt: reader.bytes('salt', { max: 16 }),
    body: reader.bytes('body', { max: 65_536 }),
  })),
  tlsCertificate: command(8, (reader) => ({
    certificate: reader.bytes('certificate', { min: 1, max: MAX_TLS_CERTIFICATE }),
    presented: reader.bool('presented'),
  })),
  ntpServed: command(
    7,
    (reader): { summaries: readonly ReturnType<typeof readNtpSummary>[] } => ({
      summaries: reader.maps('summaries', readNtpSummary, MAX_NTP_SUMMARIES),
    }),
    ({ summaries }) => ({
      summaries: summaries.map(({ device, first, last, responses, bound }) => ({
        device,
        first,
        last,
        responses,
        bound,
      })),
    }),
  ),
  /** A peer has signed another tree than this node; `evidence` is the checkpoint with its signature. */
  forkEvidence: command(5, (reader) => ({
    detail: reader.text('detail', { max: textLimits.detail }),
    evidence: reader.bytes('evidence', { max: 32_768 }),
  })),
  /** The delivery results of notices to subscribers. */
  noticesSent: command(6, (reader): { results: readonly ReturnType<typeof readNoticeSent>[] } => ({
    results: reader.maps('results', readNoticeSent, MAX_NOTICES_SENT),
  })),
  /** The report of a subscriber on one month, derived from the log (src/reporting/reports). Its `number` increases with each correction. */
  report: command(
    6,
    (reader) => ({
      ...readReportName(reader),
      /** The hash of the report's content; see `contentHash`. */
      says: reader.bytes('says', { length: 32 }),
      /** The number of leaves from which the report was derived. */
      size: reader.uint('size'),
      /** The hash under which `DocumentStore` keeps the file. */
      document: reader.bytes('document', { length: 32 }),
    }),
    withMonthAsText,
  ),
  /** The hash of the same report as another node derived it. */
  reportDerived: command(6, readReportName, withMonthAsText),
  /** A published checkpoint that names membership `version`. */
  membershipAttested: command(5, (reader) => ({
    version: reader.uint('version'),
    note: reader.bytes('note', { max: MAX_NOTE_BYTES }),
  })),
  /** The file of `taad recover`, see src/evidence/members/recovery.ts. From version 7 on, `at` says when it was carried out. */
  recovery: command(5, (reader, version): { file: Uint8Array; at?: TaiNs | undefined } => ({
    file: reader.bytes('file', { max: MAX_RECOVERY_BYTES }),
    ...(hasFeature(version, 'recoveryHolds') && reader.has('at') && { at: readInstant(reader, 'at') }),
  })),
  /** Makes a checkpoint boundary at the present end of the tree; makes no record. */
  checkpoint: command(5, () => ({})),
  /** Records the digest of the state as it was before this entry. */
  stateDigest: command(5, () => ({})),
  /** Records the root of the doubt lists with the present time. */
  doubtRoot: command(7, () => ({})),
  /** The detached body of units that were registered before version 8. */
  enterUnits: command(8, (reader) => ({
    device: readDevice(reader),
    salt: reader.bytes('salt', { length: 16 }),
    body: reader.bytes('body', { max: MAX_UNITS_BYTES }),
  })),
  /** The coverage statements of the day that is due, as this node derived them. */
  coverage: command(8, (reader): { statements: readonly Uint8Array[] } => ({
    statements: readStatements(reader),
  })),
  /** Laboratories only: each item becomes a record of its own. */
  labAppend: command(5, (reader): { items: readonly Uint8Array[] } => ({
    items: reader.array(
      'items',
      (item, path) => asBytes(item, { min: 1, max: MAX_LAB_ITEM }, path),
      MAX_LAB_ITEMS,
    ),
  })),
};

export type NodeCommandKind = keyof typeof nodeCommands;
export type CommandBody<K extends NodeCommandKind> = Readonly<ReturnType<(typeof nodeCommands)[K]['read']>>;
export type NodeCommand = { [K in NodeCommandKind]: { readonly kind: K } & CommandBody<K> }[NodeCommandKind];

export const nodeCommandKinds = Object.keys(nodeCommands) as readonly NodeCommandKind[];

export type ReportedClockReading = CommandBody<'clockTransition'>['clock'];
export type Holdover = CommandBody<'clockHoldover'>;
export type EndedOutage = CommandBody<'clockOutage'>;
export type StorageDamage = CommandBody<'storageDamage'>;
export type FindingDismissal = CommandBody<'findingDismissed'>;
export type DerivedReportSummary = CommandBody<'report'>;

/** @param version of the state machine in force @throws CborError */
export const readNodeCommand = (kind: NodeCommandKind, reader: CborReader, version: number): NodeCommand =>
  ({ kind, ...nodeCommands[kind].read(reader, version) }) as NodeCommand;

/**
 * The body to be encoded. Free texts come from outside. They are truncated and made well-formed here, so that an observation is not lost
 * because its text would be refused.
 */
export function nodeCommandBody({ kind, ...body }: NodeCommand): CborObject {
  const format: CommandFormat<object> = nodeCommands[kind];
  if (format.write !== undefined) return format.write(body);
  const clipped = body as Record<string, CborInput | undefined>;
  for (const [key, max] of Object.entries(textLimits)) {
    const text = clipped[key];
    if (typeof text === 'string') clipped[key] = text.slice(0, max).replace(/\p{Surrogate}/gu, '\ufffd');
  }
  return clipped;
}
