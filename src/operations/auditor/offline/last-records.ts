/**
 * Recreates the last records from the consensus log. A node writes records into the ledger shortly after they are committed, so those of a
 * killed node may be missing there. Records that no published checkpoint covers are left out, because they may never have been committed.
 */

import type { Ledger } from '#audit/ledger.js';
import type { DetachedBody, TreeHead } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { promisifyCall } from '#node/store/index.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { outlineOf, readEntries, type ConsensusLog } from './consensus-log.js';

/** The state after one entry; `addLastRecords` advances it. */
export interface LedgerState {
  readonly ledger: Ledger;
  readonly stateMachine: StateMachine;
  readonly appliedIndex: number;
}

/**
 * Replays entries until the ledger reaches a published tree.
 * @returns the bodies of the added records, by hash (hex); null if the log does not lead to that tree, in which case the state must be
 * discarded
 * @throws StoreError when the log cannot be read
 */
export async function addLastRecords(
  log: ConsensusLog,
  { ledger, stateMachine, appliedIndex }: LedgerState,
  published: TreeHead,
): Promise<ReadonlyMap<string, DetachedBody> | null> {
  const bodies = new Map<string, DetachedBody>();
  const { lastIndex } = await outlineOf(log);
  let applied = appliedIndex;
  while (ledger.size < published.size && applied < lastIndex) {
    for (const entry of await readEntries(log, applied + 1, lastIndex)) {
      if (ledger.size >= published.size) break;
      applied = entry.index;
      const given = toApplicableEntry(entry);
      const made = given === null ? null : stateMachine.apply(given, ledger.size);
      for (const leaf of made?.leaves ?? []) ledger.append(leaf);
      for (const body of made?.bodies ?? []) bodies.set(hexOf(body.hash), body);
    }
  }
  if (ledger.size < published.size) return null;
  const { root } = await promisifyCall<TreeHead>((done) => ledger.headAt(published.size, done));
  return equalBytes(root, published.root) ? bodies : null;
}
