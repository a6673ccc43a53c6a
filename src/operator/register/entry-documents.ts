/** The documents that an order about an entry names, and how they reach the nodes. */

import type { Document } from '../documents.js';
import { MAX_FILES } from '../../register/entry.js';
import { encodeTexts, MAX_NOTE, MAX_TITLE, type EntryTexts } from '../../register/texts.js';
import type { ClusterAccess } from '../connection.js';
import { usageError } from '../errors.js';

// ---- documents -----------------------------------------------------------------------------------------------------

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
export function textsDocument(texts: EntryTexts, make: (bytes: Uint8Array) => Document): Document {
  const [title, people, note] = [
    composeMarks(texts.title),
    composeMarks(texts.people),
    composeMarks(texts.note),
  ];
  const files = texts.files.map(composeMarks);
  const lengths = [
    ['the title has', title.length, 'characters', MAX_TITLE],
    ['the note has', note.length, 'characters', MAX_NOTE],
    ['the name of the person responsible has', people.length, 'characters', MAX_NOTE],
    ['the entry would have', files.length, 'documents', MAX_FILES],
  ] as const;
  for (const [what, length, unit, most] of lengths)
    if (length > most) throw usageError(`${what} ${length} ${unit}, and at most ${most} are possible`);
  return make(encodeTexts({ title, people, note, files }));
}

export async function sendDocuments(
  connected: ClusterAccess,
  documents: readonly (Document | DocumentFile)[],
): Promise<void> {
  if (connected.connection.isReadOnly) return;
  const { sendDocument } = await import('../documents.js');
  for (const document of documents)
    await sendDocument(connected.connection, 'readAgain' in document ? document.readAgain() : document);
}
