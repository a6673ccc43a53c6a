/** The register in an image of the state. */

import { encodeOnce, type CborObject, type EncodedCbor } from '../base/cbor.js';
import type { CborReader } from '../base/cbor-reader.js';
import { hexOf } from '../base/bytes.js';
import { readFields, type Entry, type EntryFields } from '../register/entry.js';
import { entryKindNames } from '../register/kinds.js';
import { malformedState } from './errors.js';
import { bornNames, namesBody, readNames } from './names.js';
import {
  MAX_DOCUMENTS,
  MAX_ENTRIES,
  MAX_ERASED,
  type NamedDocument,
  type RegisterState,
} from './register.js';

/** Absent while nobody has used it. */
export function registerBody(register: RegisterState): CborObject | undefined {
  const { last, entries, documents, erased } = register;
  const names = namesBody(register.names);
  if (last === 0 && documents.size === 0 && erased.size === 0 && names === undefined) return undefined;
  return {
    last,
    entries: [...entries.values()].map(entryBody),
    documents: packDocuments(documents),
    erased: packDocuments(erased),
    names,
  };
}

/** Few entries change between two images. This is safe because values of the state are replaced, never modified. */
const encodedEntries = new WeakMap<Entry, EncodedCbor>();

function entryBody(entry: Entry): EncodedCbor {
  const known = encodedEntries.get(entry);
  if (known !== undefined) return known;
  const encoded = encodeOnce({ ...entry });
  encodedEntries.set(entry, encoded);
  return encoded;
}

/** Hash and leaf in 40 bytes. */
const PACKED = 40;

function packDocuments(documents: RegisterState['documents']): Uint8Array {
  const packed = new Uint8Array(documents.size * PACKED);
  const view = new DataView(packed.buffer);
  let at = 0;
  for (const { hash, leaf } of documents.values()) {
    packed.set(hash, at);
    view.setUint32(at + 32, Math.floor(leaf / 2 ** 32));
    view.setUint32(at + 36, leaf % 2 ** 32);
    at += PACKED;
  }
  return packed;
}

function readDocuments(reader: CborReader, key: string, max: number): Map<string, NamedDocument> {
  const packed = reader.bytes(key, { max: max * PACKED });
  const view = new DataView(packed.buffer, packed.byteOffset, packed.length);
  const documents = new Map<string, NamedDocument>();
  for (let at = 0; at + PACKED <= packed.length; at += PACKED) {
    const hash = packed.slice(at, at + 32);
    documents.set(hexOf(hash), { hash, leaf: view.getUint32(at + 32) * 2 ** 32 + view.getUint32(at + 36) });
  }
  if (documents.size * PACKED !== packed.length) throw malformedState(`${key} is no list of documents`);
  return documents;
}

export function readRegister(reader: CborReader): RegisterState {
  const last = reader.uint('last');
  const entries = reader.maps('entries', readEntry, MAX_ENTRIES);
  let newest = 0;
  for (const { number } of entries) {
    if (number <= newest || number > last)
      throw malformedState(`entry ${number} of the register is out of turn`);
    newest = number;
  }
  return {
    last,
    entries: new Map(entries.map((entry) => [entry.number, entry])),
    documents: readDocuments(reader, 'documents', MAX_DOCUMENTS),
    erased: readDocuments(reader, 'erased', MAX_ERASED),
    names: reader.optionalMap('names', readNames) ?? bornNames(),
  };
}

function readEntry(reader: CborReader): Entry {
  const closed = reader.value('closed') === null ? null : reader.int64('closed');
  const fields = readFields(reader);
  if (!hasAllFields(fields)) throw malformedState('an entry of the register lacks a field');
  return {
    ...fields,
    number: reader.uint('number'),
    kind: reader.oneOf('kind', entryKindNames),
    stage: reader.text('stage'),
    opened: reader.uint('opened'),
    changed: reader.uint('changed'),
    closed,
  };
}

const FIELDS = 12;
const hasAllFields = (fields: Partial<EntryFields>): fields is EntryFields =>
  Object.keys(fields).length === FIELDS;
