/**
 * Finds the newest records that match a filter in a copied data directory. The directory's search index (src/reporting/history/segment.ts) is used
 * where its files belong to this log. The other parts of the log are read directly, newest first and only once. `taactl audit verify` checks that
 * the index files omit nothing.
 */

import { equalBytes } from '#base/bytes.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import type { PastQuery } from '#reporting/compliance/core/past-records.js';
import { SEGMENT_LEAVES, type Segment } from '#reporting/history/segment.js';
import { subjectKeys, subjectOf, type RecordFilter } from '#reporting/history/subject.js';
import { matchingRecords, SubjectList } from '#reporting/history/subject-list.js';
import { historyDirectoryOf, SegmentFiles } from '#node/store/index.js';
import { isDamage } from '#node/store/history-files/segment-files.js';
import { leafHash } from '#evidence/log/merkle.js';
import type { Log } from '../../cluster-client/log/log.js';

type Index = Pick<Segment, 'leavesAbout'>;

const picker = new CborKeyPicker(subjectKeys);

export class CopiedHistory {
  readonly #log: Log;
  readonly #size: number;
  readonly #length: number;
  readonly #files: SegmentFiles;
  /** Keyed by segment number. */
  readonly #indexes = new Map<number, Promise<Index>>();

  /**
   * @param size the number of leaves to search
   * @param length leaves per segment
   */
  constructor(directory: string, log: Log, size: number, length = SEGMENT_LEAVES) {
    this.#log = log;
    this.#size = size;
    this.#length = length;
    this.#files = new SegmentFiles(historyDirectoryOf(directory), length);
  }

  /** The results are in ascending order. */
  async newest({
    filter,
    limit,
    start,
    oldest = false,
  }: PastQuery): Promise<readonly { index: number; leaf: Uint8Array }[]> {
    let found: readonly number[] = [];
    const first = Math.floor(start / this.#length);
    const last = Math.ceil(this.#size / this.#length) - 1;
    for (let read = 0; read <= last - first && found.length < limit; read++) {
      const leaves = (await this.#leavesIn(oldest ? first + read : last - read, filter)).filter(
        (leaf) => leaf >= start,
      );
      found = oldest
        ? [...found, ...leaves.slice(0, limit)].slice(0, limit)
        : [...leaves.slice(-limit), ...found].slice(-limit);
    }
    const records = [];
    for (const index of found) records.push({ index, leaf: await this.#leaf(index) });
    return records;
  }

  close(): void {
    this.#files.close();
  }

  async #leavesIn(number: number, filter: RecordFilter): Promise<readonly number[]> {
    const index = this.#indexes.get(number) ?? this.#stored(number);
    this.#indexes.set(number, index);
    const found = await index;
    try {
      return found.leavesAbout(filter);
    } catch (error) {
      if (!isDamage(error)) throw error;
      // Another query may have found the damage first.
      if (this.#indexes.get(number) === index) this.#indexes.set(number, this.#read(number));
      return this.#leavesIn(number, filter);
    }
  }

  async #stored(number: number): Promise<Index> {
    const outline = this.#files.outline(number);
    if (outline === null || outline.end > this.#size) return this.#read(number);
    const isOfThisLog = equalBytes(outline.lastHash, leafHash(await this.#leaf(outline.end - 1)));
    return isOfThisLog ? this.#files.segment(outline) : this.#read(number);
  }

  async #read(number: number): Promise<Index> {
    const first = number * this.#length;
    const list = new SubjectList();
    for await (const { leaf } of this.#log.leaves(first, Math.min(first + this.#length, this.#size)))
      list.add(subjectOf(picker.pick(leaf)));
    const kept = { subjects: list.subjects, places: Uint16Array.from(list.places) };
    return { leavesAbout: (filter) => matchingRecords(kept, filter).map((record) => first + record) };
  }

  async #leaf(index: number): Promise<Uint8Array> {
    const [leaf = new Uint8Array(0)] = await this.#log.page(index, 1);
    return leaf;
  }
}
