/**
 * The history of a node while it runs. It follows the log: whole stretches are files, the newest one grows in memory. Where a file is
 * missing or damaged, its leaves are wanted again.
 */

import type { Outline } from '../../history/stored-stretch.js';
import { GrowingStretch, STRETCH, stretchOf, type Stretch } from '../../history/stretch.js';
import { isDamage, StretchFiles } from './segment-files.js';

interface Stored {
  readonly outline: Outline;
  readonly stretch: Stretch;
}

export class History {
  readonly #length: number;
  readonly #files: StretchFiles;
  /** By number; undefined: it is missing. */
  readonly #stored: (Stored | undefined)[];
  #growing: GrowingStretch;
  /** What was read of the leaves that came with questions: a table asks dozens, each with the same ones. */
  #rest: GrowingStretch | null = null;

  /** @param length of a stretch, in whole bundles @throws errors of the file system */
  constructor(directory: string, length = STRETCH) {
    this.#length = length;
    this.#files = new StretchFiles(directory, length);
    const last = this.#files.numbers().at(-1) ?? -1;
    this.#stored = Array.from({ length: last + 1 }, (_, number) => this.#read(number));
    this.#growing = this.#next();
  }

  /** The leaf that it needs next: the first of a bundle. */
  get wanted(): number {
    return this.#growing.end;
  }

  /** The last whole stretch, to be compared with the ledger; null without one. */
  get newest(): Pick<Outline, 'end' | 'lastHash'> | null {
    return this.#stored.at(-1)?.outline ?? null;
  }

  /**
   * @param leaves of one bundle, the wanted one
   * @throws CborError for a record that cannot be read, and errors of the file system: then leaves are wanted again
   */
  add(leaves: readonly Uint8Array[]): void {
    try {
      for (const leaf of leaves) this.#growing.add(leaf);
      if (this.#growing.end % this.#length === 0) this.#keep(this.#growing);
    } catch (error) {
      this.#growing = this.#next();
      throw error;
    }
  }

  /** What is kept is of another log. */
  forget(): void {
    for (const number of this.#files.numbers()) this.#files.remove(number);
    this.#stored.length = 0;
    this.#rest = null;
    this.#growing = this.#next();
  }

  /**
   * Answers from the whole log.
   * @param rest the leaves from the wanted one on
   * @returns null while a stretch is missing: its leaves are wanted
   * @throws Error for a record that cannot be read, and errors of the file system
   */
  ask<T>(rest: readonly Uint8Array[], answer: (stretches: readonly Stretch[]) => T): T | null {
    if (this.#growing.first < this.#stored.length * this.#length) return null;
    const { wanted } = this;
    if (this.#rest?.first !== wanted || this.#rest.end > wanted + rest.length)
      this.#rest = new GrowingStretch(wanted);
    const newest = stretchOf(wanted, rest, this.#rest);
    const stored = this.#stored.flatMap((one) => (one === undefined ? [] : [one.stretch]));
    try {
      return answer([...stored, this.#growing, newest]);
    } catch (error) {
      const { lastRead } = this.#files;
      if (lastRead === null || !isDamage(error)) throw error;
      this.#files.remove(lastRead);
      this.#stored[lastRead] = undefined;
      this.#growing = this.#next();
      return null;
    }
  }

  close(): void {
    this.#files.close();
  }

  #keep(whole: GrowingStretch): void {
    this.#files.write(whole);
    const number = whole.first / this.#length;
    const stored = this.#read(number);
    // Or it would be made again for ever.
    if (stored === undefined) throw new Error('a file of the history cannot be read back');
    this.#stored[number] = stored;
    this.#growing = this.#next();
  }

  #read(number: number): Stored | undefined {
    const outline = this.#files.outline(number);
    return outline === null ? undefined : { outline, stretch: this.#files.stretch(outline) };
  }

  #next(): GrowingStretch {
    const hole = this.#stored.findIndex((one) => one === undefined);
    return new GrowingStretch((hole < 0 ? this.#stored.length : hole) * this.#length);
  }
}
