/** The position of the newest value of each key. In memory, sorted by key, built when the journal is opened. */

import type { IterateOptions, KeyRange } from '../engines/kv.js';
import { keyOf, type Change, type Key } from './format.js';

/** Immutable, so that a list of locations is a consistent snapshot. */
export interface Place<File> {
  readonly key: Key;
  readonly file: File;
  /** Number of the frame that wrote it first. */
  readonly frame: number;
  /** From the start of the file. */
  readonly at: number;
  readonly length: number;
}

export class JournalIndex<File> {
  readonly #places: Place<File>[] = [];

  /** @param frameAt the file offset of the frame that holds the changes */
  apply(changes: readonly Change[], file: File, frameAt: number): void {
    for (const change of changes) {
      if (change.kind === 'put') {
        const { key, at, length, frame } = change;
        this.#put({ key, file, frame, at: frameAt + at, length });
      } else if (change.kind === 'del') {
        const position = this.#position(change.key);
        if (this.#places[position]?.key === change.key) this.#places.splice(position, 1);
      } else if (change.kind === 'clear') {
        const [from, to] = this.#bounds(change.gte, change.lt);
        this.#places.splice(from, to - from);
      }
    }
  }

  get(key: Key): Place<File> | undefined {
    const place = this.#places[this.#position(key)];
    return place?.key === key ? place : undefined;
  }

  /** The locations in a key range, in the requested order. */
  range({ gte, lt, reverse = false, limit = Infinity }: IterateOptions): readonly Place<File>[] {
    const [from, to] = this.#bounds(...keysOf({ gte, lt }));
    if (!reverse) return this.#places.slice(from, Math.min(to, from + limit));
    return this.#places.slice(Math.max(from, to - limit), to).reverse();
  }

  /** All values in a file. */
  in(file: File): readonly Place<File>[] {
    return this.#places.filter((place) => place.file === file);
  }

  #put(place: Place<File>): void {
    const last = this.#places.at(-1);
    if (last === undefined || last.key < place.key) {
      this.#places.push(place);
      return;
    }
    const position = this.#position(place.key);
    this.#places.splice(position, this.#places[position]?.key === place.key ? 1 : 0, place);
  }

  /** The position of the first key that is not below this one. */
  #position(key: Key): number {
    let low = 0;
    let high = this.#places.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#places[middle]?.key ?? '') < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #bounds(gte: Key, lt: Key): [from: number, to: number] {
    const from = this.#position(gte);
    return [from, lt === '' ? this.#places.length : Math.max(from, this.#position(lt))];
  }
}

/** An absent bound becomes the empty key, which means no bound. */
function keysOf({ gte, lt }: { [name in keyof KeyRange]: Uint8Array | undefined }): [gte: Key, lt: Key] {
  return [gte === undefined ? '' : keyOf(gte), lt === undefined ? '' : keyOf(lt)];
}
