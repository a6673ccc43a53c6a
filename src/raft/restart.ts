/**
 * Restarts a log behind an installed snapshot whose last entry it does not hold. One atomic
 * batch: a crash leaves either the old log, which the next start restarts again, or the new one.
 */

import type { LogBase, LogBatch, StoredLog } from './storage.js';
import { logIndex, type HardState } from './types.js';

/** Whether the log neither holds this entry nor held it before it was trimmed. */
export function lacksEntry(log: StoredLog, { index, term }: LogBase): boolean {
  if (index <= (log.base?.index ?? 0)) return false;
  return index > log.lastIndex || log.termRuns.findLast((run) => run.firstIndex <= index)?.term !== term;
}

/** The batch to persist, and the resulting log. The vote is kept unless the term grows. */
export function restartAfter(
  stored: StoredLog,
  base: LogBase,
): { readonly batch: LogBatch; readonly stored: StoredLog & { readonly hardState: HardState } } {
  const { term, vote } = stored.hardState;
  const raised = base.term > term;
  const hardState: HardState = {
    term: raised ? base.term : term,
    vote: raised ? null : vote,
    commit: base.index,
  };
  return {
    batch: { hardState, restartAfter: base, entries: [] },
    stored: {
      hardState,
      base,
      firstIndex: logIndex(base.index + 1),
      lastIndex: base.index,
      termRuns: [],
    },
  };
}
