/**
 * Which published checkpoints need not be kept. While little happens there is one for nearly every certificate, and with four signatures
 * or more it takes as much room as the records of an audit. Any later one proves the same records, and only says later that they were
 * there. So of those that were published in the same ten seconds the last one stays.
 */

import type { TreeSize } from '../../audit/types.js';
import { readCheckpoint } from '../../verify/log/checkpoint.js';

/** Certificates are dated with a tolerance of minutes (src/verify/certificate/dating.ts). */
const SPAN_MS = 10_000;

interface Published {
  readonly size: TreeSize;
  /** The span and the members: only one of the same takes its place. */
  readonly group: string;
}

export class SpareCheckpoints {
  /** From the smallest to the largest. */
  #recent: readonly Published[] = [];

  /** @param at by any clock that does not go back; unit: ms */
  add(size: TreeSize, note: Uint8Array, at: number): void {
    const checkpoint = readCheckpoint(note)?.checkpoint;
    if (checkpoint === undefined) return;
    const group = `${Math.floor(at / SPAN_MS)} ${checkpoint.membership?.version ?? 0}`;
    this.#recent = [...this.#recent, { size, group }].sort((a, b) => a.size - b.size);
  }

  /**
   * The sizes of those that can go now; each is named once.
   * @param durable leaves that no crash takes back: what a node could prove before one, it must be able to prove after it
   */
  take(durable: TreeSize): readonly TreeSize[] {
    const settled = this.#recent.filter(({ size }) => size <= durable);
    const newest = settled.at(-1);
    this.#recent = this.#recent.filter((one) => one === newest || one.size > durable);
    return settled.filter(({ group }, at) => settled[at + 1]?.group === group).map(({ size }) => size);
  }
}
