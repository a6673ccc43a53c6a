/**
 * The format of a journal file (./journal.ts). Integers are big-endian.
 *
 * The first sector identifies the file:
 *   0  magic "TJS1"        4  number of its first frame u64        12  secret [16]        28  CRC-32 of all before
 *
 * Then frames, each at the start of a sector, one for each batch, numbered without a gap through all files:
 *   0  magic "TJF1"
 *   4  length u32 of the head: all up to and including its CRC
 *   8  length u32 of the values
 *  12  CRC-32 of the values
 *  16  number u64
 *  24  changes: kind u8, and 1 put: key, length u32 of the value · 2 del: key · 3 clear: first key, first key after
 *      (an empty one bounds nothing) · 4 settled · 5 moved: as 1, then the number u64 of the frame that wrote the value first.
 *      A key stands behind its length u8.
 *  …   CRC-32 of the secret and all before
 *  …   the values, in the order of their puts
 *
 * The secret is random and new for each file. Nobody outside knows it, so that no value can contain bytes that pass for a frame.
 */

import { crc32 } from 'node:zlib';
import type { Operation } from '../engines/kv.js';
import { readUint53, writeUint53 } from '../raft-log/block.js';

/** The unit that a disk writes atomically. No two frames share a sector. */
export const SECTOR = 512;
const FILE_MAGIC = 0x544a5331; // "TJS1"
const FRAME_MAGIC = 0x544a4631; // "TJF1"
const SECRET_AT = 12;
const FILE_HEAD = 32;
const FRAME_HEAD = 24;

const PADDING = Buffer.alloc(SECTOR);

/** The start of the first sector after `length` bytes. */
export const nextSector = (length: number): number => Math.ceil(length / SECTOR) * SECTOR;

export interface FileHead {
  readonly firstFrame: number;
  readonly secret: Uint8Array;
}

/** A whole sector. */
export function encodeFileHead({ firstFrame, secret }: FileHead): Buffer {
  const sector = Buffer.alloc(SECTOR);
  sector.writeUInt32BE(FILE_MAGIC, 0);
  writeUint53(sector, firstFrame, 4);
  sector.set(secret, SECRET_AT);
  sector.writeUInt32BE(crc32(sector.subarray(0, FILE_HEAD - 4)), FILE_HEAD - 4);
  return sector;
}

/** Null when the sector is not what was written. */
export function decodeFileHead(sector: Buffer): FileHead | null {
  const sum = FILE_HEAD - 4;
  if (sector.length < FILE_HEAD || sector.readUInt32BE(0) !== FILE_MAGIC) return null;
  if (sector.readUInt32BE(sum) !== crc32(sector.subarray(0, sum))) return null;
  const view = new DataView(sector.buffer, sector.byteOffset, sector.byteLength);
  return { firstFrame: readUint53(view, 4), secret: Uint8Array.from(sector.subarray(SECRET_AT, sum)) };
}

/** A key is a string with one character per byte, so that it sorts as the bytes do. */
export type JournalKey = string;

export const keyOf = (bytes: Uint8Array): JournalKey =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1');
export const bytesOf = (key: JournalKey): Uint8Array => Buffer.from(key, 'latin1');

/** What a frame changes, in order. */
export type FrameChange =
  /** `at` is the value's offset within the frame. `frame` is the number of the frame that first wrote the value. */
  | {
      readonly kind: 'put';
      readonly key: JournalKey;
      readonly at: number;
      readonly length: number;
      readonly frame: number;
    }
  | { readonly kind: 'del'; readonly key: JournalKey }
  /** Removes every key with `gte` ≤ key < `lt`. An empty bound means no bound. */
  | { readonly kind: 'clear'; readonly gte: JournalKey; readonly lt: JournalKey }
  /** Marks a loss in earlier frames as handled. */
  | { readonly kind: 'settled' };

const codes = { put: 1, del: 2, clear: 3, settled: 4, moved: 5 } as const;

export type JournalOperation =
  | Operation
  | { readonly type: 'clear'; readonly gte: Uint8Array; readonly lt: Uint8Array }
  | { readonly type: 'settled' }
  /** A value that is copied because its file is dropped. It keeps its original frame number, so that later losses still count as later. */
  | {
      readonly type: 'moved';
      readonly key: Uint8Array;
      readonly value: Uint8Array;
      readonly frame: number;
    };

export interface EncodedFrame {
  /** The buffers to write, in order. They add up to whole sectors. */
  readonly parts: readonly Uint8Array[];
  readonly length: number;
  readonly changes: readonly FrameChange[];
}

export function encodeFrame(
  number: number,
  operations: readonly JournalOperation[],
  secret: Uint8Array,
): EncodedFrame {
  const headLength = operations.reduce((sum, operation) => sum + lengthOf(operation), FRAME_HEAD + 4);
  const head = Buffer.allocUnsafe(headLength);
  const changes: FrameChange[] = [];
  const values: Uint8Array[] = [];
  let sum = 0;
  let end = headLength;
  let at = FRAME_HEAD;
  const writeKey = (key: Uint8Array): void => {
    head[at] = key.length;
    head.set(key, at + 1);
    at += 1 + key.length;
  };
  for (const operation of operations) {
    head[at++] = codes[operation.type];
    if (operation.type === 'settled') changes.push({ kind: 'settled' });
    else if (operation.type === 'clear') {
      writeKey(operation.gte);
      writeKey(operation.lt);
      changes.push({ kind: 'clear', gte: keyOf(operation.gte), lt: keyOf(operation.lt) });
    } else if (operation.type === 'del') {
      writeKey(operation.key);
      changes.push({ kind: 'del', key: keyOf(operation.key) });
    } else {
      const { key, value } = operation;
      const frame = operation.type === 'moved' ? operation.frame : number;
      writeKey(key);
      at = head.writeUInt32BE(value.length, at);
      if (operation.type === 'moved') {
        writeUint53(head, frame, at);
        at += 8;
      }
      changes.push({ kind: 'put', key: keyOf(key), at: end, length: value.length, frame });
      values.push(value);
      sum = crc32(value, sum);
      end += value.length;
    }
  }
  head.writeUInt32BE(FRAME_MAGIC, 0);
  head.writeUInt32BE(headLength, 4);
  head.writeUInt32BE(end - headLength, 8);
  head.writeUInt32BE(sum, 12);
  writeUint53(head, number, 16);
  sealFrame(head, secret);
  const length = nextSector(end);
  return { parts: [head, ...values, PADDING.subarray(0, length - end)], length, changes };
}

function lengthOf(operation: JournalOperation): number {
  switch (operation.type) {
    case 'put':
      return 1 + 1 + operation.key.length + 4;
    case 'del':
      return 1 + 1 + operation.key.length;
    case 'clear':
      return 1 + 1 + operation.gte.length + 1 + operation.lt.length;
    case 'settled':
      return 1;
    case 'moved':
      return 1 + 1 + operation.key.length + 4 + 8;
  }
}

/** Sets a frame's checksum for the file with this secret. @param frame begins with its head, which is changed in place */
export function sealFrame(frame: Buffer, secret: Uint8Array): void {
  const end = frame.readUInt32BE(4) - 4;
  frame.writeUInt32BE(crc32(frame.subarray(0, end), crc32(secret)), end);
}

export interface FrameHead {
  readonly number: number;
  readonly changes: readonly FrameChange[];
  /** From the start of the frame. */
  readonly values: { readonly at: number; readonly length: number; readonly sum: number };
}

/** Length of the head that seems to begin here; 0 when none does. */
export function headLengthAt(bytes: Buffer, at: number): number {
  return at + FRAME_HEAD <= bytes.length && bytes.readUInt32BE(at) === FRAME_MAGIC
    ? bytes.readUInt32BE(at + 4)
    : 0;
}

/** Returns null if the head is damaged or was written with another secret. @param head exactly as long as its length field says */
export function decodeFrameHead(head: Buffer, secret: Uint8Array): FrameHead | null {
  const end = head.length - 4;
  if (end < FRAME_HEAD || head.readUInt32BE(end) !== crc32(head.subarray(0, end), crc32(secret))) return null;
  const view = new DataView(head.buffer, head.byteOffset, head.byteLength);
  const values = { at: head.length, length: head.readUInt32BE(8), sum: head.readUInt32BE(12) };
  return { number: readUint53(view, 16), changes: decodeChanges(head, view, end), values };
}

/** Only for a head whose checksum was right: nothing in it is checked again. */
function decodeChanges(head: Buffer, view: DataView, end: number): readonly FrameChange[] {
  const number = readUint53(view, 16);
  const changes: FrameChange[] = [];
  let valueAt = head.length;
  let at = FRAME_HEAD;
  const readKey = (): JournalKey => {
    const from = at + 1;
    at = from + head.readUInt8(at);
    return head.toString('latin1', from, at);
  };
  while (at < end) {
    const code = head.readUInt8(at++);
    if (code === codes.put || code === codes.moved) {
      const key = readKey();
      const length = head.readUInt32BE(at);
      at += 4;
      const frame = code === codes.moved ? readUint53(view, at) : number;
      if (code === codes.moved) at += 8;
      changes.push({ kind: 'put', key, at: valueAt, length, frame });
      valueAt += length;
    } else if (code === codes.del) changes.push({ kind: 'del', key: readKey() });
    else if (code === codes.clear) changes.push({ kind: 'clear', gte: readKey(), lt: readKey() });
    else if (code === codes.settled) changes.push({ kind: 'settled' });
    else throw new Error(`the journal holds a change of kind ${code}, which only a later version knows`);
  }
  return changes;
}
