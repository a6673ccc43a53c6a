/**
 * Gives a closed tree database as many tables as a much larger one has. They are hard links to one real table, which the engine's manifest
 * lists under keys that nobody reads. Both engines keep that manifest in LevelDB's log format.
 */

import { appendFileSync, copyFileSync, linkSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, extname, join } from 'node:path';

const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;
const FRAGMENT = { full: 1, first: 2, middle: 3, last: 4 };
const TAG = { nextFileNumber: 3, levelDbFile: 7, rocksDbFile: 100 };
/** ext4 allows 65,000 links to a file. */
const LINKS_PER_FILE = 20_000;

const varint = (n: number): number[] => (n < 128 ? [n] : [(n % 128) + 128, ...varint(Math.floor(n / 128))]);

function maskedCrc32c(bytes: Uint8Array): number {
  let crc = -1;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return (((~crc >>> 15) | (~crc << 17)) + 0xa282ead8) >>> 0;
}

function appendRecord(manifest: string, record: Buffer): void {
  for (let done = 0; done < record.length;) {
    const room = BLOCK_BYTES - (statSync(manifest).size % BLOCK_BYTES);
    if (room < HEADER_BYTES) {
      appendFileSync(manifest, Buffer.alloc(room));
      continue;
    }
    const part = record.subarray(done, done + room - HEADER_BYTES);
    const isFirst = done === 0;
    const isLast = (done += part.length) === record.length;
    const fragment = Buffer.concat([Buffer.alloc(HEADER_BYTES), part]);
    fragment.writeUInt16LE(part.length, 4);
    fragment[6] = isFirst ? FRAGMENT[isLast ? 'full' : 'first'] : FRAGMENT[isLast ? 'last' : 'middle'];
    fragment.writeUInt32LE(maskedCrc32c(fragment.subarray(6)));
    appendFileSync(manifest, fragment);
  }
}

/** A length, a key just below those of the tree, and the engine's suffix for a value with sequence number 1. */
function internalKey(position: number, part: number): number[] {
  const key = Buffer.alloc(18);
  key.write('s');
  key.writeUInt32BE(position, 5);
  key.set([part, 1, 1], 9);
  return [key.length, ...key];
}

/** @param model the path of one of the tree's tables @param usedBytes of the real tables */
export function padTables(model: string, count: number, usedBytes: number): void {
  const tree = dirname(model);
  const { size } = statSync(model);
  const isRocksDb = extname(model) === '.sst';
  const levelBytes = (level: number): number => (isRocksDb ? 256 : 10) * 2 ** 20 * 10 ** (level - 1);
  const first = Math.max(...readdirSync(tree).map((name) => Number(/\d+/.exec(name)?.[0] ?? 0))) + 10;
  const pathOf = (n: number): string => join(tree, String(first + n).padStart(6, '0') + extname(model));
  const edits = [[TAG.nextFileNumber, ...varint(first + count)]];
  for (let n = 0, level = 1, used = usedBytes; n < count; n++) {
    if (n % LINKS_PER_FILE === 0) copyFileSync(model, pathOf(n));
    else linkSync(pathOf(n - (n % LINKS_PER_FILE)), pathOf(n));
    for (used += size; used > levelBytes(level); level++) used -= levelBytes(level);
    const file = [
      level,
      ...varint(first + n),
      ...varint(size),
      ...internalKey(count - n, 0),
      ...internalKey(count - n, 1),
    ];
    edits.push(isRocksDb ? [TAG.rocksDbFile, ...file, 1, 1] : [TAG.levelDbFile, ...file]);
  }
  appendRecord(join(tree, readFileSync(join(tree, 'CURRENT'), 'latin1').trim()), Buffer.from(edits.flat()));
}
