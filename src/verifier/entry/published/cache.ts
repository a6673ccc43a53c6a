/** Caches the files that a `Verifier` has downloaded from a TAA and verified, up to a total size. The least recently used file is evicted first. */

import type { TaiNs } from '#base/time/types.js';
import type { ServerFault } from '../../fetching/faults.js';

/** The objects around a small file take more memory than its bytes. */
const MIN_FILE_BYTES = 4_096;

export interface CachedFile<T> {
  readonly contents: T;
  /** Of the file, in bytes. */
  readonly size: number;
  /** When the server last gave the file. */
  readonly readAt: TaiNs;
  /** How long a cache on the way had had the file by then. */
  readonly ageSeconds: number;
  /** The last attempt to read the file again, if it failed. */
  readonly failure?: { readonly at: TaiNs; readonly fault: ServerFault };
}

const costOf = ({ size }: CachedFile<unknown>): number => Math.max(size, MIN_FILE_BYTES);

export class FileCache {
  readonly #maxBytes: number;
  /** A Map iterates in the order of insertion, so the file that was used longest ago comes first. */
  readonly #files = new Map<string, CachedFile<unknown>>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get(key: string): CachedFile<unknown> | undefined {
    const file = this.#files.get(key);
    if (file !== undefined) this.set(key, file);
    return file;
  }

  /** A file that is larger than the whole cache is not kept, and displaces no other. */
  set(key: string, file: CachedFile<unknown>): void {
    this.#delete(key);
    if (costOf(file) > this.#maxBytes) return;
    this.#files.set(key, file);
    this.#bytes += costOf(file);
    for (const oldest of this.#files.keys()) {
      if (this.#bytes <= this.#maxBytes) break;
      this.#delete(oldest);
    }
  }

  #delete(key: string): void {
    const file = this.#files.get(key);
    if (file === undefined) return;
    this.#files.delete(key);
    this.#bytes -= costOf(file);
  }
}
