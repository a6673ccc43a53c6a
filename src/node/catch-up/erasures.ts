/**
 * Carries an erasure of names and contacts to the disks of this node. They stand in the ledger as detached bodies, and in the entries of
 * the consensus log that brought them. It goes by the state and not by the order, so that a node that was killed or away catches up.
 */

import type { NamesState } from '../../authority/subscribers/names.js';

export interface ErasureLook {
  readonly names: NamesState;
  readonly publishedSize: number;
  /** False while old bodies are fetched, perhaps from a peer that has not erased yet. */
  readonly isLedgerComplete: boolean;
  readonly eraseBodies: (hashes: readonly Uint8Array[]) => void;
  /** The consensus log up to this entry. */
  readonly giveUpLog: (index: number) => void;
}

export class Erasures {
  /** The record of the last one that was carried out; null: none in this life, or it must be done again. */
  #done: number | null = null;
  #wasComplete = false;

  look({ names, publishedSize, isLedgerComplete, eraseBodies, giveUpLog }: ErasureLook): void {
    if (isLedgerComplete && !this.#wasComplete) this.#done = null;
    this.#wasComplete = isLedgerComplete;
    const { erasure, erased } = names;
    // A backup ends with what is published, and must not lack a body without the record that says why.
    if (erasure === null || erasure.leaf === this.#done || erasure.leaf >= publishedSize) return;
    this.#done = erasure.leaf;
    eraseBodies([...erased.values()]);
    giveUpLog(erasure.index);
  }
}
