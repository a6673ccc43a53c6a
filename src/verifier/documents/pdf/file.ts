/** Reads the objects of a PDF at given offsets. All revisions of a file share its caches and its limits. */

import { equalBytes } from '#base/bytes.js';
import { CHUNK_BYTES, readBetween, type ByteSource } from '../source.js';
import type { Decrypter } from './decryption.js';
import { limits, malformed, requireWithin } from './errors.js';
import { decodeStream } from './filters.js';
import { countOf, isDictionary, type Entry, type Stream, type Value } from './objects.js';
import { isWhiteSpace, Parser, windowTooSmall } from './parser.js';

export interface IndirectObject {
  readonly number: number;
  readonly generation: number;
  readonly value: Value;
  /** The offset after `endobj`. */
  readonly end: number;
}

export interface ObjectStream {
  /** Where its data stands in the file, as a key. */
  readonly span: string;
  readonly data: Uint8Array;
  readonly numbers: readonly number[];
  readonly offsets: readonly number[];
}

const BLOCK_BYTES = 32_768;
const CACHED_BLOCKS = 256;
/** Holds the dictionaries of as many signatures as a file may have, which the comparison for each of them reads again. */
const CACHED_MEMORY_BYTES = 32_000_000;
const BYTES_PER_STEP = 64;
/** Estimates of what parsed values take. */
const MEMORY_BYTES = { value: 48, container: 192, largeObject: 250_000 } as const;

const asItIs: Decrypter = (data) => data;

type Budget = 'steps' | 'inflated bytes' | 'cross-reference entries' | 'bytes of memory for large objects';

export class PdfFile {
  readonly source: ByteSource;
  readonly #blocks = new Map<number, Uint8Array>();
  readonly #objects = new Map<number, IndirectObject & { readonly hasData: boolean }>();
  readonly #members = new Map<string, Value>();
  /** The estimated bytes of all that was parsed since the caches were emptied. */
  #cachedMemory = 0;
  readonly #spent: Record<Budget, number> = {
    steps: 0,
    'inflated bytes': 0,
    'cross-reference entries': 0,
    'bytes of memory for large objects': 0,
  };

  constructor(source: ByteSource) {
    this.source = source;
  }

  spend(limit: Budget, count: number): void {
    requireWithin(limit, (this.#spent[limit] += count));
  }

  spendOnBytes(count: number): void {
    this.spend('steps', Math.ceil(count / BYTES_PER_STEP));
  }

  read(start: number, end: number): Promise<Uint8Array> {
    this.spendOnBytes(end - start);
    return readBetween(this.source, start, end);
  }

  /** Runs `parse` on ever more of the bytes from `offset` on, until they suffice. */
  async parseAt<T>(offset: number, parse: (parser: Parser) => T): Promise<T> {
    let window = (await this.#block(Math.floor(offset / BLOCK_BYTES))).subarray(offset % BLOCK_BYTES);
    for (;;) {
      try {
        return this.#parse(new Parser(window, offset, offset + window.length >= this.source.size), parse);
      } catch (error) {
        if (error !== windowTooSmall) throw error;
      }
      requireWithin('bytes in one object', window.length + 1);
      window = await this.read(
        offset,
        offset + Math.min(4 * window.length + 4_096, limits['bytes in one object']),
      );
    }
  }

  #parse<T>(parser: Parser, parse: (parser: Parser) => T): T {
    const start = parser.offset;
    const result = parse(parser);
    this.spend('steps', parser.valueCount);
    this.spendOnBytes(parser.offset - start);
    const memory =
      parser.offset -
      start +
      MEMORY_BYTES.value * parser.valueCount +
      MEMORY_BYTES.container * parser.containerCount;
    this.#cachedMemory += memory;
    if (memory > MEMORY_BYTES.largeObject) this.spend('bytes of memory for large objects', memory);
    return result;
  }

  /** @param resolve looks up the `/Length` of a stream, which may differ between revisions */
  async objectAt(
    offset: number,
    resolve: (length: Entry) => Promise<Entry> | Entry,
  ): Promise<IndirectObject> {
    let object = this.#objects.get(offset);
    if (object === undefined) {
      this.#makeRoom();
      this.#objects.set(offset, (object = await this.parseAt(offset, parseUpToData)));
    }
    const { number, generation, value: dictionary, end: start, hasData } = object;
    if (!hasData || !isDictionary(dictionary)) return object;
    const end = start + countOf(await resolve(dictionary.get('Length')), 'Length');
    const owner = { type: 'reference', number, generation } as const;
    const value: Stream = { type: 'stream', owner, dictionary, start, end };
    return this.parseAt(end, (parser) => {
      parser.expect('endstream');
      parser.expect('endobj');
      return { number, generation, value, end: parser.offset };
    });
  }

  member({ span, data, numbers, offsets }: ObjectStream, index: number, number: number): Value {
    if (numbers[index] !== number) throw malformed(`object ${number} is not where it is listed`);
    const key = `${span} ${index}`;
    let value = this.#members.get(key);
    if (value === undefined) {
      this.#makeRoom();
      value = this.#parse(
        new Parser(data.subarray(offsets[index], offsets[index + 1]), 0, true),
        (parser) => {
          const parsed = parser.value(null);
          if (parser.skipSpace() >= 0) throw malformed(`object ${number} holds more than one value`);
          return parsed;
        },
      );
      this.#members.set(key, value);
    }
    return value;
  }

  async decode({ dictionary, start, end }: Stream, decrypt = asItIs): Promise<Uint8Array> {
    requireWithin('bytes in one object', end - start);
    const encoded = decrypt(await this.read(start, end));
    const room = limits['inflated bytes'] - this.#spent['inflated bytes'];
    // A failure uses up the room, so that it is not repeated for each stamp.
    this.spend('inflated bytes', room);
    const data = decodeStream(dictionary, encoded, room);
    this.spend('inflated bytes', data.length - room);
    return data;
  }

  async haveEqualData(a: Stream, b: Stream, decryptA = asItIs, decryptB = asItIs): Promise<boolean> {
    if (a.end - a.start !== b.end - b.start) return false;
    for (let at = 0; a.start !== b.start && a.start + at < a.end; at += CHUNK_BYTES) {
      const chunkOf = ({ start, end }: Stream): Promise<Uint8Array> =>
        this.read(start + at, Math.min(end, start + at + CHUNK_BYTES));
      if (!equalBytes(decryptA(await chunkOf(a)), decryptB(await chunkOf(b)))) return false;
    }
    return true;
  }

  /** The offset at which the white space before `end` begins. */
  async trimEnd(end: number): Promise<number> {
    for (let length = 64; end > 0; end -= length, length = CHUNK_BYTES) {
      const start = Math.max(0, end - length);
      const last = (await this.read(start, end)).findLastIndex((byte) => !isWhiteSpace(byte));
      if (last !== -1) return start + last + 1;
    }
    throw malformed('it is empty');
  }

  #makeRoom(): void {
    if (this.#cachedMemory <= CACHED_MEMORY_BYTES) return;
    this.#objects.clear();
    this.#members.clear();
    this.#cachedMemory = 0;
  }

  async #block(index: number): Promise<Uint8Array> {
    let block = this.#blocks.get(index);
    if (block === undefined) {
      if (this.#blocks.size === CACHED_BLOCKS) this.#blocks.clear();
      this.#blocks.set(index, (block = await this.read(index * BLOCK_BYTES, (index + 1) * BLOCK_BYTES)));
    }
    return block;
  }
}

function parseUpToData(parser: Parser): IndirectObject & { readonly hasData: boolean } {
  const number = parser.count();
  const generation = parser.count();
  parser.expect('obj');
  const value = parser.value({ type: 'reference', number, generation });
  const hasData = isDictionary(value) && parser.accept('stream');
  if (hasData) parser.expectLineFeed();
  else parser.expect('endobj');
  return { number, generation, value, hasData, end: parser.offset };
}
