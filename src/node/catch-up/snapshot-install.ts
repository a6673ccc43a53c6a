/** Installs a verified snapshot in the ledger's store. ../lifecycle.ts stops the node's components before, and starts new ones after. */

import { fillStart } from '../../audit/fill.js';
import { encodeKeptSnapshot } from '../../audit/kept-snapshot.js';
import type { CatchUpDeps } from './catch-up.js';
import type { ProvenSnapshot } from './snapshot-pull.js';

/** Replaces the stored snapshot by the received one: one write, then a sync. */
export function installSnapshot(
  { store, ledger, origin, begun }: Pick<CatchUpDeps, 'store' | 'ledger' | 'origin' | 'begun'>,
  { image, term, kept, checkpoint }: ProvenSnapshot,
  done: (error: Error | null) => void,
): void {
  const { size, appliedIndex, appliedTime } = image;
  const whole = origin === null || origin.next === null;
  // A prefix that was itself still being filled is fetched again.
  const present = begun ? Math.min(size, whole ? ledger.size : origin.present) : 0;
  store.write(
    {
      bundles: [],
      tiles: [],
      bodies: [],
      checkpoints: [checkpoint],
      image,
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
