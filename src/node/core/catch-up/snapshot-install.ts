/**
 * Installs a peer's verified state snapshot in the ledger's store. ../lifecycle.ts stops the node's components before the installation, and
 * starts new ones afterwards.
 */

import { filledPrefix, fillStart, missingRecords } from '#audit/fill.js';
import { encodeKeptSnapshot } from '#audit/kept-snapshot.js';
import type { CatchUpDeps } from './catch-up.js';
import type { ProvenSnapshot } from './snapshot-pull.js';

/**
 * Replaces the stored snapshot by the received one: one write, then a sync. All earlier writes must be durable.
 * @param origin how far an unfinished fill has come; null if there is none
 */
export function installSnapshot(
  { store, ledger, origin, begun }: Pick<CatchUpDeps, 'store' | 'ledger' | 'origin' | 'begun'>,
  { snapshot, term, kept, checkpoint }: ProvenSnapshot,
  done: (error: Error | null) => void,
): void {
  const { size, appliedIndex, appliedTime } = snapshot;
  // An origin describes one gap, so the records behind an earlier gap are fetched again.
  const prefix = origin === null || missingRecords(origin) === 0 ? ledger.size : filledPrefix(origin);
  const present = begun ? Math.min(size, prefix) : 0;
  store.write(
    {
      bundles: [],
      tiles: [],
      bodies: [],
      checkpoints: [checkpoint],
      snapshot,
      // The log will begin after this snapshot, so this node must be able to serve it to peers.
      kept: encodeKeptSnapshot(kept),
      origin: {
        appliedIndex,
        appliedTerm: term,
        time: appliedTime,
        size,
        present,
        next: store.isSalvaged?.() === true ? null : fillStart(size, present),
      },
    },
    (error) => {
      if (error === null) store.sync(done);
      else done(error);
    },
  );
}
