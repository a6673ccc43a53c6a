/**
 * Finds the newest checkpoint for which this node has enough cosignatures, its own and those of its peers.
 * The cosigner (./cosigner.ts) collects the cosignatures, and asks this class whether it can publish.
 *
 * A checkpoint is *published* if `verifyCheckpoint` accepts it for any audit, whichever node measured that
 * audit. That takes plain signatures of a quorum, and time-stamps of two nodes, because the measuring node's
 * own time-stamp does not count.
 *
 * Invariant: the published size never decreases. A checkpoint also proves all earlier records, so a smaller
 * size needs no checkpoint of its own.
 */

import { nodesOf, type CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { Boundaries } from './boundaries.js';
import { checkpointOf, isPublishable, noteOf } from './checkpoint-note.js';
import type { SignedHead } from './cosignature-messages.js';
import type { PeerCosignatures, ValidCosignatures } from './peer-cosignatures.js';
import type { Recipients } from './recipients.js';
import type { TreeHead, TreeSize } from './types.js';

export interface PublisherDeps {
  readonly self: string;
  readonly policyAt: (size: TreeSize) => CheckpointPolicy;
  readonly boundaries: Boundaries;
  /** The heads that this node has signed, by size. */
  readonly own: ReadonlyMap<TreeSize, SignedHead>;
  readonly peers: PeerCosignatures;
  readonly recipients: Recipients;
}

export interface PublishedCheckpoint {
  readonly size: TreeSize;
  readonly note: Uint8Array;
}

export class Publisher {
  readonly #deps: PublisherDeps;
  #newest: PublishedCheckpoint | null = null;

  constructor(deps: PublisherDeps) {
    this.#deps = deps;
  }

  get newest(): PublishedCheckpoint | null {
    return this.#newest;
  }

  get size(): TreeSize {
    return this.#newest?.size ?? 0;
  }

  /** @returns false if a checkpoint of at least this size is published already */
  advanceTo(checkpoint: PublishedCheckpoint): boolean {
    if (checkpoint.size <= this.size) return false;
    this.#newest = checkpoint;
    return true;
  }

  /** The largest unpublished size that has enough cosignatures. */
  next(): PublishedCheckpoint | null {
    const { own, peers, boundaries } = this.#deps;
    const sizes = new Set<TreeSize>();
    for (const size of own.keys()) if (size > this.size) sizes.add(size);
    for (const size of peers.sizes()) if (size > this.size) sizes.add(size);
    for (const size of [...sizes].sort((a, b) => b - a)) {
      const boundary = boundaries.at(size);
      const note = boundary === undefined ? null : this.#assemble(boundary);
      if (note !== null) return { size, note };
    }
    return null;
  }

  /** The signed note for this tree head, or null if the valid cosignatures are not enough yet. */
  #assemble(boundary: TreeHead): Uint8Array | null {
    const { self, peers, recipients } = this.#deps;
    const policy = this.#deps.policyAt(boundary.size);
    const own = this.#ownCosignatures(policy, boundary.size);
    if (own.length + peers.candidates(policy, boundary) < policy.quorum) return null;
    const checkpoint = checkpointOf(policy, boundary);
    const lines = [...own];
    if (isPublishable(policy, lines)) return noteOf(policy, checkpoint, lines);
    // Include no more cosignatures than are needed: every reader of a receipt verifies them again.
    for (const line of peers.valid(policy, checkpoint)) {
      lines.push(line);
      if (!isPublishable(policy, lines)) continue;
      recipients.setHelpers(lines.flatMap(({ node }) => (node.name === self ? [] : [node.name])));
      return noteOf(policy, checkpoint, lines);
    }
    return null;
  }

  #ownCosignatures(policy: CheckpointPolicy, size: TreeSize): readonly ValidCosignatures[] {
    const head = this.#deps.own.get(size);
    const node = nodesOf(policy).find(({ name }) => name === this.#deps.self);
    return head === undefined || node === undefined ? [] : [{ node, head, stamped: head.stamp !== null }];
  }
}
