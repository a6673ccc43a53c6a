/** Lists the files in a ZIP file (PKWARE's APPNOTE 6.3, with ZIP64). Each is unpacked in memory when it is opened, and never written. */

import { equalBytes } from '#base/bytes.js';
import { inflate } from '#base/inflate.js';
import { MAX_OF_ZIP } from '#evidence/validity/containers.js';
import { LimitError, ZIP_LIMITS } from './limits.js';
import { decodeName, endingOf, isSkippedName, isValidationName } from './names.js';
import {
  bytesSource,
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

interface Entry {
  readonly name: Uint8Array;
  readonly extra: Uint8Array;
  readonly isEncrypted: boolean;
  readonly method: number;
  readonly crc: number;
  readonly size: number;
  readonly packedSize: number;
  readonly offset: number;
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
  const entries = await withOpenFile(zip, async (source) => readEntries(await readDirectory(source)));
  if (
    entries.reduce((sum, { size, packedSize }) => sum + Math.max(size, packedSize), 0) > ZIP_LIMITS.totalBytes
  )
    throw new LimitError(`${ZIP_LIMITS.totalBytes / 1e9} GB in a ZIP file`);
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

/** Only after decoding, because the second byte of 表 or ソ in Shift_JIS is that of a backslash. */
const withSlashes = (name: string): string => name.replaceAll('\\', '/');

/**
 * The names under which programs unpack an entry, the best first. An extra field may give the name in UTF-8
 * (APPNOTE §4.6.9), and its checksum shows whether a program has renamed the file since. Many programs ignore
 * that field, some take the last of several, and many end a name at a zero byte.
 */
function namesOf({ name, extra }: Pick<Entry, 'name' | 'extra'>): readonly string[] {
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
  const shown = names.filter((name) => !isSkippedName(name));
  return shown.find((name) => !name.includes('\ufffd')) ?? shown.at(-1) ?? (names[0] as string);
}

/** The ending decides which stamps date a file, so all programs must see the same one. */
function hasOneName(entry: Entry, local: Pick<Entry, 'name' | 'extra'>): boolean {
  const names = [...namesOf(entry), ...namesOf(local)];
  const endings = new Set(names.map(asciiEndingOf));
  // Programs unpack `a.html/.` as `a.html`, or invent a name.
  const isMisleading = (name: string): boolean => /\0|\/[. ]+$/.test(name);
  return equalBytes(local.name, entry.name) && endings.size === 1 && !names.some(isMisleading);
}

/** An unknown code page garbles other endings, and no program is registered for them. */
const asciiEndingOf = (name: string): string | undefined => /^[\w~-]+$/.exec(endingOf(name) ?? '')?.[0];

async function readDirectory(source: ByteSource): Promise<Uint8Array> {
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
    end = numberAt(tail, at - LOCATOR_64.length + 8, 8);
    const record = await readBetween(source, end, end + END_64.length);
    if (!isRecord(record, 0, END_64)) throw damaged();
    length = numberAt(record, 40, 8);
    start = numberAt(record, 48, 8);
  }
  // Programs differ in whether they find the directory by its start or by its end, and all must see the same files.
  if (start + length !== end) throw damaged();
  if (length > ZIP_LIMITS.directoryBytes)
    throw new LimitError(`${ZIP_LIMITS.directoryBytes / 1e6} MB of names in a ZIP file`);
  return readBetween(source, start, end);
}

function readEntries(directory: Uint8Array): readonly Entry[] {
  const entries: Entry[] = [];
  for (let at = 0; at < directory.length;) {
    if (!isRecord(directory, at, CENTRAL)) throw damaged();
    if (entries.length === ZIP_LIMITS.entries)
      throw new LimitError(`${ZIP_LIMITS.entries} files in a ZIP file`);
    const field = (offset: number, length: 2 | 4): number => numberAt(directory, at + offset, length);
    const nameEnd = at + CENTRAL.length + field(28, 2);
    const extra = directory.subarray(nameEnd, nameEnd + field(30, 2));
    let widened = 0;
    const wideField = (offset: number): number =>
      field(offset, 4) === IN_EXTRA
        ? numberAt(extraFields(extra, ZIP_64)[0] ?? new Uint8Array(), 8 * widened++, 8)
        : field(offset, 4);
    entries.push({
      name: directory.subarray(at + CENTRAL.length, nameEnd),
      extra,
      isEncrypted: (field(8, 2) & 1) === 1,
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

/** A missing field is an empty one. */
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
  const { isEncrypted, method, crc, size, packedSize, offset } = entry;
  const refusal = (cause: string): ReadError => new ReadError(`${cause}; unpack the ZIP file first`);
  if (isEncrypted) throw refusal('it has a password');
  if (method !== STORED && method !== DEFLATED) throw refusal('it is not compressed with Deflate');
  if (Math.max(size, packedSize) > maxBytes) throw refusal(`it is larger than ${maxBytes / 1e6} MB`);
  const header = await readBetween(source, offset, offset + LOCAL.length);
  if (!isRecord(header, 0, LOCAL)) throw damaged();
  const nameLength = numberAt(header, 26, 2);
  const start = offset + LOCAL.length + nameLength + numberAt(header, 28, 2);
  const local = await readBetween(source, offset + LOCAL.length, start);
  if (!hasOneName(entry, { name: local.subarray(0, nameLength), extra: local.subarray(nameLength) }))
    throw new ReadError('the ZIP file gives it two different names');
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
