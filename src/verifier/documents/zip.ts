/** Lists the files in a ZIP file (PKWARE's APPNOTE 6.3, with ZIP64). Each is unpacked in memory when it is opened, and never written. */

import { equalBytes } from '#base/bytes.js';
import { inflate } from '#base/inflate.js';
import { MAX_OF_ZIP } from '#evidence/validity/containers.js';
import { LimitError, ZIP_LIMITS } from './limits.js';
import { decodeName, endingOf, isSkippedName, isValidationName } from './names.js';
import {
  bytesSource,
  CHUNK_BYTES,
  readBetween,
  ReadError,
  withOpenFile,
  type ByteSource,
  type DocumentFile,
} from './source.js';

/** The signature of each kind of record, and the length of its fixed part. */
const LOCAL = { signature: 0x04034b50, length: 30 };
const CENTRAL = { signature: 0x02014b50, length: 46 };
const END = { signature: 0x06054b50, length: 22 };
const END_64 = { signature: 0x06064b50, length: 56 };
const LOCATOR_64 = { signature: 0x07064b50, length: 20 };
const MAX_COMMENT = 0xffff;
/** A field with this value has its real one in the extra field of ZIP64. */
const IN_EXTRA = 0xffffffff;
/** The identifiers of extra fields. */
const ZIP_64 = 0x0001;
const UNICODE_PATH = 0x7075;
const STORED = 0;
const DEFLATED = 8;
/** A flag of a local header: its sizes follow the data. */
const HAS_DESCRIPTOR = 0x08;
/** The type of a file in the upper four bits of a Unix mode. */
const SYMBOLIC_LINK = 0xa;

interface Named {
  readonly name: Uint8Array;
  readonly extra: Uint8Array;
}

/** What the directory says about a file. */
interface Listed extends Named {
  readonly isEncrypted: boolean;
  readonly isLink: boolean;
  readonly method: number;
  readonly crc: number;
  readonly size: number;
  readonly packedSize: number;
  readonly offset: number;
}

interface Entry extends Listed {
  readonly local: Named;
  /** The offset of its data. */
  readonly start: number;
}

const damaged = (): ReadError => new ReadError('the ZIP file is damaged or incomplete');

/** Little-endian. @throws ReadError */
function numberAt(bytes: Uint8Array, at: number, length: 2 | 4 | 8): number {
  if (at < 0 || at + length > bytes.length) throw damaged();
  return bytes.subarray(at, at + length).reduceRight((value, byte) => value * 256 + byte, 0);
}

const isRecord = (bytes: Uint8Array, at: number, { signature, length }: typeof END): boolean =>
  at >= 0 && at + length <= bytes.length && numberAt(bytes, at, 4) === signature;

/** Their names continue that of the ZIP file, as if it were a folder. @throws ReadError, LimitError */
export async function filesInZip(zip: DocumentFile): Promise<readonly DocumentFile[]> {
  const entries = await withOpenFile(zip, readEntries);
  return entries.flatMap((entry) => {
    const name = `${zip.name}/${nameOf(entry)}`;
    // A file of certificates or CRLs beyond its limit is not read, so unpacking it would only cost memory.
    const maxBytes = isValidationName(name) ? MAX_OF_ZIP.bytes : ZIP_LIMITS.entryBytes;
    const open = (): Promise<ByteSource> =>
      withOpenFile(zip, (source) => unpack(source, entry, maxBytes)).then(bytesSource);
    return name.endsWith('/') && entry.size === 0
      ? []
      : [{ name, open, ...(zip.memory && { memory: zip.memory.forPart() }) }];
  });
}

/** Programs find a file by the directory, by its local header, or by both. All must find the same bytes. */
async function readEntries(source: ByteSource): Promise<readonly Entry[]> {
  const directory = await readDirectory(source);
  const listed = parseDirectory(directory.bytes);
  if (
    listed.reduce((sum, { size, packedSize }) => sum + Math.max(size, packedSize), 0) > ZIP_LIMITS.totalBytes
  )
    throw new LimitError(`${ZIP_LIMITS.totalBytes / 1e9} GB in a ZIP file`);
  const entries: Entry[] = [];
  let headerBytes = 0;
  for (const one of listed) {
    const entry = await withLocalHeader(source, one);
    requireFewNames((headerBytes += entry.start - entry.offset));
    entries.push(entry);
  }
  let end = 0;
  for (const { offset, start, packedSize } of entries.toSorted((a, b) => a.offset - b.offset)) {
    await requireNoEntry(source, end, offset);
    end = Math.max(end, start + packedSize);
  }
  await requireNoEntry(source, end, directory.start);
  return entries;
}

async function withLocalHeader(source: ByteSource, listed: Listed): Promise<Entry> {
  const { offset, method, packedSize } = listed;
  const header = await readBetween(source, offset, offset + LOCAL.length);
  if (!isRecord(header, 0, LOCAL)) throw damaged();
  const nameLength = numberAt(header, 26, 2);
  const start = offset + LOCAL.length + nameLength + numberAt(header, 28, 2);
  const rest = await readBetween(source, offset + LOCAL.length, start);
  const local = { name: rest.subarray(0, nameLength), extra: rest.subarray(nameLength) };
  const localSize = (): number =>
    numberAt(header, 18, 4) === IN_EXTRA ? wideNumber(local.extra, 1) : numberAt(header, 18, 4);
  const statesSize = (numberAt(header, 6, 2) & HAS_DESCRIPTOR) === 0;
  if (numberAt(header, 8, 2) !== method || (statesSize && localSize() !== packedSize)) throw damaged();
  return { ...listed, local, start };
}

/** A program that reads from the front would unpack an entry that the directory leaves out. */
async function requireNoEntry(source: ByteSource, start: number, end: number): Promise<void> {
  for (let at = start; at + LOCAL.length <= end; at += CHUNK_BYTES) {
    const chunk = await readBetween(source, at, Math.min(end, at + CHUNK_BYTES + LOCAL.length));
    if (new TextDecoder('latin1').decode(chunk).includes('PK\x03\x04'))
      throw new ReadError('the ZIP file holds a file that its directory does not list');
  }
}

function requireFewNames(bytes: number): void {
  if (bytes > ZIP_LIMITS.directoryBytes)
    throw new LimitError(`${ZIP_LIMITS.directoryBytes / 1e6} MB of names in a ZIP file`);
}

/** Only after decoding, because the second byte of 表 or ソ in Shift_JIS is that of a backslash. */
const withSlashes = (name: string): string => name.replaceAll('\\', '/');

/**
 * The names under which programs unpack an entry, the best first. An extra field may give the name in UTF-8
 * (APPNOTE §4.6.9), and its checksum shows whether a program has renamed the file since. Many programs ignore
 * that field, some take the last of several, and many end a name at a zero byte.
 */
function namesOf({ name, extra }: Named): readonly string[] {
  const inUnicode = extraFields(extra, UNICODE_PATH)
    .filter((field) => field.length > 5 && field[0] === 1 && numberAt(field, 1, 4) === crc32(name))
    .map((field) => new TextDecoder().decode(field.subarray(5)));
  return [...inUnicode, decodeName(name)]
    .flatMap((one) => [one.split('\0', 1)[0] ?? '', one])
    .map(withSlashes);
}

/** No name may hide a file that some program unpacks as a document. */
function nameOf(entry: Entry): string {
  const names = namesOf(entry);
  const shown = [...names, ...namesOf(entry.local)].filter((name) => !isSkippedName(name));
  return shown.find((name) => !name.includes('\ufffd')) ?? shown.at(-1) ?? (names[0] as string);
}

/** The ending decides which stamps date a file, so all programs must see the same one. */
function hasOneName(entry: Entry): boolean {
  const { local } = entry;
  const names = [...namesOf(entry), ...namesOf(local)];
  const endings = new Set(names.map(asciiEndingOf));
  // Programs unpack `a.html/.` as `a.html`, or invent a name.
  const isMisleading = (name: string): boolean => /\0|\/[. ]+$/.test(name);
  return equalBytes(local.name, entry.name) && endings.size === 1 && !names.some(isMisleading);
}

/** An unknown code page garbles other endings, and no program is registered for them. */
const asciiEndingOf = (name: string): string | undefined => /^[\w~-]+$/.exec(endingOf(name) ?? '')?.[0];

async function readDirectory(
  source: ByteSource,
): Promise<{ readonly start: number; readonly bytes: Uint8Array }> {
  const tail = await readBetween(
    source,
    source.size - MAX_COMMENT - END.length - LOCATOR_64.length,
    source.size,
  );
  const at = tail.findLastIndex((_, i) => isRecord(tail, i, END));
  if (at === -1) throw damaged();
  let length = numberAt(tail, at + 12, 4);
  let start = numberAt(tail, at + 16, 4);
  let end = source.size - tail.length + at;
  if (isRecord(tail, at - LOCATOR_64.length, LOCATOR_64)) {
    // Some programs follow the locator, some expect the record just before it, and some ignore both.
    end -= LOCATOR_64.length + END_64.length;
    const record = await readBetween(source, end, end + END_64.length);
    const isLocated = numberAt(tail, at - LOCATOR_64.length + 8, 8) === end;
    if (!isLocated || !isRecord(record, 0, END_64) || !agrees(tail.subarray(at), record)) throw damaged();
    length = numberAt(record, 40, 8);
    start = numberAt(record, 48, 8);
  }
  // Programs differ in whether they find the directory by its start or by its end, and all must see the same files.
  if (start + length !== end) throw damaged();
  requireFewNames(length);
  return { start, bytes: await readBetween(source, start, end) };
}

/** The offset and length of each number in the end record, and in that of ZIP64. */
const END_FIELDS = [
  [4, 2, 16, 4],
  [6, 2, 20, 4],
  [8, 2, 24, 8],
  [10, 2, 32, 8],
  [12, 4, 40, 8],
  [16, 4, 48, 8],
] as const;

/** A number of all ones leaves its value to ZIP64. */
const agrees = (end: Uint8Array, end64: Uint8Array): boolean =>
  END_FIELDS.every(([at, length, at64, length64]) =>
    [256 ** length - 1, numberAt(end64, at64, length64)].includes(numberAt(end, at, length)),
  );

function parseDirectory(directory: Uint8Array): readonly Listed[] {
  const entries: Listed[] = [];
  for (let at = 0; at < directory.length;) {
    if (!isRecord(directory, at, CENTRAL)) throw damaged();
    if (entries.length === ZIP_LIMITS.entries)
      throw new LimitError(`${ZIP_LIMITS.entries} files in a ZIP file`);
    const field = (offset: number, length: 2 | 4): number => numberAt(directory, at + offset, length);
    const nameEnd = at + CENTRAL.length + field(28, 2);
    const extra = directory.subarray(nameEnd, nameEnd + field(30, 2));
    let widened = 0;
    const wideField = (offset: number): number =>
      field(offset, 4) === IN_EXTRA ? wideNumber(extra, widened++) : field(offset, 4);
    entries.push({
      name: directory.subarray(at + CENTRAL.length, nameEnd),
      extra,
      isEncrypted: (field(8, 2) & 1) === 1,
      isLink: field(40, 2) >> 12 === SYMBOLIC_LINK,
      method: field(10, 2),
      crc: field(16, 4),
      // These three are read in the order of the extra field.
      size: wideField(24),
      packedSize: wideField(20),
      offset: wideField(42),
    });
    at = nameEnd + field(30, 2) + field(32, 2);
    if (at > directory.length) throw damaged();
  }
  return entries;
}

const wideNumber = (extra: Uint8Array, index: number): number =>
  numberAt(extraFields(extra, ZIP_64)[0] ?? new Uint8Array(), 8 * index, 8);

function extraFields(extra: Uint8Array, id: number): readonly Uint8Array[] {
  const fields: Uint8Array[] = [];
  for (let at = 0; at + 4 <= extra.length;) {
    const end = at + 4 + numberAt(extra, at + 2, 2);
    if (numberAt(extra, at, 2) === id) fields.push(extra.subarray(at + 4, end));
    at = end;
  }
  return fields;
}

async function unpack(source: ByteSource, entry: Entry, maxBytes: number): Promise<Uint8Array> {
  const { isEncrypted, isLink, method, crc, size, packedSize, start } = entry;
  const refusal = (cause: string): ReadError => new ReadError(`${cause}; unpack the ZIP file first`);
  if (isEncrypted) throw refusal('it has a password');
  if (isLink) throw refusal('it is a symbolic link');
  if (method !== STORED && method !== DEFLATED) throw refusal('it is not compressed with Deflate');
  if (Math.max(size, packedSize) > maxBytes) throw refusal(`it is larger than ${maxBytes / 1e6} MB`);
  if (!hasOneName(entry)) throw new ReadError('the ZIP file gives it two different names');
  const packed = await readBetween(source, start, start + packedSize);
  const bytes = method === STORED ? packed : inflate(packed, size);
  // Without the checksum, a damaged download would be reported as an altered document.
  if (typeof bytes === 'string' || bytes.length !== size || crc32(bytes) !== crc) throw damaged();
  return bytes;
}

const crcTable = Int32Array.from({ length: 256 }, (_, value) => {
  for (let bit = 0; bit < 8; bit++) value = (value >>> 1) ^ (value & 1 ? 0xedb88320 : 0);
  return value;
});

function crc32(bytes: Uint8Array): number {
  let crc = -1;
  for (let i = 0; i < bytes.length; i++)
    crc = (crc >>> 8) ^ (crcTable[(crc ^ (bytes[i] as number)) & 0xff] as number);
  return ~crc >>> 0;
}
