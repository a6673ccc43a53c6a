/**
 * Maintains the *history index*, with which a running node searches the audit log. The index of each full segment of the log is a file, and
 * that of the newest segment is built in memory. If a file is missing or damaged, the segment's records are requested again.
 */

import type { SegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { SegmentBuilder, SEGMENT_LEAVES, lazySegment, type IsSpent } from '#reporting/history/segment.js';
import {
  GROUP_SEGMENTS,
  groupOf,
  type SegmentGroup,
  type Segments,
} from '#reporting/history/segment-group.js';
import { isDamage, SegmentFiles } from './segment-files.js';

/** One thread answers all queries, so each reads only this many files before the others have their turn. */
export const FILES_PER_TURN = 32;

interface StoredEntry {
  readonly outline: SegmentOutline;
  readonly segment: StoredSegment;
}

export class History {
  readonly #length: number;
  readonly #files: SegmentFiles;
  /** Indexed by segment number; undefined for a missing segment. */
  readonly #stored: (StoredEntry | undefined)[];
  /** The full groups of `#stored`, as far as queries have summarised them. */
  readonly #groups: SegmentGroup[] = [];
  #builder: SegmentBuilder;
  /** Caches the parsed leaves that were passed with queries: one table makes dozens of queries with the same leaves. */
  #rest: SegmentBuilder | null = null;

  /**
   * @param length leaves per segment, a whole number of bundles
   * @throws errors of the file system
   */
  constructor(directory: string, length = SEGMENT_LEAVES) {
    this.#length = length;
    this.#files = new SegmentFiles(directory, length);
    const last = this.#files.numbers().at(-1) ?? -1;
    this.#stored = Array.from({ length: last + 1 }, (_, number) => this.#read(number));
    this.#builder = this.#next();
  }

  /** The next leaf that the history needs, which is always the first of a bundle. */
  get wanted(): number {
    return this.#builder.end;
  }

  /** The last full segment, to be compared with the ledger; null if there is none. */
  get newest(): Pick<SegmentOutline, 'end' | 'lastHash'> | null {
    return this.#stored.at(-1)?.outline ?? null;
  }

  /**
   * @param leaves the bundle that begins at `wanted`
   * @throws CborError for an unreadable record, and errors of the file system; the segment is then begun again
   */
  add(leaves: readonly Uint8Array[]): void {
    try {
      for (const leaf of leaves) this.#builder.add(leaf);
      if (this.#builder.end % this.#length === 0) this.#storeSegment(this.#builder);
    } catch (error) {
      this.#builder = this.#next();
      throw error;
    }
  }

  /** Discards all segments, for when they belong to another log. */
  reset(): void {
    for (const number of this.#files.numbers()) this.#files.remove(number);
    this.#stored.length = 0;
    this.#groups.length = 0;
    this.#rest = null;
    this.#builder = this.#next();
  }

  /**
   * Runs a query over the whole log.
   * @param rest the leaves from `wanted` on
   * @returns null while a segment is missing and has to be rebuilt
   * @throws Error for an unreadable record, and errors of the file system
   */
  query<T>(rest: readonly Uint8Array[], answer: (segments: Segments, isSpent: IsSpent) => T): T | null {
    if (this.#builder.first < this.#stored.length * this.#length) return null;
    const { wanted } = this;
    if (this.#rest?.first !== wanted || this.#rest.end > wanted + rest.length)
      this.#rest = new SegmentBuilder(wanted);
    const newest = lazySegment(wanted, rest, this.#rest);
    const spentAt = this.#files.opened + FILES_PER_TURN;
    try {
      return answer([...this.#grouped(), this.#builder, newest], () => this.#files.opened >= spentAt);
    } catch (error) {
      const { lastRead } = this.#files;
      if (lastRead === null || !isDamage(error)) throw error;
      this.#files.remove(lastRead);
      this.#stored[lastRead] = undefined;
      this.#groups.splice(Math.floor(lastRead / GROUP_SEGMENTS));
      this.#builder = this.#next();
      return null;
    }
  }

  close(): void {
    this.#files.close();
  }

  /** The stored segments, of which none may be missing. */
  #grouped(): Segments {
    for (;;) {
      const first = this.#groups.length * GROUP_SEGMENTS;
      const next = this.#stored
        .slice(first, first + GROUP_SEGMENTS)
        .map((one) => (one as StoredEntry).segment);
      if (next.length < GROUP_SEGMENTS) return [...this.#groups, ...next];
      this.#groups.push(groupOf(next));
    }
  }

  #storeSegment(whole: SegmentBuilder): void {
    this.#files.write(whole);
    const number = whole.first / this.#length;
    const stored = this.#read(number);
    // Otherwise the segment would be rebuilt for ever.
    if (stored === undefined) throw new Error('a file of the history cannot be read back');
    this.#stored[number] = stored;
    this.#builder = this.#next();
  }

  #read(number: number): StoredEntry | undefined {
    const outline = this.#files.outline(number);
    return outline === null ? undefined : { outline, segment: this.#files.segment(outline) };
  }

  #next(): SegmentBuilder {
    const hole = this.#stored.findIndex((one) => one === undefined);
    return new SegmentBuilder((hole < 0 ? this.#stored.length : hole) * this.#length);
  }
}
