/**
 * Reads doubts from the audit log: either a device's doubts file from a copy of the log, or all doubts that the records of any version
 * show.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { saltedHash } from '#base/salted-hash.js';
import { NOT_KEPT, type FetchedDoubts } from '../../cluster-client/doubts.js';
import type { LogReader } from '../../cluster-client/log-reader.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { KeyUses } from '#evidence/doubts/causes.js';
import type { KnownDoubts } from '#evidence/doubts/known-doubts.js';
import { doubtRecordTypes, DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { doubtsFileOf } from '#evidence/doubts/file.js';
import { KeyHistory, keyRecordTypes, type Issuer } from '#evidence/doubts/key-history.js';
import { decodeDoubtLists, DoubtTree, readDoubtRootRecord } from '#evidence/doubts/lists.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { checkpointIn, ProofError, fetchProvenLeaf } from './leaf-proof.js';
import { pastRecords } from './history-queries.js';
import type { LogSource } from './receipt.js';

type Log = LogSource & Pick<LogReader, 'body'> & Partial<Pick<LogReader, 'find'>>;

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
  const question = { filter: { type: 'doubtRoot' }, start: 0, end, limit: 1, newest: true };
  const [last] = await pastRecords(log, question, () => undefined);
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
 * @param onFullScan called if no node has an index ready, so that the whole log has to be read
 * @throws RpcError; ProofError
 */
export async function doubtsFromLog(
  log: Log,
  size: number,
  first: readonly Issuer[],
  onFullScan: () => void,
): Promise<DoubtsInLog> {
  const indexed = await doubtsFromIndex(log, size, first);
  if (indexed !== null) return indexed;
  onFullScan();
  return collectDoubts(log, log.leaves(0, size), first);
}

/** Like `doubtsFromLog`, for a caller that cannot wait for a full scan. Returns null if no node has an index ready. */
export async function doubtsFromIndex(
  log: Log,
  size: number,
  first: readonly Issuer[],
): Promise<DoubtsInLog | null> {
  const records = await indexedRecords(log, size, doubtRecordTypes);
  return records === null ? null : collectDoubts(log, records, first);
}

/** How a key was used according to the first `size` leaves; null if no node has an index ready. @throws RpcError; ProofError */
export async function keyUsesFromIndex(
  log: Log,
  size: number,
  first: readonly Issuer[],
  spki: Uint8Array,
): Promise<KeyUses | null> {
  const records = await indexedRecords(log, size, keyRecordTypes);
  if (records === null) return null;
  const keys = new KeyHistory(first);
  for (const { index, leaf } of records) keys.inspect(index, recordOf(leaf) ?? new Map());
  for (const hash of keys.unreadUnits()) keys.learnUnits(hash, await bodyOf(log, hash));
  return keys.usesOf(spki);
}

interface Leaf {
  readonly index: number;
  readonly leaf: Uint8Array;
}

async function collectDoubts(
  log: Log,
  leaves: Iterable<Leaf> | AsyncIterable<Leaf>,
  first: readonly Issuer[],
): Promise<DoubtsInLog> {
  const found = new DoubtsInLog(first);
  for await (const { index, leaf } of leaves) found.inspect(index, recordOf(leaf) ?? new Map());
  for (const hash of found.unreadUnits()) found.keys.learnUnits(hash, await bodyOf(log, hash));
  return found;
}

/** Null if there is no index. Reading the log once is then faster than searching it for each type. */
async function indexedRecords(
  log: Log,
  end: number,
  types: readonly string[],
): Promise<readonly Leaf[] | null> {
  if (log.find === undefined) return null;
  const pages: (readonly Leaf[])[] = [];
  try {
    for (const type of types)
      pages.push(await log.find({ filter: { type }, start: 0, end, limit: end, newest: false }));
  } catch (error) {
    if (error instanceof RpcError && error.reason === 'CATCHING_UP') return null;
    throw error;
  }
  return pages.flat().sort((a, b) => a.index - b.index);
}

export async function bodyOf(log: Pick<Log, 'body'>, hash: Uint8Array): Promise<Uint8Array> {
  const { salt, body } = await log.body(hash);
  if (equalBytes(saltedHash(salt, body), hash)) return body;
  throw new ProofError(`the detached body ${hexOf(hash)} does not have this hash; use another node or copy`);
}
