/**
 * The tree heads at which checkpoints may be made. Every node reaches them after applying the same entries, so only they can collect
 * cosignatures from several nodes. They are kept until published, and the last few longer, to detect forks.
 */

import { equalBytes } from '#base/bytes.js';
import type { TreeHead, TreeSize } from './types.js';

/** Unpublished boundaries that are kept. Older ones can go, because any later checkpoint covers them. */
const MAX_BOUNDARIES = 1024;
/** Published boundaries that are kept, to compare late cosignatures with them. */
const KEPT_PUBLISHED = 32;

export class Boundaries {
  /** In order of size. */
  #known: TreeHead[] = [];

  newest(): TreeHead | undefined {
    return this.#known[this.#known.length - 1];
  }

  at(size: TreeSize): TreeHead | undefined {
    // Searched from the end, where most requests are.
    return this.#known.findLast((head) => head.size === size);
  }

  /** Inserts a boundary in order of size. A known boundary of the same size must have the same root. */
  add({ size, root }: TreeHead): void {
    const position = this.#known.findLastIndex((head) => head.size <= size);
    const present = this.#known[position];
    if (present?.size === size) {
      if (!equalBytes(present.root, root)) throw new Error(`invariant: two trees of our own at size ${size}`);
      return;
    }
    this.#known.splice(position + 1, 0, { size, root });
    if (this.#known.length > MAX_BOUNDARIES) this.#known.shift();
  }

  published(size: TreeSize): void {
    const covered = this.#known.filter((head) => head.size <= size).length;
    this.#known = this.#known.slice(Math.max(0, covered - KEPT_PUBLISHED));
  }
}
