/**
 * A node writes its records into the ledger a moment after they are committed. If it was killed, the last ones are only in its
 * consensus log, and are made from that again. What no published checkpoint covers is left out: it may never have been committed.
 */

import type { Ledger } from '../../audit/ledger.js';
import type { DetachedBody, TreeHead } from '../../audit/types.js';
import type { Authority } from '../../authority/api.js';
import { applicable } from '../../raft/configuration.js';
import { asked } from '../../store/index.js';
import { equalBytes, hexOf } from '../../base/bytes.js';
import { outlineOf, readEntries, type ConsensusLog } from './consensus-log.js';

/** The state after one entry; `addLastRecords` advances it. */
export interface LedgerState {
  readonly ledger: Ledger;
  readonly authority: Authority;
  readonly appliedIndex: number;
}

/**
 * Adds what is missing up to a published tree.
 * @returns the bodies that belong to it, by hash (hex); null if the log does not lead to that tree: do not use the state any more then
 * @throws StoreError when the log cannot be read
 */
export async function addLastRecords(
  log: ConsensusLog,
  { ledger, authority, appliedIndex }: LedgerState,
  published: TreeHead,
): Promise<ReadonlyMap<string, DetachedBody> | null> {
  const bodies = new Map<string, DetachedBody>();
  const { lastIndex } = await outlineOf(log);
  let applied = appliedIndex;
  while (ledger.size < published.size && applied < lastIndex) {
    for (const entry of await readEntries(log, applied + 1, lastIndex)) {
      if (ledger.size >= published.size) break;
      applied = entry.index;
      const given = applicable(entry);
      const made = given === null ? null : authority.apply(given, ledger.size);
      for (const leaf of made?.leaves ?? []) ledger.append(leaf);
      for (const body of made?.bodies ?? []) bodies.set(hexOf(body.hash), body);
    }
  }
  if (ledger.size < published.size) return null;
  const { root } = await asked<TreeHead>((done) => ledger.headAt(published.size, done));
  return equalBytes(root, published.root) ? bodies : null;
}
