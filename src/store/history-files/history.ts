/**
 * The history index of a running node. It follows the log: full segments are files, and the newest one is built in memory. If a file is
 * missing or damaged, its leaves are requested again.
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
  /** Indexed by segment number; undefined for a missing segment. */
  readonly #stored: (Stored | undefined)[];
  #growing: GrowingStretch;
  /** Caches the parsed leaves that were passed with queries: one table makes dozens of queries with the same leaves. */
  #rest: GrowingStretch | null = null;

  /**
   * @param length leaves per segment, a whole number of bundles
   * @throws errors of the file system
   */
  constructor(directory: string, length = STRETCH) {
    this.#length = length;
    this.#files = new StretchFiles(directory, length);
    const last = this.#files.numbers().at(-1) ?? -1;
    this.#stored = Array.from({ length: last + 1 }, (_, number) => this.#read(number));
    this.#growing = this.#next();
  }

  /** The next leaf that the history needs, which is always the first of a bundle. */
  get wanted(): number {
    return this.#growing.end;
  }

  /** The last full segment, to be compared with the ledger; null if there is none. */
  get newest(): Pick<Outline, 'end' | 'lastHash'> | null {
    return this.#stored.at(-1)?.outline ?? null;
  }

  /**
   * @param leaves the bundle that begins at `wanted`
   * @throws CborError for an unreadable record, and errors of the file system; the segment is then begun again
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

  /** Discards all segments, for when they belong to another log. */
  forget(): void {
    for (const number of this.#files.numbers()) this.#files.remove(number);
    this.#stored.length = 0;
    this.#rest = null;
    this.#growing = this.#next();
  }

  /**
   * Runs a query over the whole log.
   * @param rest the leaves from `wanted` on
   * @returns null while a segment is missing and has to be rebuilt
   * @throws Error for an unreadable record, and errors of the file system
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
    // Otherwise the segment would be rebuilt for ever.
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
