/** Serves audit log leaves from memory, through the interface (`LeafRanges`) by which a node reads its ledger. */

import { LedgerError } from '#audit/errors.js';
import type { LeafRanges } from '#node/core/sessions/notice-times.js';

export const leafRangesOf = (leaves: readonly Uint8Array[]): LeafRanges => ({
  size: leaves.length,
  leaves: (start, count, done) => {
    if (start + count > leaves.length) done(new LedgerError('outOfRange', `leaf ${start + count - 1}`));
    else done(null, leaves.slice(start, start + count));
  },
});
