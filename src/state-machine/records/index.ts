/**
 * All record types, and typed readers for them. Each type is declared once, in the file of its subject. The declaration gives the
 * writer's type, the readers and the page docs/reference/records.md. Readers ignore fields that they do not know.
 */

import type { CborMap } from '#base/cbor.js';
import { auditRecords } from './audits.js';
import { clockRecords } from './clocks.js';
import { device, headFields, optionalOrderFields, reason } from './declaration.js';
import { deviceRecords } from './devices.js';
import { bytes, readerFactory, type FieldReader, type Written } from './fields.js';
import { governanceRecords } from './governance.js';
import { keyRecords } from './keys.js';
import { memberRecords } from './members.js';
import { nodeRecords } from './nodes.js';
import { registerRecords } from './register.js';
import { subscriberRecords } from './subscribers.js';

export const recordTypes = {
  ...governanceRecords,
  ...deviceRecords,
  ...auditRecords,
  ...subscriberRecords,
  ...keyRecords,
  ...memberRecords,
  ...clockRecords,
  ...nodeRecords,
  ...registerRecords,
};

export type RecordType = keyof typeof recordTypes;

/** What a writer hands in for a record of this type. */
export type RecordFields<T extends RecordType> = {
  [P in RecordType]: Written<(typeof recordTypes)[P]['fields']>;
}[T];

type WithHead<T extends RecordType> = RecordFields<T> & Written<typeof headFields>;
export type TolerantRecord<T extends RecordType> = FieldReader<WithHead<T>, undefined>;
export type StrictRecord<T extends RecordType> = FieldReader<WithHead<T>, never>;

const readers = Object.fromEntries(
  Object.entries(recordTypes).map(([type, { fields }]) => [
    type,
    readerFactory({ ...headFields, ...fields }),
  ]),
) as Readonly<Record<RecordType, ReturnType<typeof readerFactory>>>;

/** Reads a record whose type the caller knows. A missing or malformed field is undefined, so the auditor can report it. */
export const fieldsOf = <T extends RecordType>(type: T, record: CborMap): TolerantRecord<T> =>
  readers[type](record, null) as TolerantRecord<T>;

/** The same for a trusted log: reading a malformed field, or a required one that is missing, throws a CborError that names the leaf. */
export const strictFieldsOf = <T extends RecordType>(
  type: T,
  record: CborMap,
  leaf: number,
): StrictRecord<T> => readers[type](record, `leaf ${leaf}`) as StrictRecord<T>;

/** Like `fieldsOf`, but null unless the record has this type. */
export const recordAs = <T extends RecordType>(type: T, record: CborMap | null): TolerantRecord<T> | null =>
  record?.get('type') === type ? fieldsOf(type, record) : null;

const commonFields = {
  ...headFields,
  ...optionalOrderFields,
  device,
  reason,
  details: bytes('The hash of a detached body.'),
};
const commonReader = readerFactory(commonFields);
const NO_RECORD: CborMap = new Map();

export type CommonFields = FieldReader<Written<typeof commonFields>, undefined>;

/** Reads, tolerantly, the head of a record of any type, and the fields that mean the same in all types that have them. */
export const commonOf = (record: CborMap | null): CommonFields =>
  commonReader(record ?? NO_RECORD, null) as CommonFields;
