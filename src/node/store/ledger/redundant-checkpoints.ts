/**
 * Selects the published checkpoints that need not be kept. A quiet cluster publishes one for nearly every certificate, and with four or
 * more signatures each takes as much space as the records of an audit. A later checkpoint proves the same records, only with a later time,
 * so only the last one of each ten seconds is kept.
 */

import type { TreeSize } from '#audit/types.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';

/** Certificates are dated with a tolerance of minutes (src/evidence/certificate/dating.ts). */
const SPAN_MS = 10_000;

interface Published {
  readonly size: TreeSize;
  /** The time span and membership version. Only a checkpoint of the same group can replace this one. */
  readonly group: string;
}

export class RedundantCheckpoints {
  #recent: Published[] = [];

  /** @param at milliseconds on any monotonic clock */
  add(size: TreeSize, note: Uint8Array, at: number): void {
    const checkpoint = readCheckpoint(note)?.checkpoint;
    if (checkpoint === undefined) return;
    const group = `${Math.floor(at / SPAN_MS)} ${checkpoint.membership?.version ?? 0}`;
    this.#recent.push({ size, group });
  }

  /**
   * Returns the sizes of the checkpoints that can be removed now, each only once.
   * @param durable the number of leaves that survive a crash: what a node could prove before a crash, it must be able to prove after it
   */
  take(durable: TreeSize): readonly TreeSize[] {
    const settled = this.#recent.filter(({ size }) => size <= durable).sort((a, b) => a.size - b.size);
    const newest = settled.at(-1);
    this.#recent = this.#recent.filter((one) => one === newest || one.size > durable);
    return settled.filter(({ group }, at) => settled[at + 1]?.group === group).map(({ size }) => size);
  }
}
