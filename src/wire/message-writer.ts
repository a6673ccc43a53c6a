/** Writes protobuf messages of any length, with integers of 64 bits: what ./protobuf.ts leaves out for speed between nodes. */

import { wireType } from './protobuf.js';

const utf8 = new TextEncoder();

/** A message within another one: its length is written once it is known, in two bytes. */
const MAX_INNER = 1 << 14;

export class MessageWriter {
  #bytes = new Uint8Array(1 << 16);
  #at = 0;
  /** The same few names come again and again. */
  readonly #texts = new Map<string, Uint8Array>();
  readonly #long = new DataView(new ArrayBuffer(8));

  /** As protobuf does, a zero is left out. The field's number is below 16, as everywhere here. */
  integer(field: number, value: number): this {
    return value >>> 0 === value ? this.#nonZero(field, 0, value) : this.long(field, BigInt(value));
  }

  long(field: number, value: bigint): this {
    this.#long.setBigInt64(0, value);
    return this.#nonZero(field, this.#long.getInt32(0), this.#long.getInt32(4));
  }

  text(field: number, value: string): this {
    if (value === '') return this;
    let bytes = this.#texts.get(value);
    if (bytes === undefined) this.#texts.set(value, (bytes = utf8.encode(value)));
    this.#key(field, wireType.bytes);
    this.#varint(0, bytes.length);
    this.#room(bytes.length);
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
    return this;
  }

  /** @throws RangeError if it is longer than 16 KiB */
  message(field: number, write: () => void): this {
    this.#key(field, wireType.bytes);
    const start = (this.#at += 2);
    write();
    const length = this.#at - start;
    if (length >= MAX_INNER)
      throw new RangeError(`a message of ${length} bytes is too long to stand in another one`);
    this.#bytes[start - 2] = (length & 0x7f) | 0x80;
    this.#bytes[start - 1] = length >>> 7;
    return this;
  }

  /** @returns writes the same fields once more, which is much faster */
  repeatable(write: () => void): () => void {
    const start = this.#at;
    write();
    const end = this.#at;
    return () => {
      this.#room(end - start);
      this.#bytes.copyWithin(this.#at, start, end);
      this.#at += end - start;
    };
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
  }

  /** In two halves: arithmetic on a BigInt for each byte would take ten times as long. */
  #varint(upper: number, lower: number): void {
    const bytes = this.#bytes;
    let at = this.#at;
    let high = upper | 0;
    let low = lower | 0;
    while (high !== 0 || low >>> 7 !== 0) {
      bytes[at++] = low | 0x80;
      low = (low >>> 7) | (high << 25);
      high >>>= 7;
    }
    bytes[at] = low;
    this.#at = at + 1;
  }
}
