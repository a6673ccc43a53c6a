/** Reads a file that is a token or a CAdES signature, whatever its name. */

import { latin1Of } from '#base/bytes.js';
import { oid, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import type { TaiNs } from '#base/time/types.js';
import { textOf } from '#base/unicode.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { decodedText, isPadding, MAX_TOKEN_BYTES, openEnvelope } from '#evidence/token/envelope.js';
import { tokenFaults } from '#evidence/token/faults.js';
import { readTstInfo, unlessMalformed } from '#evidence/token/tst-info.js';
import { exceedsHexLimit, HEX_LIMIT, LimitError, MAX_CADES_BYTES } from './limits.js';
import { isCadesName, isPdfName, isTokenName } from './names.js';
import { outcomeOfFault, outcomes } from './outcomes.js';
import type { Outcome } from './rows.js';
import { readSignedData, readSignerInfo, type SignedData } from './signatures/signed-data.js';
import { readBetween, type ByteSource } from './source.js';
import { imprintOfSigner, type Imprint } from './stamp.js';

export type StampFile =
  | { readonly is: 'token'; readonly bytes: Uint8Array }
  | { readonly is: 'cades'; readonly data: SignedData; readonly trailingBytes: number }
  | { readonly is: 'unreadable'; readonly outcome: Outcome };

const SIGNED_DATA = latin1Of(oid(oids.signedData));
const TST_INFO = latin1Of(oid(oids.timeStampToken));
/** A TSA's response names its content type within this many bytes. */
const HEAD_BYTES = 256;

const isSignedData = (bytes: Uint8Array): boolean =>
  bytes[0] === Tag.sequence && latin1Of(bytes.subarray(0, 17)).includes(SIGNED_DATA);

/** A response begins with its status, which is a sequence too. */
const isResponse = (head: Uint8Array): boolean =>
  head[0] === Tag.sequence &&
  head[2 + ((head[1] ?? 0) & 0x7f)] === Tag.sequence &&
  latin1Of(head).includes(TST_INFO);

/** @returns null for any other file @throws DerError, LimitError, ReadError */
export async function readStampFile(name: string, source: ByteSource): Promise<StampFile | null> {
  const head = await readBetween(source, 0, HEAD_BYTES);
  const isToken = isTokenName(name) || isResponse(head);
  if (!isToken && !isSignedData(head) && !isCadesName(name)) return null;
  if (isPdfName(name)) return readNamedLikePdf(source);
  if (isToken)
    return source.size > MAX_TOKEN_BYTES
      ? { is: 'unreadable', outcome: outcomeOfFault(tokenFaults.tooLarge) }
      : { is: 'token', bytes: await readWhole(source) };
  if (source.size > MAX_CADES_BYTES) throw new LimitError(`${MAX_CADES_BYTES / 1e6} MB for CAdES`);
  if (!isSignedData(head) && source.size > MAX_TOKEN_BYTES)
    throw new LimitError(`${MAX_TOKEN_BYTES / 1e6} MB for CAdES as text`);
  const file = await readWhole(source);
  const bytes = isSignedData(file) ? file : decodedText(file);
  if (bytes === null || !isSignedData(bytes)) return { is: 'unreadable', outcome: outcomes.notCades };
  const data = readSignedData(bytes);
  if (data.contentType === oids.timeStampToken) return { is: 'token', bytes };
  const cades = asCades(bytes, data);
  if (bytes === file || data.content === null) return cades;
  return { ...cades, trailingBytes: cades.trailingBytes + countBesideBlock(textOf(file)) };
}

const PLAIN_PEM_BLOCK = /-----BEGIN [A-Z0-9 #]+-----[A-Za-z0-9+/=\s]+-----END [A-Z0-9 #]+-----/;

/** Another program may take its document from a second PEM block, or from an S/MIME message around the first. */
const countBesideBlock = (text: string): number =>
  text.includes('-----BEGIN') ? text.replace(PLAIN_PEM_BLOCK, '').replace(/[\s\0]+/g, '').length : 0;

/** @throws LimitError, ReadError */
async function readWhole(source: ByteSource): Promise<Uint8Array> {
  const file = await source.read(0, source.size);
  if (exceedsHexLimit(file)) throw new LimitError(HEX_LIMIT);
  return file;
}

/** People open such a file as a PDF, so it is never the stamp file of another document. */
async function readNamedLikePdf(source: ByteSource): Promise<StampFile> {
  const file = source.size > MAX_CADES_BYTES ? null : await source.read(0, source.size);
  const data = file && unlessMalformed(() => readSignedData(file));
  if (!file || !data || data.contentType === oids.timeStampToken)
    return { is: 'unreadable', outcome: outcomes.notPdf };
  return asCades(file, data);
}

function asCades(file: Uint8Array, data: SignedData): Extract<StampFile, { is: 'cades' }> {
  const rest = file.subarray(data.bytes.length);
  return { is: 'cades', data, trailingBytes: rest.every(isPadding) ? 0 : rest.length };
}

/** The digest of the document, as the file states it; null if it is damaged, or a signature without signed attributes. */
export function imprintOf(file: StampFile): Imprint | null {
  const read = (): Imprint | null => {
    if (file.is === 'unreadable') return null;
    if (file.is === 'token') {
      const envelope = openEnvelope(file.bytes);
      return 'fault' in envelope ? null : readTstInfo(envelope.content);
    }
    return imprintOfSigner(readSignerInfo(file.data.signers[0]));
  };
  const imprint = unlessMalformed(read);
  // A copy, because a view would keep the whole file in memory.
  return imprint
    ? {
        hashOid: imprint.hashOid,
        digest: new Uint8Array(imprint.digest),
        isShakeOfMlDsa: imprint.isShakeOfMlDsa === true,
      }
    : null;
}

/** The time that a token states; null if the token is damaged. */
export function timeOfToken(bytes: Uint8Array): TaiNs | null {
  const token = readToken(bytes);
  return 'fault' in token ? null : token.time;
}
