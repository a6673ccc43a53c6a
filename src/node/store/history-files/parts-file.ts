/**
 * An immutable file of many parts, of which one or two are read at a time. Each part has its own compression and checksum
 * (../sealed-value.ts).
 *
 *    number of parts u32, length of each u32, parts
 *
 * Nothing is synced: these files can be rebuilt, and the checksums detect damage from a power cut.
 *
 * All I/O is synchronous: it runs in dedicated threads, where waiting for another thread would take longer than the read.
 */

import { closeSync, openSync, readSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { TEMPORARY_SUFFIX } from '#platform/files/atomic-file.js';
import { seal, unseal } from '../sealed-value.js';

/** The checksum covers the file's name and the part's number, so that no other part can be mistaken for it. */
const keyOf = (name: string, part: number): Uint8Array => Buffer.from(`${name}/${part}`);

/** @param name distinguishes this file's parts from those of other files */
export function writeParts(path: string, name: string, parts: readonly Uint8Array[]): void {
  const sealed = parts.map((part, i) => seal(keyOf(name, i), deflateRawSync(part)));
  const lengths = Buffer.alloc(4 * (1 + parts.length));
  [parts.length, ...sealed.map(({ length }) => length)].forEach((value, i) =>
    lengths.writeUInt32BE(value, 4 * i),
  );
  const unfinished = `${path}${TEMPORARY_SUFFIX}`;
  try {
    writeFileSync(unfinished, Buffer.concat([lengths, ...sealed]), { mode: 0o600 });
    renameSync(unfinished, path);
  } catch (error) {
    // On a full disk the partial file would take the remaining space.
    rmSync(unfinished, { force: true });
    throw error;
  }
}

/** The file, or a part of it, is not what was written. */
export class PartsDamagedError extends Error {
  override readonly name = 'PartsDamagedError';
}

/** The first read covers the lengths, and usually the first part too. */
const FIRST_READ = 1 << 15;

export class PartsFile {
  readonly #name: string;
  readonly #file: number;
  readonly #beginning: Buffer;
  /** Where each part begins; the last one is the end of the file. */
  readonly #offsets: readonly number[];

  /** @throws PartsDamagedError, and errors of the file system */
  constructor(path: string, name: string) {
    this.#name = name;
    this.#file = openSync(path, 'r');
    try {
      this.#beginning = this.#read(0, FIRST_READ);
      const count = this.#beginning.length < 4 ? 0 : this.#beginning.readUInt32BE(0);
      const lengths = this.#bytes(4, 4 * count);
      let place = 4 * (1 + count);
      this.#offsets = [
        place,
        ...Array.from({ length: count }, (_, i) => (place += lengths.readUInt32BE(4 * i))),
      ];
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** @throws PartsDamagedError, and errors of the file system */
  part(part: number): Uint8Array {
    const start = this.#offsets[part];
    const end = this.#offsets[part + 1];
    if (start === undefined || end === undefined) throw this.#damage(`part ${part} is missing`);
    const payload = unseal(keyOf(this.#name, part), this.#bytes(start, end - start));
    if (payload === null) throw this.#damage(`part ${part} is damaged`);
    return inflateRawSync(payload);
  }

  close(): void {
    closeSync(this.#file);
  }

  #bytes(start: number, length: number): Buffer {
    const end = start + length;
    const bytes =
      end <= this.#beginning.length ? this.#beginning.subarray(start, end) : this.#read(start, length);
    if (bytes.length < length) throw this.#damage('it ends too early');
    return bytes;
  }

  #read(start: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, readSync(this.#file, bytes, 0, length, start));
  }

  #damage(what: string): PartsDamagedError {
    return new PartsDamagedError(`${this.#name}: ${what}`);
  }
}
