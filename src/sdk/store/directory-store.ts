/** The file `MEMBERS` in the SDK's store. It keeps what a client has learnt about the cluster's nodes, so that the client finds them after a restart. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { equalBytes } from '#base/bytes.js';
import type { Directory } from '../core/directory.js';
import { isMissing, writeDurably } from './durable-file.js';

export class DirectoryStore {
  readonly file: string;
  readonly #directory: Directory;
  #stored: Uint8Array = new Uint8Array(0);
  /** Writes run one after the other, so that the file never goes back. */
  #writing: Promise<void> = Promise.resolve();

  constructor(store: string, directory: Directory) {
    this.file = join(store, 'MEMBERS');
    this.#directory = directory;
  }

  /** Reads the file into the directory. @returns what is wrong with the file; null if nothing is, or if there is none */
  load(): string | null {
    try {
      this.#stored = readFileSync(this.file);
    } catch (error) {
      return isMissing(error) ? null : `cannot be read (${String(error)})`;
    }
    return this.#directory.restore(this.#stored) ? null : 'is damaged, or belongs to another cluster';
  }

  /** Writes the file if the directory has changed. After a failure, the next call tries again. */
  save(): Promise<void> {
    const next = this.#writing.then(async () => {
      const bytes = this.#directory.encode();
      if (equalBytes(bytes, this.#stored)) return;
      await writeDurably(this.file, bytes);
      this.#stored = bytes;
    });
    this.#writing = next.catch(() => undefined);
    return next;
  }
}
