/**
 * A strict reader and a writer of DER (ITU-T X.690), enough for X.509, CMS and the statement.
 *
 * Invariant: whatever the reader accepts has exactly one encoding. Lengths are definite and minimal, integers and identifiers
 * are minimal, tags have one byte, nothing follows the end. Anything else throws `DerError`, and no input makes the reader
 * throw another error or read outside its bytes.
 */

import { bytesOf, concat, equalBytes, lengthOf, shortAsciiText } from './bytes.js';

export class DerError extends Error {
  readonly code = 'DER_MALFORMED';
  override readonly name = 'DerError';
}

/** Identifier octets in use. Context tags are built by `context`. */
export const Tag = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  enumerated: 0x0a,
  utf8String: 0x0c,
  printableString: 0x13,
  ia5String: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

/** The identifier octet of a context-specific tag. */
export const context = (number: number, constructed: boolean): number => (constructed ? 0xa0 : 0x80) | number;

export interface DerElement {
  readonly tag: number;
  /** The contents octets. */
  readonly content: Uint8Array;
  /** Identifier, length and contents octets: what a signature covers. */
  readonly bytes: Uint8Array;
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Converts between a 64-bit integer and its octets without the intermediate values that shifting a bigint allocates. */
const word = new DataView(new ArrayBuffer(8));
const wordOctets = new Uint8Array(word.buffer);

/** Walks the elements of one constructed value. Every `read…` consumes one element or throws `DerError`. */
export class DerReader {
  readonly #bytes: Uint8Array;
  #at: number;
  readonly #end: number;

  /** Nested readers share the bytes and differ in their range, because a view for every element would cost more than reading it. */
  constructor(bytes: Uint8Array, from = 0, to = bytes.length) {
    this.#at = from;
    this.#end = to;
    // Use a plain Uint8Array view: subarrays of a Buffer are Buffers, whose `slice` does not copy.
    this.#bytes =
      bytes.constructor === Uint8Array ? bytes : new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Returns a reader of the contents of `bytes`, which must be exactly one element with this tag. */
  static whole(bytes: Uint8Array, tag: number): DerReader {
    const reader = new DerReader(bytes);
    const inner = reader.into(tag);
    reader.end();
    return inner;
  }

  get done(): boolean {
    return this.#at === this.#end;
  }

  /** The tag of the next element, or undefined at the end. */
  get nextTag(): number | undefined {
    return this.#at < this.#end ? this.#bytes[this.#at] : undefined;
  }

  any(): DerElement {
    const start = this.#at;
    const from = this.#skipAny();
    return {
      tag: this.#bytes[start] as number,
      content: this.#bytes.subarray(from, this.#at),
      bytes: this.#bytes.subarray(start, this.#at),
    };
  }

  element(tag: number): DerElement {
    this.#expect(tag);
    return this.any();
  }

  /** Moves past one element with this tag. @returns where its contents begin */
  skip(tag: number): number {
    this.#expect(tag);
    return this.#skipAny();
  }

  optional(tag: number): DerElement | undefined {
    return this.nextTag === tag ? this.any() : undefined;
  }

  into(tag: number): DerReader {
    return new DerReader(this.#bytes, this.skip(tag), this.#at);
  }

  intoOptional(tag: number): DerReader | undefined {
    return this.nextTag === tag ? this.into(tag) : undefined;
  }

  end(): void {
    if (!this.done) throw new DerError('there are bytes after the last element');
  }

  boolean(): boolean {
    const from = this.skip(Tag.boolean);
    const octet = this.#bytes[from];
    if (this.#at - from !== 1 || (octet !== 0 && octet !== 0xff)) throw new DerError('a boolean is 00 or FF');
    return octet === 0xff;
  }

  integer(tag: number = Tag.integer): bigint {
    return integerIn(this.#bytes, this.skip(tag), this.#at);
  }

  /** An integer between 0 and 2^53 − 1. */
  count(): number {
    const value = numberIn(this.#bytes, this.skip(Tag.integer), this.#at);
    if (value < 0 || value > Number.MAX_SAFE_INTEGER) throw new DerError('a count is out of its range');
    return value;
  }

  /** An ENUMERATED, as the value at that index of the list. */
  oneOf<T>(values: readonly T[]): T {
    const value = values[numberIn(this.#bytes, this.skip(Tag.enumerated), this.#at)];
    if (value === undefined) throw new DerError('an enumerated value is not defined');
    return value;
  }

  octets(): Uint8Array {
    return this.#content(Tag.octetString);
  }

  /** A bit string of whole octets. */
  bits(): Uint8Array {
    const content = this.#content(Tag.bitString);
    if (content[0] !== 0) throw new DerError('a bit string of whole octets was expected');
    return content.subarray(1);
  }

  oid(): string {
    return oidIn(this.#bytes, this.skip(Tag.oid), this.#at);
  }

  utf8(): string {
    const from = this.skip(Tag.utf8String);
    return shortAsciiText(this.#bytes, from, this.#at) ?? decodeUtf8(this.#bytes.subarray(from, this.#at));
  }

  #content(tag: number): Uint8Array {
    return this.#bytes.subarray(this.skip(tag), this.#at);
  }

  #expect(tag: number): void {
    const found = this.nextTag;
    if (found === tag) return;
    throw new DerError(
      `expected tag ${hexTag(tag)}, found ${found === undefined ? 'the end' : hexTag(found)}`,
    );
  }

  #skipAny(): number {
    if ((this.#byte() & 0x1f) === 0x1f)
      throw new DerError('a tag number above 30 is not used in any format read here');
    const length = this.#length();
    const from = this.#at;
    if (length > this.#end - from) throw new DerError('an element is longer than what contains it');
    this.#at = from + length;
    return from;
  }

  #byte(): number {
    const byte = this.nextTag;
    if (byte === undefined) throw new DerError('the encoding ends in the middle of an element');
    this.#at += 1;
    return byte;
  }

  #length(): number {
    const first = this.#byte();
    if (first < 0x80) return first;
    const count = first & 0x7f;
    if (count === 0 || count > 4) throw new DerError('a length is indefinite or larger than 4 GiB');
    let length = 0;
    for (let i = 0; i < count; i += 1) length = length * 256 + this.#byte();
    if (length < 0x80 || length < 256 ** (count - 1)) throw new DerError('a length is not minimal');
    return length;
  }
}

export function decodeUtf8(content: Uint8Array): string {
  try {
    return utf8.decode(content);
  } catch {
    throw new DerError('a text is not UTF-8');
  }
}

function requireMinimalInteger(bytes: Uint8Array, from: number, to: number): void {
  if (to === from || to - from > 64) throw new DerError('an integer is empty or too long');
  if (to - from > 1 && isSignOnly(bytes[from], bytes[from + 1] as number))
    throw new DerError('an integer is not minimal');
}

/** Exact up to 2^53. A larger integer is rounded, but never to a safe one. */
function numberIn(bytes: Uint8Array, from: number, to: number): number {
  requireMinimalInteger(bytes, from, to);
  let value = (bytes[from] as number) < 0x80 ? 0 : -1;
  for (let at = from; at < to; at++) value = value * 256 + (bytes[at] as number);
  return value;
}

function integerIn(bytes: Uint8Array, from: number, to: number): bigint {
  requireMinimalInteger(bytes, from, to);
  const length = to - from;
  const first = bytes[from] as number;
  // The leading octets, sign-extended to 64 bits, and then whole words.
  let at = from + (((length - 1) % 8) + 1);
  for (let i = 0; i < 8; i++)
    wordOctets[i] = at - 8 + i >= from ? (bytes[at - 8 + i] as number) : -(first >>> 7);
  let value = word.getBigInt64(0);
  for (; at < to; at += 8) {
    for (let i = 0; i < 8; i++) wordOctets[i] = bytes[at + i] as number;
    value = (value << 64n) | word.getBigUint64(0);
  }
  return value;
}

/** Dotted text of an object identifier; arcs up to 2^128 (the 2.25 arc holds UUIDs). */
export const decodeOid = (content: Uint8Array): string => oidIn(content, 0, content.length);

function oidIn(bytes: Uint8Array, from: number, to: number): string {
  if (to === from || to - from > 128) throw new DerError('an object identifier is empty or too long');
  let hash = 0;
  for (let at = from; at < to; at++) hash = (hash * 31 + (bytes[at] as number)) & 0xff_ffff;
  const known = dottedOids.get(hash);
  if (known?.content.length === to - from && known.content.every((octet, i) => octet === bytes[from + i]))
    return known.dotted;
  const content = bytes.subarray(from, to);
  return remember(dottedOids, hash, { content: [...content], dotted: dottedOid(content) }).dotted;
}

/** Caches for the few identifiers that the formats use all the time. Bounded, because others come from untrusted input. */
const dottedOids = new Map<number, { readonly content: readonly number[]; readonly dotted: string }>();
const encodedOids = new Map<string, Uint8Array>();
const MAX_CACHED_OIDS = 256;

function remember<Key, Value>(cache: Map<Key, Value>, key: Key, value: Value): Value {
  if (cache.size === MAX_CACHED_OIDS) cache.clear();
  cache.set(key, value);
  return value;
}

function dottedOid(content: Uint8Array): string {
  const arcs: bigint[] = [];
  let arc = 0n;
  let open = false;
  for (const byte of content) {
    if (!open && byte === 0x80) throw new DerError('an object identifier is not minimal');
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    open = byte >= 0x80;
    if (!open) {
      arcs.push(arc);
      arc = 0n;
    }
  }
  if (open) throw new DerError('an object identifier ends in the middle of an arc');
  const [joint = 0n, ...rest] = arcs;
  const root = joint < 40n ? 0n : joint < 80n ? 1n : 2n;
  return [root, joint - root * 40n, ...rest].join('.');
}

// ---- writing -------------------------------------------------------------------------------------------------------

/** One element: identifier, minimal length, contents. */
export const encode = (tag: number, content: Uint8Array): Uint8Array => encodeAll(tag, [content]);

/** Like `encode`, with the contents in several parts. */
function encodeAll(tag: number, parts: readonly Uint8Array[]): Uint8Array {
  const length = lengthOf(parts);
  const octets = furtherLengthOctets(length);
  const element = concat(parts, 2 + octets);
  element[0] = tag;
  putLength(element, 1, length, octets);
  return element;
}

/** The number of octets that a length takes after its first. */
function furtherLengthOctets(length: number): number {
  let octets = 0;
  if (length >= 0x80) for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) octets++;
  return octets;
}

function putLength(target: Uint8Array, first: number, length: number, octets: number): void {
  target[first] = octets === 0 ? length : 0x80 | octets;
  for (let at = first + octets, rest = length; at > first; at--, rest = Math.floor(rest / 256))
    target[at] = rest;
}

export const sequence = (...items: readonly Uint8Array[]): Uint8Array => encodeAll(Tag.sequence, items);

/** SET OF: DER orders the encodings as octet strings. */
export function setOf(...items: readonly Uint8Array[]): Uint8Array {
  return encodeAll(Tag.set, [...items].sort(compareOctets));
}

export const integer = (value: bigint | number, tag: number = Tag.integer): Uint8Array =>
  writeDer((out) => out.integer(value, tag));

/**
 * Appends elements to one buffer. The functions above allocate an array for each element and copy it again at each level, which dominates
 * the cost of a structure with dozens of them.
 */
class DerWriter {
  #buffer = new Uint8Array(4096);
  #at = 0;

  /** Hands `use` a view of what `write` appends, and removes that again. Calls may nest. */
  capture<T>(write: (out: DerWriter) => void, use: (bytes: Uint8Array) => T): T {
    const from = this.#at;
    try {
      write(this);
      return use(this.#buffer.subarray(from, this.#at));
    } finally {
      this.#at = from;
    }
  }

  /** Appends octets that are already encoded. */
  raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  /** Begins an element, whose contents are appended next. @returns the argument for `end` */
  begin(tag: number): number {
    this.#reserve(2);
    this.#buffer[this.#at] = tag;
    return (this.#at += 2);
  }

  /** Fills in the length. One octet was left for it, so the contents are moved if it needs more. */
  end(from: number): void {
    const length = this.#at - from;
    const octets = furtherLengthOctets(length);
    this.#reserve(octets);
    if (octets > 0) this.#buffer.copyWithin(from + octets, from, this.#at);
    this.#at += octets;
    putLength(this.#buffer, from - 1, length, octets);
  }

  element(tag: number, content: Uint8Array): void {
    const from = this.begin(tag);
    this.raw(content);
    this.end(from);
  }

  integer(value: bigint | number, tag: number = Tag.integer): void {
    const whole = BigInt(value);
    if (BigInt.asIntN(64, whole) !== whole) {
      this.element(tag, longInteger(whole));
      return;
    }
    word.setBigInt64(0, whole);
    let first = 0;
    while (first < 7 && isSignOnly(wordOctets[first], wordOctets[first + 1] as number)) first++;
    const from = this.begin(tag);
    this.#reserve(8);
    while (first < 8) this.#buffer[this.#at++] = wordOctets[first++] as number;
    this.end(from);
  }

  /** @throws DerError when `dotted` is not an object identifier */
  oid(dotted: string): void {
    this.raw(cachedOid(dotted));
  }

  utf8(text: string): void {
    const from = this.begin(Tag.utf8String);
    this.#reserve(text.length);
    let i = 0;
    for (; i < text.length && text.charCodeAt(i) < 0x80; i++) this.#buffer[this.#at++] = text.charCodeAt(i);
    if (i < text.length) this.raw(bytesOf(text.slice(i)));
    this.end(from);
  }

  #reserve(length: number): void {
    if (this.#at + length <= this.#buffer.length) return;
    const larger = new Uint8Array(2 * (this.#at + length));
    larger.set(this.#buffer);
    this.#buffer = larger;
  }
}

export type { DerWriter };

/** One writer serves all calls, because writing is synchronous and its result is a copy. */
const writer = new DerWriter();

/** The elements that `write` appends. */
export const writeDer = (write: (out: DerWriter) => void): Uint8Array =>
  writer.capture(write, (bytes) => bytes.slice());

/** Whether `write` appends exactly these bytes. */
export const isWrittenAs = (expected: Uint8Array, write: (out: DerWriter) => void): boolean =>
  writer.capture(write, (bytes) => equalBytes(bytes, expected));

/** Whether the first octet of a two's complement integer only repeats the sign of the next one. */
const isSignOnly = (first: number | undefined, next: number): boolean =>
  (first === 0 && next < 0x80) || (first === 0xff && next >= 0x80);

function longInteger(value: bigint): Uint8Array {
  const octets: number[] = [];
  let rest = value;
  do {
    octets.unshift(Number(BigInt.asUintN(8, rest)));
    rest >>= 8n;
  } while (rest !== 0n && rest !== -1n);
  const [top = 0] = octets;
  if (value < 0n ? top < 0x80 : top >= 0x80) octets.unshift(value < 0n ? 0xff : 0);
  return Uint8Array.from(octets);
}

export const enumerated = (value: number): Uint8Array => integer(value, Tag.enumerated);

/** @throws DerError when `dotted` is not an object identifier */
export const oid = (dotted: string): Uint8Array => cachedOid(dotted).slice();

const cachedOid = (dotted: string): Uint8Array =>
  encodedOids.get(dotted) ?? remember(encodedOids, dotted, encodeOid(dotted));

function encodeOid(dotted: string): Uint8Array {
  if (!isOid(dotted)) throw new DerError(`not an object identifier: ${dotted}`);
  const [root = 0n, second = 0n, ...rest] = dotted.split('.').map(BigInt);
  const octets = [root * 40n + second, ...rest].flatMap((arc) => {
    const groups = [Number(arc & 0x7fn)];
    for (let high = arc >> 7n; high > 0n; high >>= 7n) groups.unshift(Number(high & 0x7fn) | 0x80);
    return groups;
  });
  return encode(Tag.oid, Uint8Array.from(octets));
}

/** Whether `dotted` names an object identifier: two arcs or more, root 0–2, second arc below 40 under roots 0 and 1. */
export function isOid(dotted: string): boolean {
  return (
    dotted.length <= 200 &&
    /^(?:[01]\.[1-3]?[0-9]|2\.(?:0|[1-9][0-9]*))(?:\.(?:0|[1-9][0-9]*))*$/.test(dotted)
  );
}

export const octetString = (content: Uint8Array): Uint8Array => encode(Tag.octetString, content);
export const bitString = (content: Uint8Array, unused = 0): Uint8Array =>
  encodeAll(Tag.bitString, [Uint8Array.of(unused), content]);
export const utf8String = (text: string): Uint8Array => encode(Tag.utf8String, bytesOf(text));
export const boolean = (value: boolean): Uint8Array => encode(Tag.boolean, Uint8Array.of(value ? 0xff : 0));
export const derNull = (): Uint8Array => encode(Tag.null, new Uint8Array(0));
export const explicit = (number: number, item: Uint8Array): Uint8Array => encode(context(number, true), item);

/**
 * The same element with another identifier octet: for implicit tagging, and because CMS signs the attributes as a SET OF but
 * stores them under [0] (RFC 5652 §5.4).
 */
export function retag(tag: number, element: Uint8Array): Uint8Array {
  const copy = new Uint8Array(element);
  copy[0] = tag;
  return copy;
}

function compareOctets(a: Uint8Array, b: Uint8Array): number {
  for (let i = 0; i < Math.min(a.length, b.length); i += 1) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

const hexTag = (tag: number): string => tag.toString(16).padStart(2, '0');
