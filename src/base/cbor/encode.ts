/** The encoder of the CBOR profile (../cbor.ts). */

import { concat } from '../bytes.js';
import {
  ASCII_ATTEMPT,
  CborError,
  DEFAULT_CBOR_LIMITS,
  FALSE,
  MAJOR_ARRAY,
  MAJOR_BYTES,
  MAJOR_MAP,
  MAJOR_NINT,
  MAJOR_TEXT,
  MAJOR_UINT,
  NULL,
  TRUE,
  TWO_32,
  compareAsciiKeys,
  compareKeys,
  isAscii,
  type CborInput,
  type CborObject,
  type EncodedCbor,
} from './value.js';

const MAX_UINT64 = (1n << 64n) - 1n;

const utf8 = new TextEncoder();
const longWord = new DataView(new ArrayBuffer(8));

/**
 * Encodes `value` as deterministic CBOR.
 * @throws CborError for floats, integers beyond 64 bits, lone surrogates and nesting beyond the limit.
 */
export function encode(value: CborInput): Uint8Array {
  const writer = new Writer();
  writer.value(value, DEFAULT_CBOR_LIMITS.maxDepth);
  return writer.take();
}

/**
 * Pre-encodes a value that will be embedded in many others, which then copy its bytes. Its nesting is not counted when it is embedded, so
 * the caller must keep the whole within the depth limit.
 */
export function encodeOnce(value: CborInput): EncodedCbor {
  return new Encoded(encode(value));
}

class Encoded implements EncodedCbor {
  readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }
}

/** One scratch area for all calls: encoding is synchronous and copies its result out, so calls cannot overlap. */
let scratch: Uint8Array<ArrayBuffer> = new Uint8Array(4096);
const MAX_KEPT_SCRATCH = 1 << 20;
/**
 * Byte strings of at least this length bypass the scratch area and are copied only once, into the result. The snapshot of a large state
 * consists almost entirely of them.
 */
const LONG_BYTE_STRING = 1024;

type Nested = readonly CborInput[] | ReadonlyMap<string, CborInput> | CborObject;

function isArray(value: Nested): value is readonly CborInput[] {
  return Array.isArray(value);
}

class Writer {
  #buffer = scratch;
  #at = 0;
  /** Finished parts of the output. What follows them is in the buffer, from `#begun` on. */
  readonly #before: Uint8Array[] = [];
  #begun = 0;
  /** Total length of the long byte strings in `#before`, which are not in the buffer. */
  #long = 0;

  take(): Uint8Array {
    if (this.#buffer.length <= MAX_KEPT_SCRATCH) scratch = this.#buffer;
    if (this.#before.length === 0) return this.#buffer.slice(0, this.#at);
    return concat([...this.#before, this.#buffer.subarray(this.#begun, this.#at)]);
  }

  value(value: CborInput, depth: number): void {
    switch (typeof value) {
      case 'number':
        this.#number(value);
        break;
      case 'bigint':
        this.#bigint(value);
        break;
      case 'string':
        this.#text(value);
        break;
      case 'boolean':
        this.#byte(value ? TRUE : FALSE);
        break;
      default:
        if (value === null) this.#byte(NULL);
        else if (value instanceof Uint8Array) this.#bytes(value);
        else if (value instanceof Encoded) this.#raw(value.bytes);
        else if (depth === 0)
          throw new CborError('tooDeep', this.#where(), 'nest arrays and maps less deeply');
        else this.#nested(value as Nested, depth - 1);
    }
  }

  #nested(value: Nested, depth: number): void {
    if (isArray(value)) {
      this.#head(MAJOR_ARRAY, value.length);
      for (const item of value) this.value(item, depth);
    } else if (value instanceof Map) this.#mapping(value as ReadonlyMap<string, CborInput>, depth);
    else this.#object(value as CborObject, depth);
  }

  #number(value: number): void {
    if (!Number.isSafeInteger(value)) {
      throw new CborError(
        'unsupported',
        this.#where(),
        `${value} is not a safe integer; use a bigint or a decimal text`,
      );
    }
    if (value >= 0) this.#head(MAJOR_UINT, value);
    else this.#head(MAJOR_NINT, -1 - value);
  }

  #bigint(value: bigint): void {
    const argument = value >= 0n ? value : -1n - value;
    if (argument > MAX_UINT64) throw new CborError('outOfRange', this.#where(), 'an integer exceeds 64 bits');
    const major = value >= 0n ? MAJOR_UINT : MAJOR_NINT;
    if (argument <= 0xffff_ffffn) this.#head(major, Number(argument));
    else {
      longWord.setBigUint64(0, argument);
      this.#longHead(major, longWord.getUint32(0), longWord.getUint32(4));
    }
  }

  #text(value: string): void {
    const length = value.length;
    if (length <= ASCII_ATTEMPT && this.#ascii(value, length)) return;
    const encoded = encodeText(value, this.#where());
    this.#head(MAJOR_TEXT, encoded.length);
    this.#raw(encoded);
  }

  #ascii(value: string, length: number): boolean {
    this.#reserve(length + 2);
    const buffer = this.#buffer;
    const start = this.#at;
    let at = start;
    if (length < 24) buffer[at++] = (MAJOR_TEXT << 5) | length;
    else {
      buffer[at++] = (MAJOR_TEXT << 5) | 24;
      buffer[at++] = length;
    }
    for (let i = 0; i < length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 0x7f) return false;
      buffer[at++] = unit;
    }
    this.#at = at;
    return true;
  }

  #bytes(value: Uint8Array): void {
    this.#head(MAJOR_BYTES, value.length);
    this.#raw(value);
  }

  #object(object: CborObject, depth: number): void {
    const keys: string[] = [];
    for (const key of Object.keys(object)) if (object[key] !== undefined) keys.push(key);
    sortKeys(keys);
    this.#head(MAJOR_MAP, keys.length);
    for (const key of keys) {
      this.#text(key);
      this.value(object[key] as CborInput, depth);
    }
  }

  #mapping(map: ReadonlyMap<string, CborInput>, depth: number): void {
    const keys = [...map.keys()];
    sortKeys(keys);
    this.#head(MAJOR_MAP, keys.length);
    for (const key of keys) {
      this.#text(key);
      this.value(map.get(key) as CborInput, depth);
    }
  }

  #head(major: number, argument: number): void {
    this.#reserve(9);
    const buffer = this.#buffer;
    const type = major << 5;
    if (argument < 24) buffer[this.#at++] = type | argument;
    else if (argument < 0x100) {
      buffer[this.#at++] = type | 24;
      buffer[this.#at++] = argument;
    } else if (argument < 0x1_0000) {
      buffer[this.#at++] = type | 25;
      buffer[this.#at++] = argument >>> 8;
      buffer[this.#at++] = argument;
    } else if (argument < TWO_32) {
      buffer[this.#at++] = type | 26;
      this.#word(argument);
    } else this.#longHead(major, Math.floor(argument / TWO_32), argument % TWO_32);
  }

  #longHead(major: number, high: number, low: number): void {
    this.#reserve(9);
    this.#buffer[this.#at++] = (major << 5) | 27;
    this.#word(high);
    this.#word(low);
  }

  #word(word: number): void {
    const buffer = this.#buffer;
    buffer[this.#at++] = word >>> 24;
    buffer[this.#at++] = word >>> 16;
    buffer[this.#at++] = word >>> 8;
    buffer[this.#at++] = word;
  }

  #byte(byte: number): void {
    this.#reserve(1);
    this.#buffer[this.#at++] = byte;
  }

  #raw(bytes: Uint8Array): void {
    if (bytes.length >= LONG_BYTE_STRING) {
      if (this.#at > this.#begun) this.#before.push(this.#buffer.subarray(this.#begun, this.#at));
      this.#before.push(bytes);
      this.#begun = this.#at;
      this.#long += bytes.length;
      return;
    }
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  #reserve(length: number): void {
    if (this.#at + length <= this.#buffer.length) return;
    const larger = new Uint8Array(Math.max(this.#buffer.length * 2, this.#at + length));
    larger.set(this.#buffer.subarray(0, this.#at));
    this.#buffer = larger;
  }

  #where(): string {
    return `byte ${this.#at + this.#long}`;
  }
}

/** UTF-8 of `value`. TextEncoder silently replaces a lone surrogate, so that two texts would have the same encoding. */
function encodeText(value: string, where: string): Uint8Array {
  for (let i = 0; i < value.length; i++) {
    const unit = value.charCodeAt(i);
    if (unit < 0xd800 || unit > 0xdfff) continue;
    const next = value.charCodeAt(i + 1);
    if (unit > 0xdbff || !(next >= 0xdc00 && next <= 0xdfff)) {
      throw new CborError('invalidText', where, 'the text holds a lone surrogate');
    }
    i++;
  }
  return utf8.encode(value);
}

/** Most maps are small and nearly in order; for these, insertion sort takes half the time of `Array.prototype.sort`. */
const FEW_KEYS = 32;

function sortKeys(keys: string[]): void {
  const compare = keys.every(isAscii) ? compareAsciiKeys : compareKeys;
  if (keys.length > FEW_KEYS) {
    keys.sort(compare);
    return;
  }
  for (let i = 1; i < keys.length; i++) {
    const key = keys[i] as string;
    let j = i - 1;
    while (j >= 0 && compare(keys[j] as string, key) > 0) {
      keys[j + 1] = keys[j] as string;
      j--;
    }
    keys[j + 1] = key;
  }
}
