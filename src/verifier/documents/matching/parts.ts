/** Finds the parts of a file that a separate token or signature may cover instead of the whole file, such as an earlier revision of a PDF. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { createHasher, type HashName } from '#base/crypto.js';
import { revisionEnds } from '../pdf/revisions.js';
import { hashNameOf } from '#evidence/token/algorithms.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import { SIGNED_CONTENT, type Hashed } from '../hashed.js';
import { MAX_CADES_BYTES, requireFewSignatures } from '../limits.js';
import { outcomes, unstampedBytes } from '../outcomes.js';
import { hasPdfHeader, signedRevisions } from '../pdf/stamps.js';
import type { Outcome } from '../rows.js';
import { signedTokensOf } from '../signatures/cades.js';
import { signatureFault } from '../signatures/signature.js';
import { readSignedData, readSignerInfo, type SignedData } from '../signatures/signed-data.js';
import { CHUNK_BYTES, Content, readBetween, type ByteSource } from '../source.js';
import { readStampFile } from '../stamp-file.js';
import type { Imprint, Subject } from '../stamp.js';

export interface Part {
  readonly hashed: Hashed;
  /** The length of the PDF's revision that it covers, if bytes follow. */
  readonly revisionEnd?: number | undefined;
  /** Why the value of the signature does not stand for the document. */
  readonly fault?: Outcome | null;
  /** The place of that signature among the signers. Absent unless the part is the value of a signature. */
  readonly signer?: number;
  /** The content time-stamps that this signature has signed. */
  readonly coveredTokens?: readonly Uint8Array[];
}

type HashedParts = AsyncGenerator<readonly [digest: string, part: Part], void>;

/** @throws DerError, LimitError, ReadError */
export async function* partsOf(name: string, source: ByteSource, hash: HashName): HashedParts {
  const file = await readStampFile(name, source);
  if (file?.is === 'cades') {
    const { data, trailingBytes } = file;
    const subject = data.content === null ? outcomes.contentMissing : new Content([data.content]);
    const signed = trailingBytes > 0 ? unstampedBytes(trailingBytes) : subject;
    yield* signatureValues(data, signed, hash, { hashed: SIGNED_CONTENT });
  }
  if (file !== null || !(await hasPdfHeader(source))) return;
  yield* earlierRevisions(source, hash);
  for await (const { contents, content, end, gap } of signedRevisions(source)) {
    const range: Part = {
      hashed: { kind: 'pdf', end, gap },
      revisionEnd: end < source.size ? end : undefined,
    };
    yield [hexOf(await content.digest(hash)), range];
    const data = unlessMalformed(() => readSignedData(contents));
    if (data && (data.content?.length ?? 0) === 0) yield* signatureValues(data, content, hash, range);
  }
}

/** One pass gives the digests of all. */
async function* earlierRevisions(source: ByteSource, hash: HashName): HashedParts {
  const hasher = createHasher(hash);
  let at = 0;
  for (const revisionEnd of await revisionEnds(source)) {
    while (at < revisionEnd) {
      const chunk = await source.read(at, Math.min(CHUNK_BYTES, revisionEnd - at));
      hasher.update(chunk);
      at += chunk.length;
    }
    yield [hexOf(hasher.copy().digest()), { hashed: { kind: 'pdf', end: revisionEnd }, revisionEnd }];
  }
}

async function* signatureValues(
  data: SignedData,
  subject: Subject,
  hash: HashName,
  signed: Part,
): HashedParts {
  requireFewSignatures(data.signers.length);
  for (const [signer, info] of data.signers.map(readSignerInfo).entries()) {
    const fault = await signatureFault(data, info, subject);
    // Copies, because a view would keep the whole file in memory.
    const coveredTokens = signedTokensOf(info).map((token) => new Uint8Array(token));
    yield [
      hexOf(await new Content([info.signature]).digest(hash)),
      { ...signed, fault, signer, coveredTokens },
    ];
  }
}

const TAB = 0x09;
const LF = 0x0a;
const CR = 0x0d;
const ESCAPE = 0x1b;
const SPACE = 0x20;

/** The line end with which a text file would match the imprint; null if there is none. @throws ReadError */
export async function matchingLineEnd(
  { hashOid, digest }: Imprint,
  source: ByteSource,
): Promise<'LF' | 'CR LF' | null> {
  const hash = hashNameOf(hashOid);
  if (hash === undefined) return null;
  const withLf = createHasher(hash);
  const withCrLf = createHasher(hash);
  const lf = new Uint8Array(Math.min(source.size, CHUNK_BYTES));
  const crLf = new Uint8Array(2 * lf.length);
  for (let at = 0; at < source.size; at += CHUNK_BYTES) {
    // One more byte shows whether a CR at the end of the chunk begins a line end.
    const bytes = await readBetween(source, at, at + CHUNK_BYTES + 1);
    if (bytes.includes(0)) return null;
    const { lfLength, crLfLength } = convertLineEnds(bytes, lf, crLf);
    withLf.update(lf.subarray(0, lfLength));
    withCrLf.update(crLf.subarray(0, crLfLength));
  }
  if (equalBytes(withLf.digest(), digest)) return 'LF';
  return equalBytes(withCrLf.digest(), digest) ? 'CR LF' : null;
}

/** Writes a chunk with either line end. A plain loop, because a call for each byte would take many times as long as the hashes. */
function convertLineEnds(
  bytes: Uint8Array,
  lf: Uint8Array,
  crLf: Uint8Array,
): { readonly lfLength: number; readonly crLfLength: number } {
  const end = Math.min(bytes.length, CHUNK_BYTES);
  let lfLength = 0;
  let crLfLength = 0;
  for (let at = 0; at < end; at++) {
    const byte = bytes[at] as number;
    if (byte === CR && bytes[at + 1] === LF) continue;
    if (byte === LF) crLf[crLfLength++] = CR;
    lf[lfLength++] = byte;
    crLf[crLfLength++] = byte;
  }
  return { lfLength, crLfLength };
}

/** OpenSSL reads a line in pieces of this length, and takes each as a string that ends at its first NUL. */
const PIECE_BYTES = 1_023;

/**
 * The file with CR LF at the end of each line, which is what S/MIME and `openssl cms` without `-binary` sign (RFC 8551 §3.1.1).
 * In anything but text, other line ends would be other data, so the signature then proves too little.
 */
export async function canonicalText(
  source: ByteSource,
): Promise<{ readonly content: Content; readonly isText: boolean } | null> {
  if (source.size > MAX_CADES_BYTES) return null;
  const bytes = await source.read(0, source.size);
  const text = new Uint8Array(2 * bytes.length);
  let length = 0;
  for (let at = 0; at < bytes.length && bytes[at] !== 0;) {
    const window = bytes.subarray(at, at + PIECE_BYTES);
    const piece = window.subarray(0, window.indexOf(LF) + 1 || window.length);
    const string = piece.includes(0) ? piece.subarray(0, piece.indexOf(0)) : piece;
    const line = string.subarray(0, string.findLastIndex((byte) => byte !== CR && byte !== LF) + 1);
    for (const part of string.at(-1) === LF ? [line, [CR, LF]] : [line]) {
      text.set(part, length);
      length += part.length;
    }
    at += piece.length;
  }
  // In UTF-16, a CR more or less shifts all later characters.
  const isUtf16 = ['fffe', 'feff'].includes(hexOf(bytes.subarray(0, 2)));
  const isText =
    !(await hasPdfHeader(source)) &&
    !isUtf16 &&
    bytes.every((byte, i) =>
      byte === CR ? bytes[i + 1] === LF : byte >= SPACE || (byte >= TAB && byte < CR) || byte === ESCAPE,
    );
  return { content: new Content([text.subarray(0, length)]), isText };
}
