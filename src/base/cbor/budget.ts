/**
 * Limits the memory that a CBOR file takes once it is decoded. A limit on the file's size is not enough: an empty map takes one byte in a
 * file, and about 200 in the heap. So the heap size is estimated first, in one pass that builds nothing.
 *
 * This check is not part of the CBOR decoder, because the state machine uses that decoder and must go on accepting the same bytes.
 */

import { decodeMap, type CborReader } from '../cbor-reader.js';
import { CborError, MAJOR_ARRAY, MAJOR_BYTES, MAJOR_MAP, MAJOR_TEXT, type CborLimits } from './value.js';

/** An evidence file of thirty years weighs about 85 MiB, and an hourly list of 64 MiB about half of that. */
export const MAX_DECODED_BYTES = 112 << 20;

/** The heap that V8 takes for one item, rounded up. The contents of a byte string lie outside the heap. */
const WEIGHTS = { map: 240, array: 64, byteString: 224, sharedByteString: 112, other: 32 } as const;
/** The decoder gives the byte strings of a longer array one buffer. */
const UNSHARED_BYTE_STRINGS = 4;

/** Estimates the heap that `decode` would take, in bytes. Bytes that are no CBOR weigh as much as the decoder could read of them. */
export function decodedSize(bytes: Uint8Array): number {
  let size = 0;
  let byteStringsInRow = 0;
  for (let at = 0; at < bytes.length;) {
    const initial = bytes[at++] as number;
    const major = initial >>> 5;
    let argument = initial & 0x1f;
    if (argument > 27) break;
    if (argument >= 24) {
      const end = at + (1 << (argument - 24));
      for (argument = 0; at < end; at++) argument = argument * 0x100 + (bytes[at] ?? 0);
    }
    byteStringsInRow = major === MAJOR_BYTES ? byteStringsInRow + 1 : 0;
    if (major === MAJOR_BYTES || major === MAJOR_TEXT) at += argument;
    if (at > bytes.length) break;
    size += weightOf(major, argument, byteStringsInRow);
  }
  return size;
}

function weightOf(major: number, argument: number, byteStringsInRow: number): number {
  if (major === MAJOR_MAP) return WEIGHTS.map;
  // An array grows by half when it is full, and its first item already takes 17 slots.
  if (major === MAJOR_ARRAY) return argument === 0 ? WEIGHTS.array : WEIGHTS.map;
  if (major === MAJOR_TEXT) return WEIGHTS.other + 2 * argument;
  if (major !== MAJOR_BYTES) return WEIGHTS.other;
  return byteStringsInRow > UNSHARED_BYTE_STRINGS ? WEIGHTS.sharedByteString : WEIGHTS.byteString;
}

/** Files of the usual size cannot exceed the budget, and are not weighed. @param parts are held in memory together */
export function exceedsBudget(...parts: readonly Uint8Array[]): boolean {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  if (length * WEIGHTS.map <= MAX_DECODED_BYTES) return false;
  return parts.reduce((sum, part) => sum + decodedSize(part), 0) > MAX_DECODED_BYTES;
}

/** `decodeMap` for a file that anybody may have written. @throws CborError */
export function decodeFile<T>(
  bytes: Uint8Array,
  name: string,
  read: (reader: CborReader) => T,
  limits: CborLimits,
): T {
  if (bytes.length <= limits.maxBytes && exceedsBudget(bytes))
    throw new CborError('tooLarge', 'byte 0', 'the file holds too many items');
  return decodeMap(bytes, name, read, limits);
}
