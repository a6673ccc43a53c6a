/**
 * Reads the small files of the verification page in batches. Each read costs a browser several messages
 * between its processes, and the browser handles the messages of many reads together.
 */

import { remembering } from '#base/caches/remember.js';
import type { Pause } from '../documents/memory.js';
import { bytesSource, CHUNK_BYTES, type ByteSource, type DocumentFile } from '../documents/source.js';

export const FILES_AT_ONCE = 128;
/** For a larger file, the messages cost less than its hash. */
export const SMALL_FILE_BYTES = 64 << 10;
/** Pairing reads a file, and its examination reads the file again. */
const MAX_KEPT_BYTES = 64 << 20;
/** The objects around a small file take more memory than its bytes. */
const OVERHEAD_BYTES = 512;

/** It keeps the bytes that it has read, and so misses a later change of a file. Use it for one check only. */
export class ReadAhead {
  readonly #expected: readonly DocumentFile[];
  /** The expected files whose batch has not begun, with their positions. */
  readonly #waiting: Map<DocumentFile, number>;
  readonly #pause: Pause;
  readonly #readWhole = remembering(
    async (_file: DocumentFile, source: ByteSource) => bytesSource(await source.read(0, source.size)),
    (file) => file,
    MAX_KEPT_BYTES,
    (_file, { size }) => size + OVERHEAD_BYTES,
  );

  /** @param expected the files that will probably be opened, in that order */
  constructor(expected: readonly DocumentFile[], pause: Pause) {
    this.#pause = pause;
    this.#expected = expected;
    this.#waiting = new Map(expected.map((file, position) => [file, position]));
  }

  async open(file: DocumentFile): Promise<ByteSource> {
    const position = this.#waiting.get(file);
    const batch = position === undefined ? [] : this.#expected.slice(position, position + FILES_AT_ONCE);
    for (const next of batch.filter((one) => this.#waiting.delete(one))) {
      // A browser blocks the page while it looks up the size of a file, which takes long on a network drive.
      await this.#pause();
      void this.#readIfSmall(next);
    }
    const source = await file.open();
    return source.size <= CHUNK_BYTES ? this.#readWhole(file, source) : source;
  }

  async #readIfSmall(file: DocumentFile): Promise<void> {
    try {
      const source = await file.open();
      if (source.size <= SMALL_FILE_BYTES) await this.#readWhole(file, source);
    } catch {
      // `open` meets the same failure, and reports it.
    }
  }
}
