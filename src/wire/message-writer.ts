/** Writes protobuf messages of any length, with integers of 64 bits: what ./protobuf.ts leaves out for speed between nodes. */

import { wireType } from './protobuf.js';

const utf8 = new TextEncoder();

/** A message within another one: its length is written once it is known, in two bytes. */
const MAX_INNER = 1 << 14;

/** The halves of a 64-bit integer, wherever they stand in the memory of this machine. */
const whole = BigInt64Array.of(1n);
const halves = new Int32Array(whole.buffer);
const LOW = halves.indexOf(1);
const HIGH = 1 - LOW;

/** The lowest 28 bits as four bytes of a varint that goes on. */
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
  /** The same few names come again and again. */
  readonly #texts = new Map<string, Uint8Array>();

  /** As protobuf does, a zero is left out. The field's number is below 16, as everywhere here. */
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
    this.#room(bytes.length);
    for (let i = 0; i < bytes.length; i++) this.#bytes[this.#at++] = bytes[i] as number;
    return this;
  }

  /** What follows is a message in this field. @returns what `end` takes */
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

  /** How many bytes are written. */
  get length(): number {
    return this.#at;
  }

  /** The fields between these two lengths once more, which is much faster than writing them. */
  again(start: number, end: number): void {
    this.#room(end - start + 4);
    const distance = this.#at - start;
    const view = this.#view;
    // In words, the last of which may reach beyond the end: to call `copyWithin` takes longer than this.
    for (let at = start; at < end; at += 4) view.setInt32(at + distance, view.getInt32(at, true), true);
    this.#at = end + distance;
  }

  /** Nothing may be written after it. */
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
    this.#room(16);
    this.#bytes[this.#at++] = field * 8 + type;
  }

  #room(length: number): void {
    if (this.#at + length <= this.#bytes.length) return;
    const larger = new Uint8Array(4 * (this.#bytes.length + length));
    larger.set(this.#bytes);
    this.#bytes = larger;
    this.#view = new DataView(larger.buffer);
  }

  /** In two halves: arithmetic on a BigInt for each byte would take ten times as long. */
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
