/**
 * Finds the signatures and time-stamps of a PDF (ISO 32000-2 §12.8) for the check of documents, and compares each with the bytes it covers.
 *
 * A signature dictionary names those bytes in `/ByteRange`, and holds the signature in `/Contents`. The dictionary is never compressed,
 * because its range refers to its own place in the file. So this file scans for `/ByteRange` and reads no cross-reference table, and a
 * damaged or misleading table cannot hide a stamp.
 */

import { berElementAt } from '#base/ber.js';
import { bytesOf, equalBytes, hexOf, latin1Of } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DerError, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { findHiddenStamps } from './hidden-stamps.js';
import { latin1 } from './objects.js';
import { unescapeName } from './parser.js';
import { SHA_1 } from '#evidence/token/algorithms.js';
import { unlessMalformed } from '#evidence/token/tst-info.js';
import type { Gap, Hashed } from '../hashed.js';
import { checkSignatures } from '../signatures/cades.js';
import { LimitError, MAX_CONTENTS_DIGITS, requireFewSignatures } from '../limits.js';
import { outcomeOfError, outcomes } from '../outcomes.js';
import { readSignedData } from '../signatures/signed-data.js';
import { CHUNK_BYTES, Content, readBetween, sliceOf, type ByteSource } from '../source.js';
import {
  compareDigest,
  checkStampToken,
  isFinding,
  withCarried,
  withHashed,
  type Found,
  type Subject,
} from '../stamp.js';

interface ByteRange {
  /** Where the key stands in the file. */
  readonly at: number;
  readonly numbers: readonly number[];
}

const KEY = bytesOf('/ByteRange');
/** The room for a key with its white space and its array. */
const ENTRY_BYTES = 256;
/** The room for the entries of a signature dictionary other than `/Contents`. */
const DICTIONARY_BYTES = 65_536;

export const hasPdfHeader = async (source: ByteSource, at = 0): Promise<boolean> =>
  latin1Of(await readBetween(source, at, at + 5)) === '%PDF-';

/** @param headerAt where `%PDF-` stands @throws LimitError, ReadError */
export async function findPdfStamps(source: ByteSource, headerAt: number): Promise<readonly Found[]> {
  const ranges = await findRanges(source);
  const { signatures, usageRights, unopened, store = [] } = await findHiddenStamps(source);
  const keyOf = (contents: Uint8Array): string => hexOf(sha256(contents));
  const all = [] as Found[];
  const seen = new Set<string>();
  const checkField = async (contents: Uint8Array, subject: Subject): Promise<readonly Found[]> => {
    if (signatures.length > 0) seen.add(keyOf(contents));
    const found = await checkContents(contents, subject);
    // Adobe's signature that unlocks a form for filling in expects the form to change.
    return usageRights !== null && equalBytes(contents, usageRights) ? found.filter(isFinding) : found;
  };
  const add = (found: readonly Found[], end = source.size): void => {
    all.push(...found.map((one) => ({ ...one, revisionEnd: end < source.size ? end : undefined })));
    requireFewSignatures(all.filter(isFinding).length);
  };
  for (const range of ranges) {
    const revision = await revisionOf(source, range);
    const end = revision?.end ?? (await endOfDamaged(source, range));
    const contents = revision?.contents ?? (await misplacedContents(source, range, headerAt));
    if (contents === 'unreadable' || (contents === null && end !== undefined))
      add([outcomes.contentsUnreadable], end);
    else if (contents !== null && !isEmpty(contents)) {
      const checked = await checkField(contents, revision?.content ?? outcomes.rangeWrong);
      const hashed = revision && hashedBytesOf(revision, source.size);
      const found = hashed === null ? checked : checked.map((one) => withHashed(one, hashed));
      // A stamp that was overwritten to look like a signature would turn a later edit into a mere warning.
      const isDisguised = !found.some(isFinding) && (await isDocumentStamp(source, range));
      add(isDisguised ? [outcomeOfError(new DerError('a document time-stamp holds no token'))] : found, end);
    } else if (
      contents !== null &&
      (end !== undefined || leavesOut(range, contents) || (await isDocumentStamp(source, range)))
    )
      add([outcomes.contentsEmpty], end);
  }
  // A program that saves a PDF anew may compress its signatures, whose ranges then fit no longer.
  requireFewSignatures(signatures.length);
  for (const contents of signatures)
    if (!isEmpty(contents) && !seen.has(keyOf(contents)))
      add(await checkField(contents, outcomes.rangeWrong));
  return [...all.map((one) => withCarried(one, store)), ...(unopened === null ? [] : [unopened])];
}

function hashedBytesOf({ contents, end, gap }: Revision, fileSize: number): Hashed {
  // With line ends between them, the digits of the string could be read as the rows of a table.
  const isUnbroken = gap.end - gap.start === 2 * contents.length + '<>'.length;
  const padding = unlessMalformed(() => contents.subarray(berElementAt(contents, 0).end));
  const leavesOutOnlyItself = end === fileSize && isUnbroken && padding !== null && isEmpty(padding);
  return { kind: 'pdf', end, gap, leavesOutOnlyItself };
}

/** A loop, because a callback for each zero of the reserved space costs a fiftieth of a check. */
function isEmpty(contents: Uint8Array): boolean {
  for (const byte of contents) if (byte !== 0) return false;
  return true;
}

/** Tells an erased signature from the space that is reserved for one, whose range has only placeholders. */
const leavesOut = ({ numbers: [, gapStart = 0, gapEnd = 0] }: ByteRange, contents: Uint8Array): boolean =>
  gapEnd - gapStart === 2 * contents.length + '<>'.length;

/** Whether the object that holds the range calls itself a document time-stamp. */
async function isDocumentStamp(
  source: ByteSource,
  { at, numbers: [, gapStart = 0, gapEnd = 0] }: ByteRange,
): Promise<boolean> {
  const reach = Math.min(Math.max(gapEnd - gapStart || 0, 0), MAX_CONTENTS_DIGITS) + DICTIONARY_BYTES;
  const before = latin1.decode(await readBetween(source, at - reach, at));
  const after = latin1.decode(await readBetween(source, at, at + reach));
  const object = before.slice(before.lastIndexOf('endobj') + 1) + (after.split('endobj', 1)[0] ?? '');
  return /\/Type\s*\/DocTimeStamp|\/SubFilter\s*\/ETSI\.RFC3161/.test(unescapeName(object));
}

/** The revisions that a signature or a document time-stamp covers. @throws LimitError, ReadError */
export async function* signedRevisions(source: ByteSource): AsyncGenerator<Revision, void> {
  for (const range of await findRanges(source)) {
    const revision = await revisionOf(source, range);
    if (revision !== null) yield revision;
  }
}

/** The stamps and signatures whose ranges fit, without hashing the document. @throws LimitError, ReadError */
export async function findUncompared(source: ByteSource): Promise<readonly Found[]> {
  const found: Found[] = [];
  for await (const { contents } of signedRevisions(source))
    found.push(...(await checkContents(contents, outcomes.contentMissing)));
  return found;
}

/** For Horspool's search: how far the key can move on, by the byte under its end. */
const shifts = new Uint8Array(256).fill(KEY.length);
KEY.subarray(0, -1).forEach((byte, i) => (shifts[byte] = KEY.length - 1 - i));

function indexOfKey(bytes: Uint8Array, from: number): number {
  const last = KEY.length - 1;
  for (let at = from; at + last < bytes.length; at += shifts[bytes[at + last] as number] as number) {
    let i = last;
    while (i >= 0 && bytes[at + i] === KEY[i]) i--;
    if (i < 0) return at;
  }
  return -1;
}

/** Comments and NUL count as white space. */
const syntaxOf = (bytes: Uint8Array): string =>
  latin1Of(bytes)
    .replace(/%[^\r\n]*[\r\n]/g, ' ')
    .replaceAll('\0', ' ');

/** A later revision may repeat a signature dictionary, so each range is returned once. */
async function findRanges(source: ByteSource): Promise<readonly ByteRange[]> {
  const ranges = new Map<string, ByteRange>();
  for (let start = 0; start < source.size; start += CHUNK_BYTES) {
    const chunk = await readBetween(source, start, start + CHUNK_BYTES + ENTRY_BYTES);
    for (
      let at = indexOfKey(chunk, 0);
      at !== -1 && at < CHUNK_BYTES;
      at = indexOfKey(chunk, at + KEY.length)
    ) {
      const array = /^\s*\[([-+\d\s]+)/.exec(
        syntaxOf(chunk.subarray(at + KEY.length, at + ENTRY_BYTES)),
      )?.[1];
      const numbers = array?.trim().split(/\s+/).map(Number);
      if (numbers === undefined || ranges.has(numbers.join())) continue;
      requireFewSignatures(ranges.set(numbers.join(), { at: start + at, numbers }).size);
    }
  }
  return [...ranges.values()];
}

interface Revision {
  /** The decoded `/Contents`. */
  readonly contents: Uint8Array;
  readonly content: Content;
  readonly end: number;
  readonly gap: Gap;
}

interface LeftOut {
  readonly gapStart: number;
  readonly gapEnd: number;
  /** Of the range. */
  readonly end: number;
  /** The key of the entry that the range leaves out. */
  readonly key: string | undefined;
}

/** Null unless the range starts at 0, lies within the file, and covers its own entry. */
async function gapOf(source: ByteSource, { at, numbers }: ByteRange): Promise<LeftOut | null> {
  const [start, gapStart = 0, gapEnd = 0, rest = 0] = numbers;
  const end = gapEnd + rest;
  const isOrdered =
    start === 0 && gapStart > 0 && gapStart < gapEnd && gapEnd < end && at < end && end <= source.size;
  if (numbers.length !== 4 || !isOrdered) return null;
  const before = await readBetween(source, gapStart - ENTRY_BYTES, gapStart);
  return { gapStart, gapEnd, end, key: /\/(\w+)\s*$/.exec(syntaxOf(before))?.[1] };
}

/** Where the revision of a damaged signature ends. Undefined if its range ends no revision, as after the file was saved anew. */
async function endOfDamaged(source: ByteSource, range: ByteRange): Promise<number | undefined> {
  const gap = await gapOf(source, range);
  if (gap === null || gap.key === 'MAC') return undefined;
  const tail = latin1Of(await readBetween(source, gap.end - ENTRY_BYTES, gap.end));
  return /%%EOF[\s\0]*$/.test(tail) ? gap.end : undefined;
}

/** Null unless the range leaves out exactly the `/Contents` string. Any other gap could hold pages. */
async function revisionOf(source: ByteSource, range: ByteRange): Promise<Revision | null> {
  const gap = await gapOf(source, range);
  if (gap?.key !== 'Contents') return null;
  const { gapStart, gapEnd, end } = gap;
  const string = readHexString(
    await readBetween(source, gapStart, Math.min(gapEnd, gapStart + MAX_CONTENTS_DIGITS + 2)),
  );
  if (string?.length !== gapEnd - gapStart) return null;
  return {
    contents: string.value,
    content: new Content([sliceOf(source, 0, gapStart), sliceOf(source, gapEnd, end)]),
    end,
    gap: { start: gapStart, end: gapEnd },
  };
}

const WHITE_SPACE = 16;
const OTHER = 17;
const digitValues = Uint8Array.from({ length: 256 }, (_, byte) => {
  const value = parseInt(String.fromCharCode(byte), 16);
  return !Number.isNaN(value) ? value : [0, 9, 10, 12, 13, 32].includes(byte) ? WHITE_SPACE : OTHER;
});

/** Reads the `<…>` with which the bytes begin. `length` includes the brackets. */
function readHexString(bytes: Uint8Array): { readonly value: Uint8Array; readonly length: number } | null {
  if (bytes[0] !== 0x3c) return null;
  const value = new Uint8Array(bytes.length >> 1);
  for (let at = 1, digits = 0; at < bytes.length; at++) {
    // Most of the string is the zeros that fill the reserved space, and `value` begins as zeros.
    if (bytes[at] === 0x30 && at <= MAX_CONTENTS_DIGITS) {
      digits++;
      continue;
    }
    const digit = digitValues[bytes[at] as number] as number;
    if (digit === OTHER)
      return bytes[at] === 0x3e ? { value: value.subarray(0, (digits + 1) >> 1), length: at + 1 } : null;
    if (at > MAX_CONTENTS_DIGITS) throw new LimitError(`${MAX_CONTENTS_DIGITS / 2e6} MB for a signature`);
    if (digit === WHITE_SPACE) continue;
    value[digits >> 1] = digits % 2 === 0 ? digit << 4 : (value[digits >> 1] as number) | digit;
    digits++;
  }
  return null;
}

/** Looks for the `/Contents` in the object of a range that does not fit, as after an editor has moved bytes. Null if it has none. */
async function misplacedContents(
  source: ByteSource,
  { at, numbers }: ByteRange,
  headerAt: number,
): Promise<Uint8Array | 'unreadable' | null> {
  const [, gapStart = 0, gapEnd = 0] = numbers;
  const reach =
    Math.min(Math.max(gapEnd - gapStart || 0, CHUNK_BYTES), MAX_CONTENTS_DIGITS) + DICTIONARY_BYTES;
  const start = Math.max(0, at - reach);
  const bytes = await readBetween(source, start, at + reach);
  const text = new TextDecoder('latin1').decode(bytes);
  // The object begins after the previous object or, if it is the first of its revision, after the trailer of the previous revision.
  const from =
    Math.max(text.lastIndexOf('endobj', at - start), text.lastIndexOf('startxref', at - start)) + 1;
  // The MAC of ISO/TS 32004 has its range in a trailer, which ends with its revision.
  const key = /\/Contents\s*(?=[<(])|endobj|startxref\s+\d+\s+%%EOF/.exec(text.slice(from));
  if (key?.[0].startsWith('/Contents') !== true) return null;
  const stringAt = from + key.index + key[0].length;
  // The range of an attached PDF counts from that file's own header.
  const origin = start + stringAt - gapStart;
  if (origin > headerAt && (await hasPdfHeader(source, origin))) return null;
  return readHexString(bytes.subarray(stringAt))?.value ?? 'unreadable';
}

async function checkContents(contents: Uint8Array, subject: Subject): Promise<readonly Found[]> {
  // The signature of adbe.x509.rsa_sha1 holds no stamp, and states no digest.
  if (contents[0] === Tag.octetString)
    return [{ comparison: 'answer' in subject ? 'differs' : 'impossible' }];
  try {
    const data = readSignedData(contents);
    if (data.contentType === oids.timeStampToken)
      return [await checkStampToken('document', data.bytes, (imprint) => compareDigest(imprint, subject))];
    if (data.signers.length === 0) return [{ comparison: 'impossible' }];
    if (data.content === null || data.content.length === 0)
      return await checkSignatures({ ...data, content: null }, subject);
    // adbe.pkcs7.sha1 signs the digest of the range instead of the range.
    const fault = await compareDigest({ hashOid: SHA_1, digest: data.content }, subject);
    return await checkSignatures(data, new Content([data.content]), fault);
  } catch (error) {
    // The other signatures of the file are still checked.
    if (error instanceof DerError) return [outcomeOfError(error)];
    throw error;
  }
}
