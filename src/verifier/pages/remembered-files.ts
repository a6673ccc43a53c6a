/**
 * Caches the results for each file that a visitor gave to the verification page, so that a document is examined once, however often files
 * or evidence are added.
 *
 * Invariant: no answer rests on a file that has changed since it was examined. A browser refuses to read a changed file, so one byte of
 * each file is read before each check. If that read fails, the cached results are dropped, and the check reports the file as unreadable.
 */

import { remembering } from '#base/caches/remember.js';
import { FileMemory, type Pause } from '../documents/memory.js';
import { bytesSource, CHUNK_BYTES, type ByteSource, type DocumentFile } from '../documents/source.js';
import type { PageFile } from './given-files.js';

/** Pairing reads a file, and its examination reads the file again. */
const MAX_BYTES_DURING_CHECK = 64 << 20;
/** The objects around a small file take more memory than its bytes. */
const OVERHEAD_BYTES = 512;
/** Each read costs a browser several messages between its processes, and it handles those of many reads together. */
const PROBES_AT_ONCE = 64;

const newReader = () =>
  remembering(
    async (_file: DocumentFile, source: ByteSource) => bytesSource(await source.read(0, source.size)),
    (file) => file,
    MAX_BYTES_DURING_CHECK,
    (_file, { size }) => size + OVERHEAD_BYTES,
  );

async function isReadable(file: DocumentFile): Promise<boolean> {
  try {
    const source = await file.open();
    await source.read(0, Math.min(source.size, 1));
    return true;
  } catch {
    return false;
  }
}

export class RememberedFiles {
  readonly #pause: Pause;
  readonly #memories = new WeakMap<DocumentFile, FileMemory>();
  #readWhole = newReader();

  constructor(pause: Pause) {
    this.#pause = pause;
  }

  /** The same files for one check. Never throws. */
  async forCheck(files: readonly PageFile[]): Promise<readonly PageFile[]> {
    this.forgetBytes();
    const read = files.filter((file) => this.#memories.has(file));
    for (let at = 0; at < read.length; at += PROBES_AT_ONCE)
      await Promise.all(read.slice(at, at + PROBES_AT_ONCE).map((file) => this.#forgetIfChanged(file)));
    return files.map((file) => {
      const memory = this.#memories.get(file) ?? new FileMemory(this.#pause);
      this.#memories.set(file, memory);
      return { ...file, memory, open: () => this.#open(file) };
    });
  }

  /** Call this when a check has ended. */
  forgetBytes(): void {
    this.#readWhole = newReader();
  }

  async #forgetIfChanged(file: DocumentFile): Promise<void> {
    if (this.#memories.get(file)?.hasFailed === true || !(await isReadable(file)))
      this.#memories.delete(file);
  }

  async #open(file: DocumentFile): Promise<ByteSource> {
    await this.#pause();
    const source = await file.open();
    return source.size <= CHUNK_BYTES ? this.#readWhole(file, source) : source;
  }
}
