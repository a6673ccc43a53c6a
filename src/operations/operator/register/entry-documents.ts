/** Prepares the documents that an order about a register entry names, and uploads them to the nodes. */

import type { Document, DocumentMaker } from '../../cluster-client/documents.js';
import { MAX_FILES } from '#state-machine/register/entry.js';
import { encodeTexts, MAX_NOTE, MAX_TITLE, type EntryTexts } from '#state-machine/register/texts.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError, CliError, exitCodes, notFoundError } from '../../cluster-client/errors.js';
import type { Answer } from '../../cluster-client/messages.js';
import { basename } from 'node:path';
import { equalBytes, hexOf } from '#base/bytes.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import {
  kindsByDocument,
  MIN_DOCUMENT_BYTES,
  MAX_KINDS_PER_FILE,
} from '#state-machine/register/implausible-files.js';
import type { EntryKind } from '#state-machine/register/kinds.js';

type StoredDocument = Answer<'ListDocuments'>['documents'][number];

/** A document on disk. Its contents are not kept in memory, because a list may name gigabytes. */
export interface DocumentFile {
  readonly name: string;
  readonly hash: Uint8Array;
  /** Unit: bytes. */
  readonly size: number;
  /** @throws NamedFileError, or CliError if the file has changed since it was first read */
  readonly readAgain: () => Document;
}

/**
 * Composes combining marks: macOS writes ガ as two characters, which searches miss. Normalising the whole text would also change the old
 * kanji in names.
 */
const composeMarks = (text: string): string => text.replace(/\P{M}\p{M}+/gu, (letter) => letter.normalize());

/**
 * Checks the lengths here: the state machine cannot see texts, and nodes treat overlong ones as missing, title included.
 * @throws CliError usage
 */
export function textsDocument(texts: EntryTexts, make: DocumentMaker): Document {
  const title = composeMarks(texts.title);
  const people = composeMarks(texts.people);
  const note = composeMarks(texts.note);
  const files = texts.files.map(composeMarks);
  const lengths = [
    ['the title has', title.length, 'characters', MAX_TITLE],
    ['the note has', note.length, 'characters', MAX_NOTE],
    ['the name of the person responsible has', people.length, 'characters', MAX_NOTE],
    ['the entry would have', files.length, 'documents', MAX_FILES],
  ] as const;
  for (const [what, length, unit, most] of lengths)
    if (length > most) throw usageError(`${what} ${length} ${unit}, but the limit is ${most}`);
  return make(encodeTexts({ title, people, note, files }));
}

export async function sendDocuments(
  connected: ClusterAccess,
  documents: readonly (Document | DocumentFile)[],
): Promise<void> {
  if (connected.connection.isReadOnly) return;
  const { sendDocument } = await import('../../cluster-client/documents.js');
  for (const document of documents)
    await sendDocument(connected.connection, 'readAgain' in document ? document.readAgain() : document);
}

/** @throws NamedFileError, and CliError for an empty file */
export function readDocument(path: string, make: DocumentMaker): DocumentFile {
  const read = () => make(readNamedFile(path, fileKinds.document));
  const { hash, bytes } = read();
  const size = bytes.length;
  if (size === 0) throw usageError(`${path} is empty; name another file`);
  const readAgain = (): Document => {
    const document = read();
    // Somebody may be saving the file, and a mix of old and new contents would be on record for good.
    if (equalBytes(document.hash, hash)) return document;
    throw new CliError(
      exitCodes.failed,
      'FILE_CHANGED',
      `${path} changed while it was read; close the program that writes it, and repeat this`,
    );
  };
  return { name: basename(path), hash, size, readAgain };
}

/** Warns of files that will not count as the documents of their entries. */
export function warnOfFiles(
  warn: (text: string) => void,
  entries: readonly { readonly kind: EntryKind; readonly files: readonly DocumentFile[] }[],
): void {
  const kinds = kindsByDocument(
    entries.map(({ kind, files }) => ({ kind, documents: files.map(({ hash }) => hash) })),
  );
  const distinct = new Map(entries.flatMap(({ files }) => files).map((file) => [hexOf(file.hash), file]));
  for (const [hash, { name, size }] of distinct) {
    const count = kinds.get(hash)?.size ?? 1;
    const faults = [
      ...(size < MIN_DOCUMENT_BYTES ? [`has only ${size} ${size === 1 ? 'byte' : 'bytes'}`] : []),
      ...(count > MAX_KINDS_PER_FILE ? [`stands for ${count} kinds of documents`] : []),
    ];
    if (faults.length > 0)
      warn(
        `warning: ${name} ${faults.join(' and ')}; an entry with no other file does not turn its criteria green`,
      );
  }
}

/**
 * The name under which a downloaded document is saved. Another person chose the document's name, so the result names no other folder, is
 * not hidden, and has no control characters. For example, with U+202E before `fdp.exe`, a file manager would show the end as `exe.pdf`.
 */
export function downloadNameOf({ hash, name }: { readonly hash: Uint8Array; readonly name: string }): string {
  const safe = name.replace(/[\\/\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '_').replace(/^\.+/, '');
  return safe === '' ? `${hexOf(hash).slice(0, 16)}.bin` : safe;
}

export async function listDocuments({ connection }: ClusterAccess): Promise<readonly StoredDocument[]> {
  return (await connection.call('ListDocuments', {})).value.documents;
}

/**
 * A whole hash is accepted even if it is not listed, so that an approver can read a document that only a waiting order names.
 * @throws CliError unless exactly one document matches
 */
export async function lookUpDocument(
  connected: ClusterAccess,
  text: string,
): Promise<Pick<StoredDocument, 'hash' | 'name'>> {
  const wanted = text.trim().toLowerCase();
  if (!/^[0-9a-f]{4,64}$/.test(wanted)) throw usageError('HASH must have at least 4 hexadecimal digits');
  const found = (await listDocuments(connected)).filter((each) => hexOf(each.hash).startsWith(wanted));
  if (found.length > 1) throw usageError(`${text} matches ${found.length} documents; give more digits`);
  if (found[0] !== undefined) return found[0];
  if (wanted.length === 64) return { hash: Buffer.from(wanted, 'hex'), name: '' };
  throw notFoundError(`no record names a document ${text}, or it was erased`);
}
