/**
 * Chooses the peers to which a node sends its cosignatures. A checkpoint needs only a few nodes, and each one that is asked has to sync a
 * file and sign. So a node asks the peers that cosigned its last checkpoint, and answers any peer that asks. If they do not answer, it asks
 * all peers.
 */

import type { TreeSize } from './types.js';

export class Recipients {
  /** The peers that cosigned the last checkpoint; null means that all peers are asked. */
  #helpers: readonly string[] | null = null;
  /** By peer: the smallest size for which it wants a cosignature. */
  readonly #requests = new Map<string, TreeSize>();
  /** By size: the peers that have been sent this node's cosignature. */
  readonly #sent = new Map<TreeSize, Set<string>>();

  /** Remembers the peers that cosigned a published checkpoint with this node. */
  setHelpers(names: readonly string[]): void {
    this.#helpers = names;
  }

  /** Forgets the helpers, because they did not answer. */
  clearHelpers(): void {
    this.#helpers = null;
  }

  /** Notes that the peer is to be sent a cosignature as soon as there is one of at least that size. */
  noteRequest(peer: string, size: TreeSize): void {
    this.#requests.set(peer, size);
  }

  /** Removes and returns the peers whose requests a cosignature of this size satisfies. */
  takeRequesters(size: TreeSize): readonly string[] {
    const found = [...this.#requests].flatMap(([peer, asked]) => (asked <= size ? [peer] : []));
    for (const peer of found) this.#requests.delete(peer);
    return found;
  }

  /** The peers whose cosignatures this node needs and that have not been sent its own. @param peers all that could cosign */
  toAsk(size: TreeSize, peers: readonly string[]): readonly string[] {
    return (this.#helpers ?? peers).filter((name) => !this.wasSent(name, size));
  }

  markSent(peer: string, size: TreeSize): void {
    const told = this.#sent.get(size);
    if (told === undefined) this.#sent.set(size, new Set([peer]));
    else told.add(peer);
  }

  wasSent(peer: string, size: TreeSize): boolean {
    return this.#sent.get(size)?.has(peer) === true;
  }

  /** Cosignatures below this size are no longer sent. */
  forgetBelow(size: TreeSize): void {
    for (const told of this.#sent.keys()) if (told < size) this.#sent.delete(told);
  }
}
