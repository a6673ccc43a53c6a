/**
 * Presents a document, its token and its proof file as a folder, for the code that checks folders. That code tells a file's role from its
 * name, but here the caller has stated the roles, and the sender chose the names. So a document that is named `a.proof` or `~$a.xlsx` must
 * still be treated as a document.
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { decodedText, MAX_TOKEN_BYTES } from '#evidence/token/envelope.js';
import { isSignedData } from '#evidence/file-kinds.js';
import { openFolder, type Folder } from '../documents/folder.js';
import { exceedsHexLimit } from '../documents/limits.js';
import { isSkippedName, PROOF_EXTENSION, withoutExtension } from '../documents/names.js';
import { outcomes } from '../documents/outcomes.js';
import { resultOfFile } from '../documents/check.js';
import type { DocumentResult } from '../documents/rows.js';
import { bytesSource, type DocumentFile } from '../documents/source.js';
import type { SentDocument } from './document.js';

export interface SentFolder {
  readonly folder: Folder;
  readonly token: DocumentFile | null;
  readonly document: DocumentFile;
  /** Turns a name in the folder back into the caller's name for that file. */
  readonly givenName: (name: string) => string;
}

export async function layOut({ name, bytes, token, proof }: SentDocument): Promise<SentFolder> {
  const own = documentName(name);
  const tokenFile = token == null ? null : inMemory(own + endingOfToken(token), token);
  // A copy, because the doubts in it outlive the check, and the caller may use its buffer again.
  const proofFile = proof == null ? null : inMemory(own + PROOF_EXTENSION, new Uint8Array(proof));
  const document = inMemory(own, bytes);
  const folder = await openFolder([document, tokenFile].filter((file) => file !== null));
  return {
    // The caller has said that this is evidence, so even a PDF in its place is no second document.
    folder: proofFile === null ? folder : { ...folder, evidence: [proofFile, ...folder.evidence] },
    document,
    token: tokenFile,
    givenName: (inFolder) => name + inFolder.slice(own.length),
  };
}

const inMemory = (name: string, bytes: Uint8Array): DocumentFile => ({
  name,
  open: () => Promise.resolve(bytesSource(bytes)),
});

/** A name that a folder would skip is replaced, and keeps its ending if that is the ending of a document. */
function documentName(name: string): string {
  const ending = name.slice(withoutExtension(name).length);
  return [name, `document${ending}`].find((one) => !isSkippedName(one)) ?? 'document';
}

/** A signature is read only under the name of one. Under that name a bare token is read too, but not a TSA's response. */
export const endingOfToken = (token: Uint8Array): string =>
  isSignedData(token) ||
  (token.length <= MAX_TOKEN_BYTES && !exceedsHexLimit(token) && isSignedData(decodedText(token) ?? token))
    ? '.p7s'
    : '.tsr';

/** For a file of which a check of the folder has nothing to say, such as a ZIP file that holds only system files. */
export const resultWithoutStamp = ({ name, bytes }: SentDocument): DocumentResult =>
  resultOfFile(name, outcomes.noStamp, hexOf(sha256(bytes)));
