/**
 * Caches the results for each file that a visitor gave to the verification page, so that a document is examined once, however often files
 * or evidence are added.
 *
 * Invariant: no answer rests on a file that has changed since it was examined. A browser refuses to read a changed file, so one byte of
 * each file is read before each check. If that read fails, the cached results are dropped, and the check reports the file as unreadable.
 */

import { FileMemory, type Pause } from '../documents/memory.js';
import type { ByteSource, DocumentFile } from '../documents/source.js';
import type { PageFile } from './given-files.js';
import { FILES_AT_ONCE, ReadAhead } from './read-ahead.js';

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
  #reader: ReadAhead;

  constructor(pause: Pause) {
    this.#pause = pause;
    this.#reader = new ReadAhead([], pause);
  }

  /** The same files for one check. Never throws. */
  async forCheck(files: readonly PageFile[]): Promise<readonly PageFile[]> {
    const read = files.filter((file) => this.#memories.has(file));
    for (let at = 0; at < read.length; at += FILES_AT_ONCE)
      await Promise.all(read.slice(at, at + FILES_AT_ONCE).map((file) => this.#forgetIfChanged(file)));
    const unread = files.filter((file) => this.#memories.get(file)?.size == null);
    this.#reader = new ReadAhead(unread, this.#pause);
    return files.map((file) => {
      const memory = this.#memories.get(file) ?? new FileMemory(this.#pause);
      this.#memories.set(file, memory);
      return { ...file, memory, open: () => this.#open(file) };
    });
  }

  /** Call this when a check has ended. */
  forgetBytes(): void {
    this.#reader = new ReadAhead([], this.#pause);
  }

  async #forgetIfChanged(file: DocumentFile): Promise<void> {
    if (this.#memories.get(file)?.hasFailed === true || !(await isReadable(file)))
      this.#memories.delete(file);
  }

  async #open(file: DocumentFile): Promise<ByteSource> {
    await this.#pause();
    return this.#reader.open(file);
  }
}
