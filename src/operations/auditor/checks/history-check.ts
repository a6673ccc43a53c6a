/**
 * Compares the files of a node's *history index* (its search index over the log) with the log's records. The index is not evidence, but the node
 * serves queries from it.
 */

import { join } from 'node:path';
import { SegmentBuilder, SEGMENT_LEAVES } from '#reporting/history/segment.js';
import { historyDirectoryOf, SegmentFiles } from '#node/store/index.js';
import { damage, type AuditFinding } from '../audit-report.js';

export class HistoryCheck {
  readonly #files: SegmentFiles;
  readonly #length: number;
  readonly #numbers: ReadonlySet<number>;
  /** Null if the current segment has no file. */
  #builder: SegmentBuilder | null = null;

  /**
   * @param length leaves per segment
   * @throws errors of the file system
   */
  constructor(dataDirectory: string, length = SEGMENT_LEAVES) {
    this.#length = length;
    this.#files = new SegmentFiles(historyDirectoryOf(dataDirectory), length);
    this.#numbers = new Set(this.#files.numbers());
  }

  /** The first leaf that `take` needs if a verification continues at this one: the start of its segment, if that has a file. */
  startFor(index: number): number {
    const number = Math.floor(index / this.#length);
    return this.#numbers.has(number) ? number * this.#length : index;
  }

  /** Takes every leaf in order, from the first or from `startFor`. @returns what is wrong with the segment file that ends at this leaf, or null */
  take(index: number, leaf: Uint8Array): AuditFinding | null {
    const number = Math.floor(index / this.#length);
    if (index % this.#length === 0)
      this.#builder = this.#numbers.has(number) ? new SegmentBuilder(index) : null;
    const builder = this.#builder;
    // After a missing leaf nothing can be compared.
    if (builder?.end !== index) return null;
    builder.add(leaf);
    if (builder.end % this.#length !== 0) return null;
    const isRight = this.#files.matches(builder);
    this.#files.close();
    if (isRight) return null;
    return damage(
      'historyMismatch',
      join('history', this.#files.nameOf(number)),
      'it does not say what the records say. Remove this file: the node makes it again',
    );
  }
}
