/**
 * The monthly report of one subscriber: what the log up to a named leaf says of a month. These bytes are the report; pages and
 * tables are made from them and name their hash (docs/reference/formats.md). They hold opaque ids and no names, so that they can be kept as
 * they are when a name has to be erased.
 *
 * From the declarations below follow the types, how the bytes are read and how they are written.
 */

import { sha256 } from '../../base/crypto.js';
import { CborError, encode, type CborInput, type CborLimits, type CborObject } from '../../base/cbor.js';
import { decodeMap, readMap, type CborReader } from '../../base/cbor-reader.js';
import { durNs, taiNs, type DurNs, type TaiNs } from '../../time/types.js';
import { formatMonth, parseMonth, type Month } from '../../time/month.js';
import { bytes, oneOf, text, uint } from '../../verify/order-fields.js';

/**
 * Version 2 lists the subscriber's concerns, counts certificates in doubt apart, and counts the time of a stop as a gap. What was made
 * under version 1 is derived and read as it was.
 */
export type ReportVersion = 1 | 2;

/** Only from version 7 of the state machine on can every node derive version 2, and confirm it. */
export const reportVersionFor = (stateMachineVersion: number): ReportVersion =>
  stateMachineVersion < 7 ? 1 : 2;

const KIND = 'taa monthly report';

/** As large as a document can be (20 MB). */
const LIMITS: CborLimits = { maxBytes: 20_000_000, maxDepth: 8 };

/** As the fields of orders, but what a field holds can depend on the version of the format. */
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

/** @param absent what a report of version 1 is taken to say */
const sinceVersion2 = <T>({ read, write }: Field<T>, absent: NoInfer<T>): Field<T> => ({
  read: (reader, key, version) => (version < 2 ? absent : read(reader, key, version)),
  write: (value, version) => (version < 2 ? undefined : write(value, version)),
});

const flag: Field<boolean> = { read: (reader, key) => reader.bool(key), write: (value) => value };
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

const monthField: Field<Month> = {
  read: (reader, key) => {
    const month = parseMonth(reader.text(key, { max: 7 }));
    if (month === null) throw new CborError('outOfRange', key, 'a month like 2026-11 is expected');
    return month;
  },
  write: formatMonth,
};

type ValueOf<F> = F extends Fields<infer V> ? V : never;

/** Times and lengths are nanoseconds, times in TAI; differences are *audited − auditor*. */
const span = { from: instant, /** Not included. */ to: instant };

/** By what audits were judged, from `since` on. */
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
  inDoubt: sinceVersion2(count, 0),
  /** The clock was outside the limit. */
  failed: count,
  inconclusive: count,
  /** Given up before they were certified. */
  voided: count,
  /** Without an end in the log up to the named leaf. */
  waiting: count,
};

/** Of a difference that was measured several times; null if never. */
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

const device = {
  device: words,
  registered: instant,
  /** When its registration was taken back. */
  removed: orNull(instant),
  /** Only if it is judged otherwise than the cluster's standard says. */
  standards: list(standard),
  /** Where it was ordered to stop: leaf of the order. */
  stops: list({ ...span, order: count, reason: words }),
  audits: part(results),
  /** TSA − UTC(NICT), of all audits that measured it: the outermost ends of the intervals, and the mean of their middles. */
  offset: orNull(part(extent)),
  /** How often the clock left the limit: until an audit is passed again it counts as once. */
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

/** What became known after the measurements: picoseconds, POSIX seconds. */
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
  /** Of the value, or the spread of single tracks; null if none is stated. */
  uncertainty: orNull(integer),
};

/** A restriction, compromise or incident: see `Concern` in src/history/concerns/concern.ts. */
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
  concerns: sinceVersion2(list(concern), []),
  devices: list(device),
  clocks: list(clock),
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
  /** The log that it was derived from: its number of leaves, and of the last one the RFC 6962 hash and the cluster time. */
  log: part({
    size: count,
    last: digest,
    time: instant,
    /** False: the log may hold causes of doubt that the state machine has not been told of. */
    doubtsComplete: sinceVersion2(flag, false),
  }),
  content: part(content),
};

export type Standard = ValueOf<typeof standard>;
export type Results = ValueOf<typeof results>;
export type Extent = ValueOf<typeof extent>;
export type Span = ValueOf<typeof span>;
export type Failure = ValueOf<typeof failure>;
export type DeviceDay = ValueOf<typeof day>;
export type DeviceReport = ValueOf<typeof device>;
export type ClockReport = ValueOf<typeof clock>;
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
      const version = reader.uint('v') === 1 ? 1 : 2;
      reader.version(version);
      return { version, ...readMapping(reader, report, version) };
    },
    LIMITS,
  );

/** By which pages, tables and the log name a report. */
export const reportHash = (file: Uint8Array): Uint8Array => sha256(file);

/** What a report says, whatever its number: a correction that says the same corrects nothing. */
export const contentHash = (value: Pick<MonthlyReport, 'content' | 'version'>): Uint8Array =>
  sha256(encode(writeMapping(value.content, content, value.version)));
