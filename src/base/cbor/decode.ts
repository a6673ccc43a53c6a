/** The decoder of the CBOR profile (../cbor.ts). */

import { shortAsciiText } from '../bytes.js';
import {
  CborError,
  DEFAULT_CBOR_LIMITS,
  FALSE,
  MAJOR_ARRAY,
  MAJOR_BYTES,
  MAJOR_MAP,
  MAJOR_NINT,
  MAJOR_SIMPLE,
  MAJOR_TEXT,
  MAJOR_UINT,
  NULL,
  TRUE,
  TWO_32,
  type CborErrorCode,
  type CborLimits,
  type CborValue,
} from './value.js';

const MAX_SAFE_HIGH_WORD = 0x1f_ffff;
/** In an array of up to this many items, sharing a buffer costs more than it saves. */
const FEW_ITEMS = 4;

const longWord = new DataView(new ArrayBuffer(8));

// ignoreBOM: a leading U+FEFF is part of the text, otherwise two encodings would decode to one value.
const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Decodes one value that fills `bytes` exactly. Byte strings in the result are copies; adjacent ones in a long array share
 * a buffer.
 * @param limits by default 16 MiB and 16 levels of arrays and maps
 * @throws CborError, and nothing else, for any input that `encode` would not have written or that exceeds the limits
 */
export function decode(bytes: Uint8Array, limits: CborLimits = DEFAULT_CBOR_LIMITS): CborValue {
  if (bytes.length > limits.maxBytes) {
    throw new CborError('tooLarge', 'byte 0', `${bytes.length} bytes exceed the limit of ${limits.maxBytes}`);
  }
  // Use a plain Uint8Array view, because `slice` on a Buffer does not copy.
  const parser = new Parser(
    bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length),
  );
  const value = parser.value(limits.maxDepth);
  parser.end();
  return value;
}

class Parser {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  value(depth: number): CborValue {
    const initial = this.#next();
    const major = initial >>> 5;
    switch (major) {
      case MAJOR_UINT:
        return this.#argument(initial);
      case MAJOR_NINT:
        return negative(this.#argument(initial));
      case MAJOR_BYTES:
        return this.#bytes.slice(this.#skipContents(initial), this.#at);
      case MAJOR_TEXT:
        return this.#textFrom(this.#skipContents(initial));
      case MAJOR_ARRAY:
        return this.#array(initial, depth);
      case MAJOR_MAP:
        return this.#map(initial, depth);
      case MAJOR_SIMPLE:
        if (initial === FALSE) return false;
        if (initial === TRUE) return true;
        if (initial === NULL) return null;
        throw this.#error('unsupported', 'floats, undefined and other simple values are outside the profile');
      default:
        throw this.#error('unsupported', 'tags are outside the profile');
    }
  }

  end(): void {
    if (this.#at !== this.#bytes.length) throw this.#error('trailingBytes', 'bytes follow the value');
  }

  #array(initial: number, depth: number): CborValue[] {
    const count = this.#length(initial, 1);
    if (depth === 0) throw this.#error('tooDeep', 'arrays and maps are nested too deeply');
    const values: CborValue[] = [];
    while (values.length < count) {
      if (count > FEW_ITEMS && this.#isBytes()) this.#byteStrings(count - values.length, values);
      else values.push(this.value(depth - 1));
    }
    return values;
  }

  /** Adjacent byte strings share one copy: hundreds of small buffers would burden the garbage collector. */
  #byteStrings(most: number, values: CborValue[]): void {
    const from = this.#at;
    const places: number[] = [];
    do {
      const length = this.#length(this.#next(), 1);
      places.push(this.#at - from, (this.#at += length) - from);
    } while (places.length < 2 * most && this.#isBytes());
    const copy = this.#bytes.slice(from, this.#at);
    for (let i = 0; i < places.length; i += 2) values.push(copy.subarray(places[i], places[i + 1]));
  }

  #isBytes(): boolean {
    return this.#at < this.#bytes.length && (this.#bytes[this.#at] as number) >>> 5 === MAJOR_BYTES;
  }

  #map(initial: number, depth: number): Map<string, CborValue> {
    const count = this.#length(initial, 2);
    if (depth === 0) throw this.#error('tooDeep', 'arrays and maps are nested too deeply');
    const map = new Map<string, CborValue>();
    let previous = 0;
    let previousLength = -1;
    for (let i = 0; i < count; i++) {
      const keyInitial = this.#next();
      if (keyInitial >>> 5 !== MAJOR_TEXT) throw this.#error('unsupported', 'a map key is not text');
      const key = this.#skipContents(keyInitial);
      const length = this.#at - key;
      // Shorter keys come first, and keys of one length are ordered bytewise (`compareKeys`).
      if (length < previousLength || (length === previousLength && !this.#isBefore(previous, key, length))) {
        throw this.#error('keyOrder', 'map keys repeat or are out of order');
      }
      previous = key;
      previousLength = length;
      map.set(this.#textFrom(key), this.value(depth - 1));
    }
    return map;
  }

  /** Compares two ranges of the input that have the same length. */
  #isBefore(first: number, second: number, length: number): boolean {
    const bytes = this.#bytes;
    for (let i = 0; i < length; i++) {
      const difference = (bytes[first + i] as number) - (bytes[second + i] as number);
      if (difference !== 0) return difference < 0;
    }
    return false;
  }

  /** Decodes the text that ends at the current position. */
  #textFrom(from: number): string {
    try {
      return (
        shortAsciiText(this.#bytes, from, this.#at) ?? strictUtf8.decode(this.#bytes.subarray(from, this.#at))
      );
    } catch {
      throw this.#error('invalidText', 'the text is not UTF-8');
    }
  }

  /** Reads a length or count. Each item takes at least `itemBytes`, so a false count cannot make us allocate more than the input. */
  #length(initial: number, itemBytes: number): number {
    const length = this.#argument(initial);
    if (typeof length === 'bigint' || length * itemBytes > this.#bytes.length - this.#at) {
      throw this.#error('truncated', `${length.toString()} items or bytes are announced, fewer are there`);
    }
    return length;
  }

  #argument(initial: number): number | bigint {
    const info = initial & 0x1f;
    if (info < 24) return info;
    switch (info) {
      case 24:
        return this.#minimal(this.#next(), 24);
      case 25:
        return this.#minimal(this.#next() * 0x100 + this.#next(), 0x100);
      case 26:
        return this.#minimal(this.#word(), 0x1_0000);
      case 27:
        return this.#long();
      default:
        throw this.#error('unsupported', 'indefinite lengths and reserved values are outside the profile');
    }
  }

  #long(): number | bigint {
    const high = this.#word();
    const low = this.#word();
    if (high === 0) throw this.#error('notCanonical', 'an integer or length is not in its shortest form');
    if (high <= MAX_SAFE_HIGH_WORD) return high * TWO_32 + low;
    longWord.setUint32(0, high);
    longWord.setUint32(4, low);
    return longWord.getBigUint64(0);
  }

  #minimal(argument: number, atLeast: number): number {
    if (argument < atLeast)
      throw this.#error('notCanonical', 'an integer or length is not in its shortest form');
    return argument;
  }

  #word(): number {
    return this.#next() * 0x100_0000 + this.#next() * 0x1_0000 + this.#next() * 0x100 + this.#next();
  }

  #next(): number {
    const byte = this.#bytes[this.#at];
    if (byte === undefined) throw this.#error('truncated', 'the input ends within a value');
    this.#at++;
    return byte;
  }

  /** Moves past the contents of a byte string or text. @returns where they begin */
  #skipContents(initial: number): number {
    const length = this.#length(initial, 1);
    this.#at += length;
    return this.#at - length;
  }

  #error(code: CborErrorCode, detail: string): CborError {
    return new CborError(code, `byte ${this.#at}`, detail);
  }
}

function negative(argument: number | bigint): number | bigint {
  if (typeof argument === 'number' && argument < Number.MAX_SAFE_INTEGER) return -1 - argument;
  return -1n - BigInt(argument);
}
