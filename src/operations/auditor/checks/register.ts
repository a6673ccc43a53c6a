/**
 * Checks the register in the log: entries are numbered without a gap, and each step refers to the previous one. So an auditor notices if an
 * entry or a step is removed. The signatures on the steps are checked in ./orders.ts.
 */

import type { LeafIndex } from '#audit/types.js';
import type { CborMap } from '#base/cbor.js';
import { fieldsOf } from '#state-machine/records/index.js';

export class RegisterInLog {
  /** Number of the newest entry. */
  private last = 0;
  /** For each open entry, the leaf of its last step. */
  private readonly open = new Map<number, LeafIndex>();

  /** @returns what is wrong with this record, or null */
  inspect(leaf: LeafIndex, type: string, record: CborMap): string | null {
    switch (type) {
      case 'incident':
        return this.#opened(leaf, fieldsOf(type, record).raw('entry'), 1);
      case 'entryOpened': {
        const fields = fieldsOf(type, record);
        return this.#opened(leaf, fields.raw('first'), fields.entries?.length ?? 0);
      }
      case 'entryChanged':
      case 'entryClosed':
        return this.#step(leaf, record, type === 'entryClosed');
      default:
        return null;
    }
  }

  #opened(leaf: LeafIndex, first: unknown, count: number): string | null {
    const expected = this.last + 1;
    for (let n = 0; n < count; n++) this.open.set(expected + n, leaf);
    this.last += count;
    return first === expected && count > 0
      ? null
      : `the register goes on with entry ${expected}, not ${String(first)}`;
  }

  #step(leaf: LeafIndex, record: CborMap, isLast: boolean): string | null {
    const { entry, after } = fieldsOf(isLast ? 'entryClosed' : 'entryChanged', record);
    if (entry === undefined) return 'a step names no entry of the register';
    const before = this.open.get(entry);
    if (before === undefined) return `entry ${entry} of the register was not open`;
    if (isLast) this.open.delete(entry);
    else this.open.set(entry, leaf);
    return after === before ? null : `a step of entry ${entry} does not go on from the last one`;
  }
}
