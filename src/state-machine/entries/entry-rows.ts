/** Encodes the entries of the register for a snapshot. They are stored as rows, because field names would make up half of the size. */

import { CborError, decode, encode, type CborInput, type CborValue } from '#base/cbor.js';
import { asBytes, asInt64, asOneOf, asText, asUint, parse } from '#base/cbor-reader.js';
import {
  LAST_DAY,
  MAX_FILES,
  MAX_SITES,
  MAX_SUBSCRIBERS,
  NAME,
  outcomes,
  readers,
  type Entry,
  type Outcome,
} from '../register/entry.js';
import { entryKindNames } from '../register/kinds.js';
import { malformedState } from '../errors.js';

/** The most entries that the state keeps. */
export const MAX_ENTRIES = 4_096;

const PATH = 'state.register.entries';
const COLUMNS = 19;

export const packEntries = (entries: readonly Entry[]): Uint8Array => encode(entries.map(rowOf));

const rowOf = (entry: Entry): readonly CborInput[] => [
  entry.number,
  entry.kind,
  entry.stage,
  entry.opened,
  entry.changed,
  entry.closed,
  entry.outcome,
  entry.of,
  entry.sites,
  entry.subscribers,
  entry.responsible,
  entry.from,
  entry.until,
  entry.due,
  entry.since,
  entry.expected,
  entry.readers,
  entry.documents,
  entry.texts,
];

/** @param last the number of the newest entry @throws StateMachineError */
export function unpackEntries(bytes: Uint8Array, last: number): Map<number, Entry> {
  const entries = new Map<number, Entry>();
  let newest = 0;
  const limits = { maxBytes: bytes.length, maxDepth: 3 };
  const read = parse(() => listOf(decode(bytes, limits), entryOf, MAX_ENTRIES));
  if (!read.ok) throw malformedState(read.error.message, read.error);
  for (const entry of read.value) {
    if (entry.number <= newest || entry.number > last)
      throw malformedState(`entry ${entry.number} of the register is out of sequence`);
    newest = entry.number;
    entries.set(newest, entry);
  }
  return entries;
}

function entryOf(row: CborValue): Entry {
  if (!isList(row) || row.length !== COLUMNS)
    throw new CborError('wrongType', PATH, `a row of ${COLUMNS} values is expected`);
  let column = 0;
  const next = (): CborValue => row[column++] as CborValue;
  return {
    number: count(next()),
    kind: asOneOf(next(), entryKindNames, PATH),
    stage: name(next()),
    opened: count(next()),
    changed: count(next()),
    closed: orNull(next(), instant),
    outcome: orNull(next(), outcome),
    of: orNull(next(), count),
    sites: listOf(next(), name, MAX_SITES),
    subscribers: listOf(next(), name, MAX_SUBSCRIBERS),
    responsible: orNull(next(), name),
    from: orNull(next(), day),
    until: orNull(next(), day),
    due: orNull(next(), day),
    since: orNull(next(), instant),
    expected: orNull(next(), instant),
    readers: asOneOf(next(), readers, PATH),
    documents: listOf(next(), hash, MAX_FILES),
    texts: orNull(next(), hash),
  };
}

type Read<T> = (value: CborValue) => T;

const count: Read<number> = (value) => asUint(value, Number.MAX_SAFE_INTEGER, PATH);
const day: Read<number> = (value) => asUint(value, LAST_DAY, PATH);
const instant: Read<bigint> = (value) => asInt64(value, undefined, PATH);
const outcome: Read<Outcome> = (value) => asOneOf(value, outcomes, PATH);
const name: Read<string> = (value) => asText(value, NAME, PATH);
const hash: Read<Uint8Array> = (value) => asBytes(value, { length: 32 }, PATH);

const orNull = <T>(value: CborValue, read: Read<T>): T | null => (value === null ? null : read(value));

const isList = (value: CborValue): value is readonly CborValue[] => Array.isArray(value);

function listOf<T>(value: CborValue, read: Read<T>, max: number): T[] {
  if (!isList(value) || value.length > max)
    throw new CborError('wrongType', PATH, `a list of at most ${max} is expected`);
  return value.map(read);
}
