/**
 * Compares the history files that a node keeps beside its ledger with the leaves. The history is not evidence, but queries are answered
 * from it.
 */

import { join } from 'node:path';
import { GrowingStretch, STRETCH } from '../../history/stretch.js';
import { historyIn, StretchFiles } from '../../store/index.js';
import { damage, type AuditFinding } from '../audit-report.js';

export class HistoryCheck {
  readonly #files: StretchFiles;
  readonly #length: number;
  readonly #numbers: ReadonlySet<number>;
  /** Null if the current segment has no file. */
  #growing: GrowingStretch | null = null;

  /**
   * @param length leaves per segment
   * @throws errors of the file system
   */
  constructor(dataDirectory: string, length = STRETCH) {
    this.#length = length;
    this.#files = new StretchFiles(historyIn(dataDirectory), length);
    this.#numbers = new Set(this.#files.numbers());
  }

  /** Takes every leaf in order, from the first. @returns what is wrong with the segment file that ends at this leaf, or null */
  take(index: number, leaf: Uint8Array): AuditFinding | null {
    const number = Math.floor(index / this.#length);
    if (index % this.#length === 0)
      this.#growing = this.#numbers.has(number) ? new GrowingStretch(index) : null;
    const growing = this.#growing;
    // After a missing leaf nothing can be compared.
    if (growing?.end !== index) return null;
    growing.add(leaf);
    if (growing.end % this.#length !== 0) return null;
    const isRight = this.#files.holds(growing);
    this.#files.close();
    if (isRight) return null;
    return damage(
      'historyMismatch',
      join('history', this.#files.nameOf(number)),
      'it does not say what the records say. Remove this file: the node makes it again',
    );
  }
}
