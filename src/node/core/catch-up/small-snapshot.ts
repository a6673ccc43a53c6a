/**
 * Verifies the small snapshot that a lagging node installs: the replicated state and the right edge of the Merkle tree as of one Raft entry,
 * without the old records.
 *
 * The sender is not trusted. The snapshot is accepted if a record holds the digest of its state, a published checkpoint covers that record,
 * and the checkpoint's tree extends both the snapshot's tree and this node's own. The record also proves the term of the snapshot's last
 * entry, after which the node's Raft log then begins.
 */

import { ledgerSnapshotFault } from '#audit/ledger.js';
import { decodeSnapshot, type SnapshotBody } from '#audit/snapshot.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { TreeEdge } from '#audit/tree.js';
import type { TreeHead } from '#audit/types.js';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { equalBytes } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { leafHash, verifyConsistency, verifyInclusion } from '#evidence/log/merkle.js';
import type { SnapshotProof } from './snapshot-messages.js';

export type SnapshotVerdict =
  | {
      readonly ok: true;
      readonly snapshot: LedgerSnapshot;
      /** The term of the last entry. */
      readonly term: number;
      readonly publishedSize: number;
    }
  /** `diverged`: the snapshot is proven but does not continue this node's tree, which therefore no quorum has signed. */
  | { readonly ok: false; readonly fault: string; readonly diverged: boolean };

export function verifySnapshot(
  bytes: Uint8Array,
  proof: SnapshotProof,
  own: TreeHead,
  policyAfter: (members: readonly MembershipStep[]) => CheckpointPolicy,
  verifier: SignatureVerifier,
): SnapshotVerdict {
  const refuse = (fault: string): SnapshotVerdict => ({ ok: false, fault, diverged: false });
  const { note, path, consistency, members = [] } = proof.publication;
  const published = verifyCheckpoint(note, policyAfter(members), verifier);
  if (!published.ok) return refuse(`its checkpoint is not published: ${published.reasons.join(', ')}`);
  const { size, root } = published.checkpoint;
  const record = readStateDigestRecord(proof.leaf);
  if (record === null) return refuse('it names no record of a state digest');
  if (!verifyInclusion(proof.leafIndex, size, leafHash(proof.leaf), path, root)) {
    return refuse('the record of its digest is not in the published log');
  }
  let body: SnapshotBody;
  try {
    body = decodeSnapshot(bytes);
  } catch (error) {
    if (error instanceof CborError) return refuse(`it cannot be read: ${error.message}`);
    throw error;
  }
  if (!equalBytes(sha256(body.state), record.state)) return refuse('its state is not the recorded one');
  const snapshot: LedgerSnapshot = { ...body, appliedIndex: record.index - 1, appliedTime: record.time };
  const fault =
    body.size === record.size ? ledgerSnapshotFault(snapshot) : 'it is of another size than recorded';
  if (fault !== null) return refuse(fault);
  const edge = TreeEdge.restore(body.size, body.edge).root();
  if (!verifyConsistency(body.size, size, consistency, edge, root)) {
    return refuse('its tree is not a prefix of the published one');
  }
  if (own.size > 0) {
    const { prefix } = proof;
    // The sender may be wrong or lie: only a proof about the published tree can show that this node's tree has diverged.
    if (!prefix || !verifyConsistency(own.size, body.size, prefix.path, prefix.root, edge))
      return refuse(`it does not say how it continues this node’s tree of ${own.size} leaves`);
    if (!equalBytes(prefix.root, own.root)) {
      const what = `this node’s tree of ${own.size} leaves is not a prefix of the published one`;
      return { ok: false, fault: what, diverged: true };
    }
  }
  return { ok: true, snapshot, term: record.term, publishedSize: size };
}
