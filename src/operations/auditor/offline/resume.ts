/** Decides where `audit verify --state` resumes in a data directory, and at which checkpoints the verification saves its progress. */

import { LedgerError } from '#audit/errors.js';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { TreeEdge } from '#audit/tree.js';
import type { TreeHead, TreeSize } from '#audit/types.js';
import { promisifyCall, StoreError } from '#node/store/index.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import type { RecordChecks } from '../checks/record-checks.js';
import type { StateKeeper } from '../state/keeper.js';
import type { AuditTarget } from './audit-target.js';

/** What a ledger says about its own extent. It is not verified. */
export interface LedgerOutline {
  readonly snapshot: LedgerSnapshot | null;
  /** Size of the newest checkpoint; 0 without one. */
  readonly published: TreeSize;
}

/** Resolves to null if the directory is damaged. The checks meet the damage again and report it. */
export async function unlessDamaged<T>(work: () => Promise<T>): Promise<T | null> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof StoreError || error instanceof LedgerError) return null;
    throw error;
  }
}

export async function outlineOfLedger({ ledger }: AuditTarget): Promise<LedgerOutline> {
  const snapshot = await unlessDamaged(() =>
    promisifyCall<LedgerSnapshot | null>((done) => ledger.loadSnapshot(done)),
  );
  const note = await unlessDamaged(() =>
    promisifyCall<Uint8Array | null>((done) => ledger.newestCheckpoint(done)),
  );
  return { snapshot, published: readCheckpoint(note ?? new Uint8Array(0))?.checkpoint.size ?? 0 };
}

/**
 * @param kept the heads of the checkpoints that the auditor kept
 * @returns the tree to continue with, or null to begin at the first leaf
 */
export function resumeDirectory(
  keeper: StateKeeper,
  checks: RecordChecks,
  directory: AuditTarget,
  { snapshot, published }: LedgerOutline,
  kept: readonly TreeHead[],
): Promise<TreeEdge | null> {
  return unlessDamaged(async () => {
    const ledger = Ledger.restore(snapshot, directory.ledger);
    const witness = await directory.witness();
    // Only a part that a checkpoint in this directory covers may be skipped.
    const head = await promisifyCall<TreeHead>((done) =>
      ledger.headAt(Math.min(published, ledger.size), done),
    );
    const consistencyProof = (first: TreeSize, second: TreeSize): Promise<readonly Uint8Array[]> =>
      promisifyCall((done) => ledger.consistencyProof(first, second, done));
    return keeper.resume(checks, { head, consistencyProof }, witness === null ? kept : [...kept, witness]);
  });
}

/**
 * Whether this may be the last checkpoint at which a state can be saved. That is the newest one, unless the copy was taken while the node
 * ran and its ledger snapshot is older.
 */
export const mayBeLastCheckpoint = (size: TreeSize, { snapshot, published }: LedgerOutline): boolean =>
  size === published || (snapshot !== null && published > snapshot.size && size > snapshot.size - TILE_WIDTH);
