/** Extracts the time-stamp token from a file in any common encoding, or reports what the file is instead. */

import { berElementAt, berReader, intoBer } from '#base/ber.js';
import { fromHex, latin1Of } from '#base/bytes.js';
import { context, DerError, oid, Tag, type DerReader } from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { decodeCopiedBase64, decodePastedPem } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import { damaged, rejection, tokenFaults, type TokenFault } from './faults.js';

/** Tokens have a few kilobytes; with the revocation lists that signing tools add, some have megabytes. */
export const MAX_TOKEN_BYTES = 10_000_000;
/** A PDF has its header within this many bytes, and a token its content type. */
const HEAD_BYTES = 1_024;

const DATA = '1.2.840.113549.1.7.1';
const TIME_STAMPED_DATA = '1.2.840.113549.1.9.16.1.31';

/** The parts of CMS SignedData (RFC 5652 §5.1) whose content is a TSTInfo. */
export interface TokenEnvelope {
  readonly content: Uint8Array;
  readonly certificates: readonly Uint8Array[];
  readonly signerInfo: DerReader;
}

/** Never throws. */
export function openEnvelope(file: Uint8Array): TokenEnvelope | TokenFault {
  if (file.length > MAX_TOKEN_BYTES) return otherFormat(file) ?? tokenFaults.tooLarge;
  const bytes = decodedText(file) ?? file;
  if (bytes.length === 0) return tokenFaults.empty;
  try {
    return bytes[0] === Tag.sequence ? readOutermost(bytes) : (otherFormat(bytes) ?? tokenFaults.unknown);
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
    const isToken = latin1Of(bytes.subarray(0, HEAD_BYTES)).includes(latin1Of(oid(oids.timeStampToken)));
    return isToken ? damaged(error.message) : tokenFaults.unknown;
  }
}

function otherFormat(bytes: Uint8Array): TokenFault | null {
  const head = latin1Of(bytes.subarray(0, HEAD_BYTES));
  if (head.startsWith('PK\x03\x04')) return tokenFaults.zip;
  if (head.includes('%PDF-')) return tokenFaults.pdf;
  return /^(\xef\xbb\xbf)?\s*<(\?xml|(\w+:)?Signature)/.test(head) ? tokenFaults.xml : null;
}

/**
 * The bytes of PEM, Base64 or hexadecimal; null for any other file. Hexadecimal may be copied from a PDF, with its angle brackets,
 * or from a dump, with colons.
 */
export function decodedText(file: Uint8Array): Uint8Array | null {
  // The second byte of a binary token is a long or indefinite length. A PEM text within it must not be taken for the file.
  if (file[0] === Tag.sequence && (file[1] ?? 0) >= 0x80) return null;
  if (otherFormat(file) !== null) return null;
  const text = textOf(file);
  const blocks = decodePastedPem(text);
  const block = blocks.find(({ label }) => label !== 'CERTIFICATE') ?? blocks[0];
  if (block !== undefined) return block.der.length === 0 ? null : block.der;
  const digits = text.replace(/\s+/g, '');
  const hex = /^(?:(?:\/Contents)?<|0x)?(30[\da-f:-]*)>?$/i.exec(digits)?.[1]?.replace(/[:-]/g, '');
  if (hex === undefined) return decodeCopiedBase64(digits);
  // A missing last digit is 0, as in a string of a PDF.
  return fromHex(hex.length % 2 === 0 ? hex : `${hex}0`);
}

/** Zeros fill the space that a PDF reserves for a token; editors and shells add line ends. */
export const isPadding = (byte: number): boolean => [0, 0x09, 0x0a, 0x0d, 0x20].includes(byte);

function readOutermost(bytes: Uint8Array): TokenEnvelope | TokenFault {
  const { content, end } = berElementAt(bytes, 0);
  const found = readMessage(berReader(content));
  // Trailing data may be a second token, and the answer for the first would seem to cover both.
  if ('fault' in found || bytes.subarray(end).every(isPadding)) return found;
  throw new DerError('other data follow the token');
}

/** A ContentInfo, or a TimeStampResp or TimeStampReq (RFC 3161 §2.4). */
function readMessage(message: DerReader): TokenEnvelope | TokenFault {
  if (message.nextTag === Tag.oid) return readContentInfo(message);
  if (message.optional(Tag.integer) !== undefined) {
    const imprint = intoBer(message);
    imprint.element(Tag.sequence);
    imprint.octets();
    return tokenFaults.request;
  }
  const first = intoBer(message);
  if (first.nextTag === context(0, true)) return tokenFaults.certificate;
  const refusal = statuses[first.count()];
  if (refusal === undefined) return tokenFaults.unknown;
  return refusal === null ? readContentInfo(intoBer(message)) : rejection([refusal, ...reasonsIn(first)]);
}

/** PKIStatus; null where a token is granted. */
const statuses = [null, null, 'rejection', 'waiting', 'revocationWarning', 'revocationNotification'];

/** PKIFailureInfo by bit. */
const failures = {
  0: 'badAlg',
  2: 'badRequest',
  5: 'badDataFormat',
  14: 'timeNotAvailable',
  15: 'unacceptedPolicy',
  16: 'unacceptedExtension',
  17: 'addInfoNotAvailable',
  25: 'systemFailure',
};

export function reasonsIn(status: DerReader): readonly string[] {
  const text = status.nextTag === Tag.sequence ? intoBer(status).optional(Tag.utf8String) : undefined;
  const bits = status.optional(Tag.bitString)?.content.subarray(1);
  const isSet = (bit: number): boolean => ((bits?.[bit >> 3] ?? 0) & (0x80 >> (bit & 7))) !== 0;
  return [
    ...Object.entries(failures).flatMap(([bit, name]) => (isSet(Number(bit)) ? [name] : [])),
    ...(text === undefined ? [] : [`"${new TextDecoder().decode(text.content)}"`]),
  ];
}

/** The state machine calls this too, so what it accepts may change only with a new version. @throws DerError */
export function readContentInfo(contentInfo: DerReader): TokenEnvelope | TokenFault {
  const type = contentInfo.oid();
  if (type === TIME_STAMPED_DATA) return tokenFaults.envelope;
  if (type !== oids.signedData) throw new DerError('it is not CMS SignedData');
  const signedData = intoBer(intoBer(contentInfo, context(0, true)));
  signedData.element(Tag.integer);
  signedData.element(Tag.set);
  const encapsulated = intoBer(signedData);
  const contentType = encapsulated.oid();
  if (contentType === DATA) return tokenFaults.cades;
  if (contentType === taaOids.timeAuditStatement) return tokenFaults.statement;
  if (contentType !== oids.timeStampToken) return tokenFaults.unknown;
  const content = intoBer(encapsulated, context(0, true)).octets();
  const certificates: Uint8Array[] = [];
  if (signedData.nextTag === context(0, true))
    for (const list = intoBer(signedData, context(0, true)); !list.done;) certificates.push(list.any().bytes);
  signedData.optional(context(1, true));
  const signers = intoBer(signedData, Tag.set);
  const signerInfo = intoBer(signers);
  if (!signers.done) throw new DerError('it has more than one signature, which RFC 3161 forbids');
  return { content, certificates, signerInfo };
}
