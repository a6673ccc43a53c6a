/** Writes protobuf messages of any length, with 64-bit integers. ./protobuf.ts omits both for the sake of speed between nodes. */

import { wireType } from './protobuf.js';

const utf8 = new TextEncoder();

/** Size limit of a nested message, whose length is filled in afterwards in two bytes. */
const MAX_INNER = 1 << 14;

/** Splits a 64-bit integer into its 32-bit halves, whatever the machine's byte order. */
const whole = BigInt64Array.of(1n);
const halves = new Int32Array(whole.buffer);
const LOW = halves.indexOf(1);
const HIGH = 1 - LOW;

/** Encodes the lowest 28 bits as four varint bytes, all with the continuation bit. */
const fourGroups = (bits: number): number =>
  (bits & 0x7f) |
  ((bits << 1) & 0x7f00) |
  ((bits << 2) & 0x7f_0000) |
  ((bits << 3) & 0x7f00_0000) |
  0x8080_8080;

export class MessageWriter {
  #bytes = new Uint8Array(1 << 16);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;
  /** Cache of encoded texts, because the same few names recur. */
  readonly #texts = new Map<string, Uint8Array>();

  /** Omits a zero, as protobuf does. Field numbers must be below 16, here and in all other methods. */
  integer(field: number, value: number): this {
    return value >>> 0 === value ? this.#nonZero(field, 0, value | 0) : this.long(field, BigInt(value));
  }

  long(field: number, value: bigint): this {
    whole[0] = value;
    return this.#nonZero(field, halves[HIGH] as number, halves[LOW] as number);
  }

  text(field: number, value: string): this {
    if (value === '') return this;
    let bytes = this.#texts.get(value);
    if (bytes === undefined) this.#texts.set(value, (bytes = utf8.encode(value)));
    this.#key(field, wireType.bytes);
    this.#varint(0, bytes.length);
    this.#reserve(bytes.length);
    for (let i = 0; i < bytes.length; i++) this.#bytes[this.#at++] = bytes[i] as number;
    return this;
  }

  /**
   * Begins a nested message in this field.
   * @returns the position to pass to `end`
   */
  begin(field: number): number {
    this.#key(field, wireType.bytes);
    return (this.#at += 2);
  }

  /** @throws RangeError if the message is longer than 16 KiB */
  end(start: number): this {
    const length = this.#at - start;
    if (length >= MAX_INNER)
      throw new RangeError(`a message of ${length} bytes is too long to stand in another one`);
    this.#bytes[start - 2] = (length & 0x7f) | 0x80;
    this.#bytes[start - 1] = length >>> 7;
    return this;
  }

  /** The number of bytes written so far. */
  get length(): number {
    return this.#at;
  }

  /** Appends a copy of the bytes between two earlier positions, which is much faster than encoding those fields again. */
  repeatRange(start: number, end: number): void {
    this.#reserve(end - start + 4);
    const distance = this.#at - start;
    const view = this.#view;
    // Copy in 32-bit words, the last of which may overshoot the end. This is faster than calling `copyWithin`.
    for (let at = start; at < end; at += 4) view.setInt32(at + distance, view.getInt32(at, true), true);
    this.#at = end + distance;
  }

  /** Returns the message. Nothing may be written afterwards. */
  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#at);
  }

  #nonZero(field: number, high: number, low: number): this {
    if ((high | low) === 0) return this;
    this.#key(field, wireType.varint);
    this.#varint(high, low);
    return this;
  }

  #key(field: number, type: number): void {
    this.#reserve(16);
    this.#bytes[this.#at++] = field * 8 + type;
  }

  #reserve(length: number): void {
    if (this.#at + length <= this.#bytes.length) return;
    const larger = new Uint8Array(4 * (this.#bytes.length + length));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }

  /** Takes the value as two 32-bit halves, because BigInt arithmetic for each byte would take ten times as long. */
  #varint(upper: number, lower: number): void {
    const bytes = this.#bytes;
    let at = this.#at;
    let high = upper | 0;
    let low = lower | 0;
    for (; high !== 0 || low >>> 28 !== 0; at += 4) {
      this.#view.setInt32(at, fourGroups(low), true);
      low = (low >>> 28) | (high << 4);
      high >>>= 28;
    }
    for (; low > 0x7f; low >>= 7) bytes[at++] = low | 0x80;
    bytes[at] = low;
    this.#at = at + 1;
  }
}
