/**
 * After a crash, replays the Raft entries from the last saved snapshot of the state up to the last entry that the node had applied, before
 * the node serves any request. The snapshot may be minutes old, and Raft would apply later entries only once a leader says that they are
 * committed. Without this step, a node that starts without a leader could have forgotten a suspension, and could not prove its newest
 * checkpoint.
 */

import { Ledger } from '#audit/ledger.js';
import type { AppliedPosition, LedgerSnapshot, LedgerStore } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import { toApplicableEntry } from '#raft/configuration.js';
import type { RaftLogStore, StoredLog } from '#raft/storage.js';
import { logIndex } from '#raft/types.js';

/** Payload bytes read at once. */
const READ_BYTES = 1 << 20;

interface Stores {
  readonly log: Pick<RaftLogStore, 'load' | 'read'>;
  readonly ledger: LedgerStore;
}

type Done = (error: Error | null, snapshot?: LedgerSnapshot | null) => void;

/** Loads the ledger snapshot. If entries were applied after it, applies them again and stores the result. */
export function loadReplayedSnapshot(
  stores: Stores,
  restore: (state: Uint8Array) => StateMachine,
  done: Done,
): void {
  stores.ledger.loadSnapshot((error, snapshot) => {
    const lastApplied = snapshot?.lastApplied;
    if (snapshot == null || lastApplied === undefined) {
      done(error, snapshot);
      return;
    }
    // A log that cannot be loaded is reported by Raft, which loads it next.
    stores.log.load((_error, log) => {
      const isContinued = log !== undefined && log.firstIndex <= snapshot.appliedIndex + 1;
      const end = isContinued ? lastCommitted(log, lastApplied) : 0;
      if (end > snapshot.appliedIndex) replay(stores, snapshot, restore(snapshot.state), end, done);
      else done(null, snapshot);
    });
  });
}

/**
 * The last entry of the log that is known to be committed, or 0. An entry can be applied before this node's disk has it, so the log may be
 * shorter, or still hold entries of a deposed leader. Entries of the applied entry's term are safe, and so is all that precedes them (the
 * Log Matching Property).
 */
export function lastCommitted(
  { termRuns, lastIndex }: Pick<StoredLog, 'termRuns' | 'lastIndex'>,
  applied: AppliedPosition,
): number {
  const run = termRuns.findIndex(({ term }) => term === applied.term);
  if (run === -1) return 0;
  return Math.min(applied.index, (termRuns[run + 1]?.firstIndex ?? lastIndex + 1) - 1);
}

function replay(
  stores: Stores,
  from: LedgerSnapshot,
  stateMachine: StateMachine,
  end: number,
  done: Done,
): void {
  const ledger = Ledger.restore(from, stores.ledger);
  const bodies: DetachedBody[] = [];
  const continueAfter = (index: number): void =>
    stores.log.read(logIndex(index + 1), logIndex(end), READ_BYTES, (error, entries = []) => {
      const last = entries.at(-1);
      if (last === undefined) {
        done(error ?? new Error(`entry ${index + 1} of the log cannot be read`));
        return;
      }
      for (const entry of entries.flatMap((stored) => toApplicableEntry(stored) ?? [])) {
        const applied = stateMachine.apply(entry, ledger.size);
        for (const leaf of applied.leaves) ledger.append(leaf);
        bodies.push(...applied.bodies);
      }
      if (last.index < end) {
        continueAfter(last.index);
        return;
      }
      const snapshot = ledger.snapshot(last.index, last.time, stateMachine.snapshot());
      stores.ledger.write({ ...ledger.takeWrites(), bodies, checkpoints: [], snapshot }, (failure) =>
        done(failure, snapshot),
      );
    });
  continueAfter(from.appliedIndex);
}
