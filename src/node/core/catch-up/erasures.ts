/**
 * Erases personal names and contacts from this node's disks. That data is stored in the ledger as detached bodies, and in the Raft entries
 * that carried the bodies. A node erases what the replicated state marks as erased, and does not react to the erasure order itself. So a node
 * that was killed or offline at the time of the order erases the data later.
 */

import type { PersonalDataState } from '#state-machine/subscribers/personal-data.js';

export interface ErasureContext {
  readonly names: PersonalDataState;
  readonly publishedSize: number;
  /** False while old bodies are fetched, perhaps from a peer that has not erased yet. */
  readonly hasBodies: boolean;
  readonly eraseBodies: (hashes: readonly Uint8Array[]) => void;
  /** Discards the Raft log up to this entry. */
  readonly giveUpLog: (index: number) => void;
}

export class Erasures {
  /** The leaf of the last erasure that was carried out; null if there was none yet, or if it must be repeated. */
  #done: number | null = null;
  #hadBodies = false;

  carryOut({ names, publishedSize, hasBodies, eraseBodies, giveUpLog }: ErasureContext): void {
    if (hasBodies && !this.#hadBodies) this.#done = null;
    this.#hadBodies = hasBodies;
    const { erasure, erased } = names;
    // Wait for publication: a backup ends at a published checkpoint, and must not lack a body without the record of its erasure.
    if (erasure === null || erasure.leaf === this.#done || erasure.leaf >= publishedSize) return;
    this.#done = erasure.leaf;
    eraseBodies([...erased.values()]);
    giveUpLog(erasure.index);
  }
}
