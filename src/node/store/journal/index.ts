/** The journal's in-memory index: the position of the newest value of each key. It is sorted by key, and built when the journal is opened. */

import type { IterateOptions, KeyRange } from '../engines/kv.js';
import { keyOf, type FrameChange, type JournalKey } from './format.js';

/** Immutable, so that a list of locations is a consistent snapshot. */
export interface ValueLocation<File> {
  readonly key: JournalKey;
  readonly file: File;
  /** Number of the frame that wrote it first. */
  readonly frame: number;
  /** From the start of the file. */
  readonly at: number;
  readonly length: number;
}

export class JournalIndex<File> {
  readonly #locations: ValueLocation<File>[] = [];

  /** @param frameAt the file offset of the frame that holds the changes */
  apply(changes: readonly FrameChange[], file: File, frameAt: number): void {
    for (const change of changes) {
      if (change.kind === 'put') {
        const { key, at, length, frame } = change;
        this.#put({ key, file, frame, at: frameAt + at, length });
      } else if (change.kind === 'del') {
        const position = this.#position(change.key);
        if (this.#locations[position]?.key === change.key) this.#locations.splice(position, 1);
      } else if (change.kind === 'clear') {
        const [from, to] = this.#bounds(change.gte, change.lt);
        this.#locations.splice(from, to - from);
      }
    }
  }

  get(key: JournalKey): ValueLocation<File> | undefined {
    const location = this.#locations[this.#position(key)];
    return location?.key === key ? location : undefined;
  }

  /** The locations in a key range, in the requested order. */
  range({ gte, lt, reverse = false, limit = Infinity }: IterateOptions): readonly ValueLocation<File>[] {
    const [from, to] = this.#bounds(...keysOf({ gte, lt }));
    if (!reverse) return this.#locations.slice(from, Math.min(to, from + limit));
    return this.#locations.slice(Math.max(from, to - limit), to).reverse();
  }

  /** All values in a file. */
  in(file: File): readonly ValueLocation<File>[] {
    return this.#locations.filter((location) => location.file === file);
  }

  #put(location: ValueLocation<File>): void {
    const last = this.#locations.at(-1);
    if (last === undefined || last.key < location.key) {
      this.#locations.push(location);
      return;
    }
    const position = this.#position(location.key);
    this.#locations.splice(position, this.#locations[position]?.key === location.key ? 1 : 0, location);
  }

  /** The position of the first key that is not below this one. */
  #position(key: JournalKey): number {
    let low = 0;
    let high = this.#locations.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#locations[middle]?.key ?? '') < key) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #bounds(gte: JournalKey, lt: JournalKey): [from: number, to: number] {
    const from = this.#position(gte);
    return [from, lt === '' ? this.#locations.length : Math.max(from, this.#position(lt))];
  }
}

/** An absent bound becomes the empty key, which means no bound. */
function keysOf({
  gte,
  lt,
}: { [name in keyof KeyRange]: Uint8Array | undefined }): [gte: JournalKey, lt: JournalKey] {
  return [gte === undefined ? '' : keyOf(gte), lt === undefined ? '' : keyOf(lt)];
}
