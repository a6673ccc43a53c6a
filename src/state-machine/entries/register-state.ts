/** The register in the replicated state and in its snapshot. ./register.ts has the rules for changing it. */

import type { LeafIndex } from '#audit/types.js';
import { hexOf } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import type { Entry } from '../register/entry.js';
import { packEntries, unpackEntries } from './entry-rows.js';
import { malformedState } from '../errors.js';
import {
  initialPersonalData,
  personalDataBody,
  readPersonalData,
  type PersonalDataState,
} from '../subscribers/personal-data.js';
import { PackedList } from '../packed-list.js';

export const MAX_DOCUMENTS = 65_536;
/** How many erased documents are remembered, so that a node that was offline learns what to erase. The oldest are dropped first. */
export const MAX_ERASED = 4_096;

/** A file that every node keeps in its data directory. */
export interface NamedDocument {
  /** SHA-256(salt ‖ bytes). */
  readonly hash: Uint8Array;
  /** The first record that named the document. */
  readonly leaf: LeafIndex;
}

export class RegisterState {
  /** Number of the newest entry; 0 before the first. */
  last: number;
  /** The subscribers' personal data, which can be erased as well. */
  readonly names: PersonalDataState;
  readonly #entries: PackedList<number, Entry>;
  readonly #documents: PackedList<string, NamedDocument>;
  readonly #erased: PackedList<string, NamedDocument>;

  /** @param reader the register's part of a snapshot; without it, the register is empty */
  constructor(reader?: CborReader) {
    const last = reader?.uint('last') ?? 0;
    const entries = { pack: packEntries, unpack: (bytes: Uint8Array) => unpackEntries(bytes, last) };
    const documents = { pack: packDocuments, unpack: unpackDocuments };
    this.last = last;
    this.names = reader?.optionalMap('names', readPersonalData) ?? initialPersonalData();
    this.#entries = new PackedList(entries, reader?.bytes('entries'));
    this.#documents = new PackedList(
      documents,
      reader?.bytes('documents', { max: MAX_DOCUMENTS * PACKED_DOCUMENT_BYTES }),
    );
    this.#erased = new PackedList(
      documents,
      reader?.bytes('erased', { max: MAX_ERASED * PACKED_DOCUMENT_BYTES }),
    );
  }

  /** By number, ascending. */
  get entries(): Map<number, Entry> {
    return this.#entries.map;
  }

  /** By hash, hexadecimal, in the order in which records named them. */
  get documents(): Map<string, NamedDocument> {
    return this.#documents.map;
  }

  /** The erased documents, keyed like `documents`. */
  get erased(): Map<string, NamedDocument> {
    return this.#erased.map;
  }

  /** Undefined while the register has never been used. */
  snapshot(): CborObject | undefined {
    const [documents, erased, names] = [
      this.#documents.bytes,
      this.#erased.bytes,
      personalDataBody(this.names),
    ];
    if (this.last === 0 && documents.length === 0 && erased.length === 0 && names === undefined)
      return undefined;
    return { last: this.last, entries: this.#entries.bytes, documents, erased, names };
  }
}

/** A 32-byte hash and an 8-byte leaf index. */
const PACKED_DOCUMENT_BYTES = 40;

function packDocuments(documents: readonly NamedDocument[]): Uint8Array {
  const bytes = new Uint8Array(documents.length * PACKED_DOCUMENT_BYTES);
  const view = new DataView(bytes.buffer);
  let at = 0;
  for (const { hash, leaf } of documents) {
    bytes.set(hash, at);
    view.setUint32(at + 32, Math.floor(leaf / 2 ** 32));
    view.setUint32(at + 36, leaf % 2 ** 32);
    at += PACKED_DOCUMENT_BYTES;
  }
  return bytes;
}

function unpackDocuments(bytes: Uint8Array): Map<string, NamedDocument> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const documents = new Map<string, NamedDocument>();
  for (let at = 0; at + PACKED_DOCUMENT_BYTES <= bytes.length; at += PACKED_DOCUMENT_BYTES) {
    const hash = bytes.slice(at, at + 32);
    documents.set(hexOf(hash), { hash, leaf: view.getUint32(at + 32) * 2 ** 32 + view.getUint32(at + 36) });
  }
  if (documents.size * PACKED_DOCUMENT_BYTES !== bytes.length)
    throw malformedState('a list of documents is damaged');
  return documents;
}
