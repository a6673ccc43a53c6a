/**
 * Reads doubts from the audit log: either a device's doubts file from a copy of the log, or all doubts that the records show, under any state
 * machine version.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { NOT_KEPT, type FetchedDoubts } from '../../cluster-client/doubts.js';
import { findRecords, type Log } from '../../cluster-client/log/log.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { KeyUses } from '#evidence/doubts/causes.js';
import type { KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { doubtRecordTypes, DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { doubtsFileOf } from '#evidence/doubts/file.js';
import { KeyHistory, keyRecordTypes, type Issuer } from '#evidence/doubts/key-history.js';
import { decodeDoubtLists, DoubtTree, readDoubtRootRecord } from '#evidence/doubts/lists.js';
import { checkpointIn, ProofError, fetchProvenLeaf } from './leaf-proof.js';

/** What the state at the end of a log knows about doubts. */
export interface DoubtKeeper {
  stateMachineVersion(): number;
  doubts(): KnownDoubts & { readonly lastRoot: { readonly leaf: number } | null };
}

/**
 * The doubts file of a device from a backup, an archive or a copied data directory, with the last root that is published there.
 * @throws RpcError; ProofError if the copy contradicts itself
 */
export async function doubtsFileFromLog(
  log: Log & {
    readonly stateMachine: DoubtKeeper;
    readonly published: number;
  },
  device: string,
): Promise<FetchedDoubts> {
  if (!hasFeature(log.stateMachine.stateMachineVersion(), 'doubts')) return NOT_KEPT;
  const end = Math.min(log.published, (log.stateMachine.doubts().lastRoot?.leaf ?? -1) + 1);
  const question = { filter: { type: 'doubtRoot' }, end, limit: 1, newest: true };
  const [last] = await findRecords(log, question);
  const root = last === undefined ? null : readDoubtRootRecord(last.leaf);
  if (last === undefined || root === null) return NO_ROOT;
  const checkpoint = await log.checkpoint(last.index + 1);
  const record = await fetchProvenLeaf(log, last.index, checkpointIn(checkpoint.note));
  const tree = new DoubtTree(decodeDoubtLists(await bodyOf(log, root.lists)));
  const file = doubtsFileOf(checkpoint, record, tree, device);
  return file === null ? NO_ROOT : { ok: true, file };
}

const NO_ROOT: FetchedDoubts = {
  ok: false,
  reason: 'NO_ROOT',
  message:
    'This copy of the log has no list of doubts for the device yet. The cluster records one every day: use a later copy, or ask a running node.',
};

/**
 * Derives the doubts from the first `size` leaves.
 * @param first the members in the genesis
 * @throws RpcError; ProofError
 */
export async function doubtsFromLog(log: Log, size: number, first: readonly Issuer[]): Promise<DoubtsInLog> {
  const found = new DoubtsInLog(first);
  for (const { index, leaf } of await findRecords(log, { filter: { types: doubtRecordTypes }, end: size }))
    found.inspect(index, recordOf(leaf) ?? new Map());
  for (const hash of found.unreadUnits()) found.keys.learnUnits(hash, await bodyOf(log, hash));
  return found;
}

/** How a key was used according to the first `size` leaves. @throws RpcError; ProofError */
export async function keyUsesFromLog(
  log: Log,
  size: number,
  first: readonly Issuer[],
  spki: Uint8Array,
): Promise<KeyUses> {
  const keys = new KeyHistory(first);
  for (const { index, leaf } of await findRecords(log, { filter: { types: keyRecordTypes }, end: size }))
    keys.inspect(index, recordOf(leaf) ?? new Map());
  for (const hash of keys.unreadUnits()) keys.learnUnits(hash, await bodyOf(log, hash));
  return keys.usesOf(spki);
}

export async function bodyOf(log: Log, hash: Uint8Array): Promise<Uint8Array> {
  const { salt, body } = await log.body(hash);
  if (equalBytes(saltedHash(salt, body), hash)) return body;
  throw new ProofError(`the detached body ${hexOf(hash)} does not have this hash; use another node or copy`);
}
