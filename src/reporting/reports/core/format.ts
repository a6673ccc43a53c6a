/**
 * The binary format of a subscriber's monthly report, which is derived from the log up to a given leaf. These bytes are the report; pages
 * and tables are rendered from them and cite their hash (docs/reference/formats.md). The bytes hold opaque ids instead of names, so a report
 * can be kept unchanged when a name is erased.
 *
 * The declarations below define the types, the decoder and the encoder.
 */

import { sha256 } from '#base/crypto.js';
import { encode, type CborInput, type CborLimits, type CborObject } from '#base/cbor.js';
import { decodeMap, readMap, type CborReader } from '#base/cbor-reader.js';
import { durNs, taiNs, type DurNs, type TaiNs } from '#base/time/types.js';
import { formatMonth, type Month } from '#base/time/month.js';
import { hasFeature } from '#evidence/features.js';
import { bytes, oneOf, text, uint } from '#evidence/order-fields.js';
import { readMonth } from '#state-machine/commands/values.js';

/**
 * Version 2 lists the subscriber's concerns, counts certificates in doubt separately, and counts the time of a stop as a gap. Reports made
 * under version 1 are still derived and read in that format. Version 3 adds the counts of tokens. Only a report that has such a count takes
 * it, so that no other changes its bytes or needs a newer reader. Version 4 adds the availability and the outages of the reference, and
 * likewise only a report with an outage or an unserved device takes it.
 */
export type ReportVersion = 1 | 2 | 3 | 4;

/**
 * The version by whose rules a report is derived. Every node must know these rules to confirm the report, so they follow the state machine.
 * Version 3 has no rules of its own, because an earlier log has no tokens to count.
 */
export function reportVersionFor(stateMachineVersion: number): ReportVersion {
  if (hasFeature(stateMachineVersion, 'availabilityReports')) return 4;
  return hasFeature(stateMachineVersion, 'concernNotices') ? 2 : 1;
}

/** Why a device was not served. Where several causes apply at one time, the first of this list is stated. */
export const unservedCauses = [
  /** The device was registered, and had not had its first audit. */
  'notStarted',
  'stop',
  /** The device was held after a recovery. */
  'hold',
  /** The service for the device was suspended or ended by an order. */
  'interruption',
  /** Every key of the device was suspended or reported as stolen. */
  'keySuspended',
  /** The log has no records of the period, and a recovery followed. */
  'recordsLost',
  /** The whole cluster recorded nothing. */
  'outage',
  'failed',
  /** The TAA gave an audit up, or its own clock or leap-second table allowed no verdict. */
  'notCertified',
  /** An audit by token got no usable token. */
  'noToken',
  'inconclusive',
  /** The log has no audit of the device, and does not show why. */
  'noAudit',
] as const;
export type UnservedCause = (typeof unservedCauses)[number];

const KIND = 'taa monthly report';

/** As large as a document can be (20 MB). */
const LIMITS: CborLimits = { maxBytes: 20_000_000, maxDepth: 8 };

/** A field codec like those of orders, except that it can depend on the format version. */
interface Field<T> {
  readonly read: (reader: CborReader, key: string, version: ReportVersion) => T;
  /** Undefined: this version does not have the field. */
  readonly write: (value: T, version: ReportVersion) => CborInput | undefined;
}

type Fields<V> = { readonly [K in keyof V]: Field<V[K]> };

const readMapping = <V extends object>(reader: CborReader, fields: Fields<V>, version: ReportVersion): V =>
  Object.fromEntries(
    (Object.keys(fields) as (keyof V & string)[]).map((key) => [key, fields[key].read(reader, key, version)]),
  ) as V;

const writeMapping = <V extends object>(value: V, fields: Fields<V>, version: ReportVersion): CborObject =>
  Object.fromEntries(
    (Object.keys(fields) as (keyof V & string)[]).map((key) => [key, fields[key].write(value[key], version)]),
  );

const part = <V extends object>(fields: Fields<V>): Field<V> => ({
  read: (reader, key, version) => reader.map(key, (inner) => readMapping(inner, fields, version)),
  write: (value, version) => writeMapping(value, fields, version),
});

const list = <V extends object>(fields: Fields<V>): Field<readonly V[]> => ({
  read: (reader, key, version) =>
    reader.array(key, (value, path) => readMap(value, path, (inner) => readMapping(inner, fields, version))),
  write: (values, version) => values.map((value) => writeMapping(value, fields, version)),
});

const orNull = <T>({ read, write }: Field<T>): Field<T | null> => ({
  read: (reader, key, version) => (reader.value(key) === null ? null : read(reader, key, version)),
  write: (value, version) => (value === null ? null : write(value, version)),
});

/** @param absent the value assumed for a report of an earlier version */
const sinceVersion = <T>(first: ReportVersion, { read, write }: Field<T>, absent: NoInfer<T>): Field<T> => ({
  read: (reader, key, version) => (version < first ? absent : read(reader, key, version)),
  write: (value, version) => (version < first ? undefined : write(value, version)),
});

const flag: Field<boolean> = { read: (reader, key) => reader.bool(key), write: (value) => value };
/** A flag that is written only if it is true. */
const marker: Field<boolean> = {
  read: (reader, key) => reader.has(key) && reader.bool(key),
  write: (value) => value || undefined,
};
const int: Field<number> = { read: (reader, key) => reader.int(key), write: (value): CborInput => value };
const integer: Field<bigint> = {
  read: (reader, key) => reader.int64(key),
  write: (value): CborInput => value,
};
const instant: Field<TaiNs> = { read: (reader, key) => taiNs(reader.int64(key)), write: (value) => value };
const length: Field<DurNs> = { read: (reader, key) => durNs(reader.int64(key)), write: (value) => value };
const count = uint();
const words = text({});
const digest = bytes({ length: 32 });

const monthField: Field<Month> = { read: readMonth, write: formatMonth };

type ValueOf<F> = F extends Fields<infer V> ? V : never;

/** Times and lengths are nanoseconds, times in TAI; differences are *audited − auditor*. */
const span = { from: instant, /** Exclusive. */ to: instant };

/** The audit standard that applies from `since` on. */
const standard = {
  since: instant,
  /** Every |TSA − UTC(NICT)| must be smaller. */
  limit: length,
  interval: length,
  maxDelay: length,
  certificateLife: length,
};

const results = {
  certified: count,
  /** A certificate was issued, and a doubt applies to it. Version 1 counts these as certified. */
  inDoubt: sinceVersion(2, count, 0),
  /** The clock was outside the limit. */
  failed: count,
  inconclusive: count,
  /** Given up before they were certified. */
  voided: count,
  /** Audits without an outcome in the part of the log that was read. */
  waiting: count,
};

/** The range and mean of a repeatedly measured difference; null if it was never measured. */
const extent = { lowest: length, mean: length, highest: length };

/** Audits in a row that ended without a certificate in the same way. */
const failure = {
  ...span,
  result: oneOf(['failed', 'inconclusive', 'voided']),
  reason: words,
  first: count,
  last: count,
  count,
  offset: orNull(part(extent)),
};

const day = { day: uint(31), ...results, offset: orNull(part(extent)) };

/** The time that a device took from one node by NTP, according to that node's daily summaries. */
const ntp = {
  node: words,
  days: count,
  responses: count,
  first: instant,
  last: instant,
  /** The largest error bound that a response stated. */
  bound: length,
};

const causedSpan = { ...span, cause: oneOf(unservedCauses) };

/** The times in which a registered device had no lease or, if it gets no lease, missed its audits. */
const availability = {
  /** All periods, by their cause. */
  totals: list({ cause: oneOf(unservedCauses), count, length }),
  /** The longest periods, in the order of time. */
  periods: list(causedSpan),
};

const device = {
  device: words,
  /** The device is audited by its time-stamp tokens, and nothing stops it when an audit fails. */
  withoutInterlock: sinceVersion(2, marker, false),
  registered: instant,
  /** When its registration was taken back. */
  removed: orNull(instant),
  /** Empty unless the device's standard differs from the cluster's. */
  standards: list(standard),
  /** The periods in which the device was ordered to stop; `order` is the order's leaf. */
  stops: list({ ...span, order: count, reason: words }),
  audits: part(results),
  /** TSA − UTC(NICT), of all audits that measured it: the outermost ends of the intervals, and the mean of their middles. */
  offset: orNull(part(extent)),
  /** How often audits found the clock outside the limit. Failures count as one until an audit passes again. */
  anomalies: count,
  failures: list(failure),
  /** Further failures, which are counted but not listed. */
  moreFailures: count,
  /** Times without a valid certificate, while the device was registered. Version 1 leaves out the times of stops. */
  gaps: list(span),
  moreGaps: count,
  /** All gaps together. */
  uncovered: length,
  /** Days with audits. */
  days: list(day),
  ntp: sinceVersion(2, list(ntp), []),
  /** The hashes in the token lists that were recorded in the month. */
  recordedTokens: sinceVersion(3, count, 0),
  /** The tokens that the gate withheld for a wrong time, by those of its reports that touch the month. */
  withheldTokens: sinceVersion(3, count, 0),
  availability: sinceVersion(4, part(availability), { totals: [], periods: [] }),
};

const clock = {
  node: words,
  site: words,
  /** TAA − UTC(NICT) as measured against the references. */
  comparisons: count,
  offset: orNull(part(extent)),
  /** The largest uncertainty of a comparison, and the largest stated bound of the served time. */
  uncertainty: length,
  bound: length,
  /** Comparisons beyond the alarm or the stop level of the policy. */
  exceeded: count,
  days: list({ day: uint(31), comparisons: count, offset: part(extent), bound: length }),
};

/** A time in which a clock had no sample of its reference. */
const referenceOutage = {
  node: words,
  site: words,
  /** The last sample before the outage. */
  since: instant,
  /** Null: the part of the log that was read does not show an end. */
  until: orNull(instant),
  /** The largest stated bound of the served time; null if no holdover is on record. */
  bound: orNull(length),
  /** The assumed rate error of the frequency standard; null if none carried the clock. */
  standardPpb: orNull<number>(count),
  /** The carried time − the reference at the end; null if they were not compared. */
  comparison: orNull(part({ offset: length, uncertainty: length })),
  contradicted: flag,
};

/** A correction that became known after the measurements. Values are picoseconds, times are POSIX seconds. */
const correction = {
  /** `UTC − UTC(NICT)` from a Circular T, or `TAA − UTC(NICT)` by common view. */
  what: oneOf(['circularT', 'commonView']),
  leaf: count,
  /** Number of the Circular T. */
  number: count,
  /** Node at whose site it was compared; empty for a Circular T. */
  node: words,
  from: integer,
  to: integer,
  value: integer,
  /** The uncertainty of the value, or the spread of the single tracks; null if none is stated. */
  uncertainty: orNull(integer),
};

/** A restriction, compromise or incident: see `Concern` in src/reporting/history/concerns/concern.ts. */
const concern = {
  kind: words,
  leaf: count,
  device: words,
  node: words,
  site: words,
  number: count,
  cause: words,
  reason: words,
  since: orNull(instant),
  /** Null: it lasted beyond the month. */
  until: orNull(instant),
  reported: instant,
  withdrawn: flag,
};

const content = {
  period: part({ ...span, /** TAI − UTC at both ends, seconds. */ offsetFrom: int, offsetTo: int }),
  source: part({ name: words, oid: words, policyOid: words }),
  standards: list(standard),
  anomalies: count,
  concerns: sinceVersion(2, list(concern), []),
  /** The outages of the TAA while any of the devices was registered. */
  outages: sinceVersion(4, list(causedSpan), []),
  devices: list(device),
  clocks: list(clock),
  referenceOutages: sinceVersion(4, list(referenceOutage), []),
  corrections: list(correction),
  /** Special notes: the salted hash of the text, which is kept beside the log. */
  notes: list({ leaf: count, recorded: instant, details: digest }),
};

const report = {
  cluster: words,
  subscriber: words,
  month: monthField,
  /** 1 for the first report on this month, one more for each correction. */
  number: count,
  /** The report that this one corrects: its record, and the hash of its bytes. */
  replaces: orNull(part({ leaf: count, hash: digest })),
  /** The log from which the report was derived: its size, and the RFC 6962 hash and cluster time of its last leaf. */
  log: part({
    size: count,
    last: digest,
    time: instant,
    /** False: the log may hold causes of doubt that the state machine has not been told of. */
    doubtsComplete: sinceVersion(2, flag, false),
  }),
  content: part(content),
};

export type Standard = ValueOf<typeof standard>;
export type Results = ValueOf<typeof results>;
export type Extent = ValueOf<typeof extent>;
export type Span = ValueOf<typeof span>;
export type CausedSpan = ValueOf<typeof causedSpan>;
export type Availability = ValueOf<typeof availability>;
export type Failure = ValueOf<typeof failure>;
export type DeviceDay = ValueOf<typeof day>;
export type DeviceReport = ValueOf<typeof device>;
export type NtpReport = ValueOf<typeof ntp>;
export type ClockReport = ValueOf<typeof clock>;
export type ReportedOutage = ValueOf<typeof referenceOutage>;
export type Correction = ValueOf<typeof correction>;
export type ReportContent = ValueOf<typeof content>;
export type ReportedConcern = ValueOf<typeof concern>;
export type MonthlyReport = ValueOf<typeof report> & { readonly version: ReportVersion };

/** The canonical bytes. */
export const encodeReport = (value: MonthlyReport): Uint8Array =>
  encode({
    kind: KIND,
    v: value.version,
    ...writeMapping<ValueOf<typeof report>>(value, report, value.version),
  });

/** @throws CborError */
export const decodeReport = (file: Uint8Array): MonthlyReport =>
  decodeMap(
    file,
    'report',
    (reader) => {
      reader.oneOf('kind', [KIND]);
      const stated = reader.uint('v');
      const version = stated === 1 || stated === 2 || stated === 3 ? stated : 4;
      reader.version(version);
      return { version, ...readMapping(reader, report, version) };
    },
    LIMITS,
  );

/** The hash that identifies a report in pages, tables and the log. */
export const reportHash = (file: Uint8Array): Uint8Array => sha256(file);

/** The hash of the content alone, without the report's number. It detects a correction that would change nothing. */
export const contentHash = (value: Pick<MonthlyReport, 'content' | 'version'>): Uint8Array =>
  sha256(encode(writeMapping(value.content, content, value.version)));
