/**
 * The inputs and effects of the cosigning state machine (./cosigner.ts): what its driver feeds it, and what it must
 * carry out.
 */

import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { WitnessState } from './storage.js';
import type { TreeHead, TreeSize } from './types.js';

export type SignatureForm = 'plain' | 'timestamped';

export type CosignerInput =
  /** The tree has reached a boundary. Sizes must not decrease. */
  | { readonly kind: 'boundary'; readonly head: TreeHead }
  /** A caller waits for all records so far to be published. */
  | { readonly kind: 'wanted' }
  /** Answer to `needRoot`: the root of the node's own tree at that size. */
  | { readonly kind: 'rootAt'; readonly head: TreeHead }
  | { readonly kind: 'witnessSaved'; readonly size: TreeSize }
  | {
      readonly kind: 'signed';
      readonly size: TreeSize;
      readonly form: SignatureForm;
      readonly signature: Uint8Array;
    }
  /** The log key could not be used. Signing is retried at the next tick. */
  | { readonly kind: 'signFailed'; readonly size: TreeSize }
  | { readonly kind: 'message'; readonly from: string; readonly bytes: Uint8Array }
  /** Periodic, and once right after construction. */
  | {
      readonly kind: 'tick';
      /** How many more ticks to wait for the peers before a retry, because signing takes that long. Default: 0. */
      readonly signerTicks?: number;
    };

export type CosignerEffect =
  /** Answer with `witnessSaved` after fsync. At most one is outstanding. A failure must end the process. */
  | { readonly kind: 'saveWitness'; readonly state: WitnessState }
  /** Sign with the log key; answer with `signed` or `signFailed`. */
  | {
      readonly kind: 'sign';
      readonly size: TreeSize;
      readonly form: SignatureForm;
      readonly message: Uint8Array;
    }
  /** To all other nodes. */
  | { readonly kind: 'broadcast'; readonly bytes: Uint8Array }
  | { readonly kind: 'send'; readonly to: string; readonly bytes: Uint8Array }
  /** Answer with `rootAt`. The request is repeated at each tick until then. */
  | { readonly kind: 'needRoot'; readonly size: TreeSize }
  /** Store the note: it serves receipts for all records up to this size. */
  | { readonly kind: 'published'; readonly size: TreeSize; readonly note: Uint8Array }
  /** This node's tree differs from the one that it, or a quorum, has signed. Final: the state machine does nothing more. */
  | { readonly kind: 'diverged'; readonly own: TreeHead; readonly signed: TreeHead; readonly by: ClaimSource }
  /** The log key is not the one that the policy names for this node. Final for signing. */
  | { readonly kind: 'wrongLogKey' }
  /** A peer has signed another root than ours for the same size. Reported once per peer. */
  | {
      readonly kind: 'forkEvidence';
      readonly peer: string;
      readonly own: TreeHead;
      readonly peerNote: Uint8Array;
    };

/** The source of a claim that the tree has a certain root at a size: our witness file, our stored checkpoint, or a quorum. */
export type ClaimSource = 'witness' | 'ownCheckpoint' | 'quorum';

export interface CosignerStart {
  /** This node's name; a node that the policy does not name never signs. */
  readonly self: string;
  /**
   * The policy for a checkpoint of this size. For a size that the node's tree has reached, the result never changes.
   * For a larger one it assumes that the members stay the same until then.
   */
  readonly policyAt: (size: TreeSize) => CheckpointPolicy;
  readonly verifier: SignatureVerifier;
  readonly witness: WitnessState | null;
  /** The newest stored checkpoint. */
  readonly published: Uint8Array | null;
  /** Size of the node's own tree. */
  readonly size: TreeSize;
  /**
   * The last boundary that the tree has passed, or null. Without it, the records before it would stay unpublished after
   * a restart until the next boundary.
   */
  readonly boundary: TreeHead | null;
  /**
   * If true, a size that nobody waits for is not signed before the next tick: each checkpoint costs all nodes a synced file and signatures,
   * and an unneeded one delays one that is needed. Otherwise each size is signed as soon as possible.
   */
  readonly onDemand?: boolean;
}

export interface CosignerStatus {
  /** `waiting`: the tree has not yet reached, or not yet been compared with, what this node has signed before. */
  readonly phase: 'waiting' | 'active' | 'diverged' | 'wrongLogKey';
  readonly witness: TreeSize;
  readonly published: TreeSize;
  /** By node, this one included: the largest size for which it has sent a cosignature. */
  readonly cosigned: ReadonlyMap<string, TreeSize>;
}
