/** The limits that apply when documents and their stamp files are read. A PDF, and a document with a separate token file, may have any size. */

import { MAX_TOKEN_BYTES } from '#evidence/token/envelope.js';

/** Of signatures in one file, and of stamps. Each may cost a pass over the document. */
export const MAX_SIGNATURES = 200;
/** A CAdES file is held in memory with the document in it. */
export const MAX_CADES_BYTES = 100_000_000;
/** The `/Contents` of one signature in a PDF, in hexadecimal digits. Revocation lists can make it large. */
export const MAX_CONTENTS_DIGITS = 20_000_000;
/** A file in a ZIP file is unpacked in memory. */
export const ZIP_LIMITS = {
  entries: 100_000,
  directoryBytes: 50_000_000,
  entryBytes: 100_000_000,
  totalBytes: 4_000_000_000,
} as const;
/** The attachments of a printed audit certificate. Each may be as large as the same evidence in a file, and each costs a verification. */
export const PRINTED_LIMITS = { attachmentBytes: 10_000_000, doubtsFiles: 100 } as const;
/** The proof file of a ZIP file holds the stamps of all its documents. */
export const MAX_STAMPS_OF_PROOF = 1_000;
/** How much of the files that nobody asked about is hashed, in search of a renamed document. */
export const MAX_NEIGHBOUR_BYTES = 1_000_000_000;

/** The decoder of hexadecimal is sealed, and takes seconds and hundreds of megabytes for a text of 10 MB. */
const MAX_HEX_BYTES = 1_000_000;
const LETTER_M = 0x4d;
const SEQUENCE = 0x30;

/** Whether a stamp file is too long to be tried as hexadecimal. In Base64 and PEM every token begins with an M, which is no such digit. */
export function exceedsHexLimit(file: Uint8Array): boolean {
  const isBinary = file[0] === SEQUENCE && (file[1] ?? 0) >= 0x80;
  const isDecoded = file.length <= MAX_TOKEN_BYTES && !isBinary;
  return isDecoded && file.length > MAX_HEX_BYTES && !file.includes(LETTER_M);
}

export const HEX_LIMIT = `${MAX_HEX_BYTES / 1e6} MB for a stamp in hexadecimal`;

/** The message names the limit, such as "200 signatures". */
export class LimitError extends Error {}

export function requireFewSignatures(count: number): void {
  if (count > MAX_SIGNATURES) throw new LimitError(`${MAX_SIGNATURES} signatures or stamps`);
}
