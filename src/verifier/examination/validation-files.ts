/** Finds the loose certificates, CRLs and OCSP responses among the files of a check. They count for all documents, and are never roots. */

import { latin1Of } from '#base/bytes.js';
import { decodePem } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import { Tag } from '#base/der.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { readValidationFile } from '#evidence/validity/containers.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import { countItems, readValidationData, type ValidationData } from '#evidence/validity/validation-data.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import { recall } from '../documents/memory.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { readSignedData } from '../documents/signatures/signed-data.js';
import { readBetween, withOpenFile, type ByteSource, type DocumentFile } from '../documents/source.js';

const HEAD_BYTES = 128;
/** Of all such files together, which stay in memory. */
const MAX_TOTAL_BYTES = 4 * MAX_CRL_BYTES;
const PEM_BLOCKS = /-----BEGIN (CERTIFICATE|X509 CRL)-----[\w+/=\s]+-----END \1-----/g;

/** @param isNeighbour nobody has named the file, and a `.pem` file that merely lies nearby may be a private key */
export const isValidationName = (name: string, isNeighbour = false): boolean =>
  /\.(crl|crt|cer|p7b|p7c|ocsp|ors)$/i.test(name) || (!isNeighbour && /\.pem$/i.test(name));

/**
 * Null unless the whole file is such data. Anybody can put a certificate into a document, which must not take that document out of the check.
 * @param isMeant by its name, or by the reader's word. Only then may text surround the blocks, as OpenSSL writes it
 */
export function recogniseValidationData(file: Uint8Array, isMeant: boolean): ValidationData | null {
  if (latin1Of(file.subarray(0, 5)) === '%PDF-') return null;
  const isBinary = file[0] === Tag.sequence && (file[1] ?? 0) >= 0x80;
  const isText = !isBinary && (isMeant || textOf(file).replace(PEM_BLOCKS, '').trim() === '');
  if (isText && decodePem(textOf(file)).some(({ der }) => isSigned(der))) return null;
  const data = isText || isBundle(file) ? readValidationFile(file) : readValidationData([file]);
  return countItems(data) > 0 ? data : null;
}

/** PKCS #7 without a document and without a signature. */
function isBundle(file: Uint8Array): boolean {
  const data = unlessMalformed(() => readSignedData(file));
  return data?.signers.length === 0 && data.content === null && data.bytes.length === file.length;
}

/** A token or a signature carries certificates too, and is no file of certificates. */
function isSigned(der: Uint8Array): boolean {
  const data = unlessMalformed(() => readSignedData(der));
  // A TSA's response has its token one level down.
  return data === null ? !('fault' in readToken(der)) : data.signers.length > 0;
}

async function beginsLikeDerOrPem(source: ByteSource): Promise<boolean> {
  const head = await readBetween(source, 0, HEAD_BYTES);
  return head[0] === Tag.sequence || textOf(head).trimStart().startsWith('-----BEGIN');
}

export interface ValidationFiles {
  readonly found: ReadonlyMap<DocumentFile, ValidationData>;
  /** A file that may be a CRL has not fitted any more. */
  readonly isIncomplete: boolean;
}

/** @param files the reader's own first, so that a sender's ZIP file cannot use up the room. Never throws */
export async function readValidationFiles(files: readonly DocumentFile[]): Promise<ValidationFiles> {
  const found = new Map<DocumentFile, ValidationData>();
  let room = MAX_TOTAL_BYTES;
  let isIncomplete = false;
  for (const file of files) {
    const isMeant = isValidationName(file.name);
    const bytes = await unlessUnreadable(
      withOpenFile(file, async (source) => {
        if (source.size > MAX_CRL_BYTES) return undefined;
        const mayBe = isMeant || (await recall(file, 'DER or PEM', () => beginsLikeDerOrPem(source)));
        const fits = source.size <= room;
        isIncomplete ||= mayBe && !fits;
        return mayBe && fits ? source.read(0, source.size) : undefined;
      }),
    );
    const data = bytes && recogniseValidationData(bytes, isMeant);
    if (bytes === undefined || data == null) continue;
    found.set(file, data);
    room -= bytes.length;
  }
  return { found, isIncomplete };
}
