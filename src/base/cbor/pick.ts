/**
 * Decodes selected keys of a CBOR map and skips the rest. This speeds up a scan of millions of log records for a few fields, because each
 * record also holds kilobytes of evidence.
 */

import { shortAsciiText } from '../bytes.js';
import { decode } from './decode.js';
import {
  CborError,
  MAJOR_ARRAY,
  MAJOR_BYTES,
  MAJOR_MAP,
  MAJOR_TEXT,
  type CborMap,
  type CborValue,
} from './value.js';

/** The largest integer, or length of a text, that fits into the initial byte. */
const MAX_IN_INITIAL_BYTE = 23;

/** The initial byte of an unsigned integer of four bytes. */
const UINT_32 = 0x1a;

/** Decodes a fixed set of keys from encoded maps. */
export class CborKeyPicker {
  /** Indexed by `slotOf`, because creating a string for every skipped key would dominate the cost. */
  readonly #wanted: (WantedKey | undefined)[] = Array.from({ length: SLOTS }, () => undefined);

  /** @param repeated keys whose large value is usually that of the previous map. The maps then share one decoded value */
  constructor(wanted: Iterable<string>, repeated: readonly string[] = []) {
    for (const key of new Set(wanted)) {
      const bytes = new TextEncoder().encode(key);
      const slot = slotOf(bytes, 0, bytes.length);
      const isRepeated = repeated.includes(key);
      this.#wanted[slot] = { key, bytes, isRepeated, last: null, other: this.#wanted[slot] };
    }
  }

  /**
   * Returns the wanted keys only. Skipped values are not validated, so use it only on verified bytes.
   * @throws CborError
   */
  pick(bytes: Uint8Array): CborMap {
    const found = new Map<string, CborValue>();
    const place = new Cursor(bytes);
    if (place.head() !== MAJOR_MAP) throw new CborError('wrongType', 'byte 0', 'a map is expected');
    for (let pairs = place.argument; pairs > 0; pairs--) {
      if (place.head() !== MAJOR_TEXT) throw place.error();
      const wanted = this.#keyAt(bytes, place.position, place.argument);
      place.position += place.argument;
      if (wanted === undefined) place.skip();
      else found.set(wanted.key, nextValue(bytes, place, wanted));
    }
    return found;
  }

  #keyAt(bytes: Uint8Array, at: number, length: number): WantedKey | undefined {
    let wanted = this.#wanted[slotOf(bytes, at, length)];
    while (wanted !== undefined && !(wanted.bytes.length === length && isAt(bytes, at, wanted.bytes)))
      wanted = wanted.other;
    return wanted;
  }
}

function nextValue(bytes: Uint8Array, place: Cursor, wanted: WantedKey): CborValue {
  const { position: start } = place;
  // No encoded value begins with another, so the same first bytes are the same value.
  if (wanted.last !== null && isAt(bytes, start, wanted.last.encoded)) {
    place.position += wanted.last.encoded.length;
    return wanted.last.value;
  }
  place.skip();
  if (!wanted.isRepeated) return valueIn(bytes, start, place.position);
  // A copy, because a decoded byte string is a view, and the caller may reuse its buffer.
  const encoded = new Uint8Array(bytes.subarray(start, place.position));
  wanted.last = { encoded, value: decode(encoded) };
  return wanted.last.value;
}

interface WantedKey {
  readonly key: string;
  readonly bytes: Uint8Array;
  readonly isRepeated: boolean;
  last: { readonly encoded: Uint8Array; readonly value: CborValue } | null;
  /** The next key in the same slot. */
  readonly other: WantedKey | undefined;
}

const SLOTS = 1024;

/** Looks only at a key's length and its ends, which tell nearly all keys of a record apart. */
const slotOf = (bytes: Uint8Array, at: number, length: number): number =>
  length === 0 ? 0 : (length * 67 + (bytes[at] ?? 0) * 31 + (bytes[at + length - 1] ?? 0)) & (SLOTS - 1);

function isAt(bytes: Uint8Array, at: number, part: Uint8Array): boolean {
  if (at + part.length > bytes.length) return false;
  for (let i = 0; i < part.length; i++) if (bytes[at + i] !== part[i]) return false;
  return true;
}

/** Detects that a map equals the previous one except for the contents of its byte strings. That is much faster than decoding it. */
export class RepetitionDetector {
  #last: Uint8Array = new Uint8Array(0);
  /** The positions to compare in `#last`; null until first needed. */
  #positions: readonly number[] | null = null;

  /** @param bytes must not change afterwards @throws CborError */
  isRepeatedBy(bytes: Uint8Array): boolean {
    if (bytes.length === this.#last.length && this.#isLike(bytes)) return true;
    this.#last = bytes;
    this.#positions = null;
    return false;
  }

  #isLike(bytes: Uint8Array): boolean {
    const last = this.#last;
    for (const at of (this.#positions ??= outsideByteStrings(last))) if (bytes[at] !== last[at]) return false;
    return true;
  }
}

/** Returns the offsets of all bytes of an encoded value except the contents of byte strings. */
function outsideByteStrings(bytes: Uint8Array): readonly number[] {
  const positions: number[] = [];
  const place = new Cursor(bytes);
  do {
    const start = place.position;
    const major = place.head();
    if (major === MAJOR_TEXT) place.position += place.argument;
    for (let at = start; at < Math.min(place.position, bytes.length); at++) positions.push(at);
    if (major === MAJOR_BYTES) place.position += place.argument;
  } while (place.position < bytes.length);
  return positions;
}

/** Decodes one value. Most values are short ASCII names or small integers, which take a fast path. */
function valueIn(bytes: Uint8Array, start: number, end: number): CborValue {
  const initial = bytes[start] as number;
  if (initial <= MAX_IN_INITIAL_BYTE) return initial;
  if (initial <= UINT_32) {
    let value = 0;
    for (let at = start + 1; at < end; at++) value = value * 0x100 + (bytes[at] as number);
    return value;
  }
  const length = initial - (MAJOR_TEXT << 5);
  const text = length < 0 || length > MAX_IN_INITIAL_BYTE ? null : shortAsciiText(bytes, start + 1, end);
  return text ?? decode(new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start));
}

class Cursor {
  readonly #bytes: Uint8Array;
  position = 0;
  /** The argument of the last head. It is inexact beyond 2^53, which only affects integer values, and those are not read here. */
  argument = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** Reads the head of a value. @returns its major type */
  head(): number {
    const initial = this.#byte();
    const info = initial & 0x1f;
    if (info > 27) throw this.error();
    this.argument = info;
    if (info >= 24) {
      this.argument = 0;
      for (let i = 1 << (info - 24); i > 0; i--) this.argument = this.argument * 0x100 + this.#byte();
    }
    return initial >>> 5;
  }

  /** Skips one value, including everything nested in it. A scan spends most of its time here, so the heads are read without `head`. */
  skip(): void {
    const bytes = this.#bytes;
    let at = this.position;
    for (let values = 1; values > 0; values--) {
      const initial = bytes[at++] ?? 0xff;
      const major = initial >>> 5;
      let argument = initial & 0x1f;
      if (argument > 27) throw this.error();
      if (argument >= 24) {
        const end = at + (1 << (argument - 24));
        // Only lengths and counts are needed.
        if (major >= MAJOR_BYTES && major <= MAJOR_MAP)
          for (argument = 0; at < end; at++) argument = argument * 0x100 + (bytes[at] ?? 0);
        at = end;
      }
      if (major === MAJOR_BYTES || major === MAJOR_TEXT) at += argument;
      else if (major === MAJOR_ARRAY) values += argument;
      else if (major === MAJOR_MAP) values += 2 * argument;
    }
    this.position = at;
    if (at > bytes.length) throw this.error();
  }

  error(): CborError {
    return new CborError('truncated', `byte ${this.position}`, 'no value of the profile is here');
  }

  #byte(): number {
    const byte = this.#bytes[this.position];
    if (byte === undefined) throw this.error();
    this.position += 1;
    return byte;
  }
}
