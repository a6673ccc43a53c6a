/**
 * The cosignatures received from peers, by node and size, with a limit per node. Each is verified only once, and only when it can matter:
 * when its root is that of our own tree, and there are enough of them for a quorum.
 */

import { equalBytes } from '#base/bytes.js';
import { nodesOf, type CheckpointPolicy, type PolicyNode } from '#evidence/log/checkpoint-policy.js';
import { verifyCosignature, verifyPlain, type Checkpoint } from '#evidence/log/checkpoint.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { SignedHead } from './cosignature-messages.js';
import type { TreeHead, TreeSize } from './types.js';

/** Sizes kept per node. A node that floods us displaces only its own cosignatures. */
const MAX_SIZES = 32;

interface HeldCosignature {
  readonly head: SignedHead;
  plain: 'unchecked' | 'valid' | 'invalid';
  stamp: 'unchecked' | 'valid' | 'invalid';
}

/** A node's signatures over one head: the plain one is valid; `stamped` says whether the time-stamped one is. */
export interface ValidCosignatures {
  readonly node: PolicyNode;
  readonly head: SignedHead;
  readonly stamped: boolean;
}

export class PeerCosignatures {
  readonly #verifier: SignatureVerifier;
  readonly #held = new Map<string, Map<TreeSize, HeldCosignature>>();
  readonly #newest = new Map<string, TreeSize>();

  constructor(verifier: SignatureVerifier) {
    this.#verifier = verifier;
  }

  /** The largest size for which a node has sent a cosignature; unverified. */
  newestOf(node: string): TreeSize {
    return this.#newest.get(node) ?? 0;
  }

  /** Keeps a head that a node has signed. It replaces an earlier one of the same size only if it adds something. */
  put(node: string, head: SignedHead): void {
    this.#newest.set(node, Math.max(this.newestOf(node), head.size));
    let sizes = this.#held.get(node);
    if (sizes === undefined) this.#held.set(node, (sizes = new Map<TreeSize, HeldCosignature>()));
    const present = sizes.get(head.size);
    if (present !== undefined && isRedundant(head, present)) return;
    sizes.set(head.size, { head, plain: 'unchecked', stamp: 'unchecked' });
    if (sizes.size > MAX_SIZES) sizes.delete(Math.min(...sizes.keys()));
  }

  /** Heads that nodes have sent for this size. */
  *at(size: TreeSize): Generator<readonly [string, SignedHead]> {
    for (const [node, sizes] of this.#held) {
      const held = sizes.get(size);
      if (held !== undefined) yield [node, held.head];
    }
  }

  *sizes(): Generator<TreeSize> {
    for (const sizes of this.#held.values()) yield* sizes.keys();
  }

  /** How many nodes of the policy may have signed this head: an upper bound, because nothing is verified here. */
  candidates(policy: CheckpointPolicy, { size, root }: TreeHead): number {
    return nodesOf(policy).filter((node) => {
      const held = this.#held.get(node.name)?.get(size);
      return held !== undefined && held.plain !== 'invalid' && equalBytes(held.head.root, root);
    }).length;
  }

  /** Yields the valid cosignatures of the policy's nodes over this head, verifying each one lazily. */
  *valid(policy: CheckpointPolicy, checkpoint: Checkpoint): Generator<ValidCosignatures> {
    for (const node of nodesOf(policy)) {
      const held = this.#held.get(node.name)?.get(checkpoint.size);
      if (held === undefined || !equalBytes(held.head.root, checkpoint.root)) continue;
      if (this.#check(held, node, checkpoint))
        yield { node, head: held.head, stamped: held.stamp === 'valid' };
    }
  }

  drop(node: string, size: TreeSize): void {
    this.#held.get(node)?.delete(size);
  }

  forgetUpTo(size: TreeSize): void {
    for (const sizes of this.#held.values()) {
      for (const held of sizes.keys()) if (held <= size) sizes.delete(held);
    }
  }

  #check(held: HeldCosignature, node: PolicyNode, checkpoint: Checkpoint): boolean {
    const { head } = held;
    if (held.plain === 'unchecked') {
      held.plain = verifyPlain(this.#verifier, node, checkpoint, head.plain) ? 'valid' : 'invalid';
    }
    if (held.plain === 'valid' && held.stamp === 'unchecked') {
      const { stamp } = head;
      const stamped =
        stamp !== null && verifyCosignature(this.#verifier, node, checkpoint, stamp.seconds, stamp.signature);
      held.stamp = stamped ? 'valid' : 'invalid';
    }
    return held.plain === 'valid';
  }
}

/** Whether `head` adds nothing: it repeats the present one, or brings no time-stamp that could still be needed. */
function isRedundant(head: SignedHead, present: HeldCosignature): boolean {
  if (present.plain === 'invalid') return equalBytes(head.plain, present.head.plain);
  if (!equalBytes(head.root, present.head.root)) return false;
  return head.stamp === null || present.stamp === 'valid' || sameStamp(head, present.head);
}

function sameStamp(a: SignedHead, b: SignedHead): boolean {
  if (a.stamp === null || b.stamp === null) return a.stamp === b.stamp;
  return a.stamp.seconds === b.stamp.seconds && equalBytes(a.stamp.signature, b.stamp.signature);
}
