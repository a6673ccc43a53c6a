/** Appends to the leader's own log. Proposals, membership changes and the opening of a term all use it. */

import type { Entry } from '../types.js';
import { startBatchDelay } from './pace.js';
import { Progress } from './progress.js';
import { replicateToAll } from './replication.js';
import { appendToLog, persistEntries, type CoreState, type LeaderState } from './state.js';

/** Appends, persists and sends at once: the write and the network run in parallel (thesis 10.2.1). */
export function appendOwn(
  state: CoreState,
  leading: LeaderState,
  entries: readonly Entry[],
  bytes: number,
): void {
  const { revision } = state.memberships;
  appendToLog(state, entries);
  if (state.memberships.revision !== revision) syncProgress(state, leading);
  persistEntries(state, entries, null);
  leading.uncommitted.push({ end: state.log.lastIndex, bytes });
  leading.uncommittedBytes += bytes;
  startBatchDelay(state, leading);
  replicateToAll(state, leading);
}

/** Tracks exactly the peers that the membership in effect names. A name that was removed and comes back starts afresh. */
export function syncProgress(state: CoreState, leading: LeaderState): void {
  const { peers } = state.memberships.members;
  for (const id of leading.progress.keys()) if (!peers.includes(id)) leading.progress.delete(id);
  for (const id of peers) {
    if (leading.progress.has(id)) continue;
    leading.progress.set(id, new Progress(id, state.log.lastIndex, state.now));
  }
}
