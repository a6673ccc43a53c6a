/** Fetches a record with its inclusion proof from a running node, and verifies the proof. */

import { equalBytes } from '#base/bytes.js';
import { readCheckpoint, verifyCheckpoint, type Checkpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import { inclusionRoot, leafHash } from '#evidence/log/merkle.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import { formatTlogProof } from '#evidence/log/tlog-proof.js';
import { decodeMembershipSteps } from '#evidence/members/membership-chain.js';
import type { LogExcerpt } from '#evidence/moment/bracket.js';
import { membersOf } from '../../cluster-client/checkpoint-members.js';
import type { Log, IndexedLeaf, FetchedCheckpoint } from '../../cluster-client/log/log.js';

/** A proof that a node gave does not verify. */
export class ProofError extends Error {
  override readonly name = 'ProofError';
  readonly code = 'PROOF_INVALID';
}

export interface LeafProof {
  readonly leaf: Uint8Array;
  /** Size of the tree in which it is proven. */
  readonly size: number;
  /** C2SP tlog-proof. */
  readonly text: string;
  /** True if the checkpoint's signatures were verified against the genesis; false if no genesis was given. */
  readonly isQuorumVerified: boolean;
}

/** @throws RpcError; ProofError if the node's answer does not verify */
export async function proveLeaf(reader: Log, index: number, genesis: Genesis | null): Promise<LeafProof> {
  const { note, members } = await reader.checkpoint(index + 1);
  const checkpoint = checkpointIn(note);
  if (genesis !== null) {
    const followed = membersOf(genesis, members, note);
    if (!followed.ok) throw new ProofError(followed.detail);
    const verdict = verifyCheckpoint(note, followed.policy, nodeVerifier);
    if (!verdict.ok) {
      throw new ProofError(
        `the checkpoint is not published under this genesis: ${verdict.reasons.join(', ')}`,
      );
    }
  }
  const { leaf, path } = await fetchProvenLeaf(reader, index, checkpoint);
  const text = Buffer.from(formatTlogProof({ index, path, checkpoint: note })).toString('utf8');
  return { leaf, size: checkpoint.size, text, isQuorumVerified: genesis !== null };
}

/** @throws ProofError */
export function checkpointIn(note: Uint8Array): Checkpoint {
  const checkpoint = readCheckpoint(note)?.checkpoint;
  if (checkpoint === undefined) throw new ProofError('the node gave no checkpoint; ask another node');
  return checkpoint;
}

/** A fetched checkpoint as evidence files hold it. */
export const checkpointFields = ({
  note,
  members,
}: Pick<FetchedCheckpoint, 'note' | 'members'>): Pick<LogExcerpt, 'checkpoint' | 'members'> => ({
  checkpoint: note,
  members: members.length === 0 ? undefined : decodeMembershipSteps(members),
});

/** Fetches a leaf and its path to the root of this checkpoint. @throws RpcError; ProofError if the path does not verify */
export async function fetchProvenLeaf(
  reader: Log,
  index: number,
  checkpoint: Checkpoint,
): Promise<ProvenLeaf> {
  return requireProven({ ...(await reader.inclusionProof(index, checkpoint.size)), index }, checkpoint);
}

/** @throws ProofError if the path does not verify */
export function requireProven({ leaf, index, path = [] }: IndexedLeaf, checkpoint: Checkpoint): ProvenLeaf {
  const root = inclusionRoot(index, checkpoint.size, leafHash(leaf), path);
  if (root === null || !equalBytes(root, checkpoint.root)) {
    throw new ProofError(`the path of leaf ${index} does not lead to the checkpoint; ask another node`);
  }
  return { leaf, index, path };
}
