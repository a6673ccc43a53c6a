/**
 * Verifies that a copy of the replicated state is the state at a published checkpoint, trusting only the genesis. A backup holds such a copy,
 * and a restore begins with it.
 *
 * Raft entries are applied to a snapshot of the state until the Merkle tree has the size of the checkpoint. If the two root hashes then
 * match, the records are the published ones. One of those records holds the digest of the snapshot, which proves the state. The nodes that
 * may sign the checkpoint follow from the genesis and the signed changes of membership.
 */

import type { RecordedState } from '#audit/kept-snapshot.js';
import { ledgerSnapshotFault, Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { LedgerReader } from '#audit/tile-reader.js';
import type { DetachedBody } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import {
  bootstrapStateMachine,
  restoreStateMachine,
  type StateMachineDeps,
} from '#state-machine/state-machine.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { NO_BASE, type LogBase } from '#raft/storage.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import type { Genesis } from '#evidence/genesis.js';
import { policyAfter } from '#evidence/members/member-history.js';

export interface StateClaim {
  /** The snapshot to start from; null if the entries begin with the bootstrap. */
  readonly kept: RecordedState | null;
  /** The entries after the snapshot. There may be more than are needed. */
  readonly entries: readonly Entry[];
  /** A signed note. */
  readonly checkpoint: Uint8Array;
}

export interface PublishedState {
  readonly checkpoint: Uint8Array;
  /** This ledger checks everything that it reads from the store against the published root. */
  readonly ledger: Ledger;
  readonly stateMachine: StateMachine;
  readonly snapshot: LedgerSnapshot;
  /** The entry before `entries`. */
  readonly base: LogBase;
  /** The entries that were needed to reach the checkpoint. */
  readonly entries: readonly Entry[];
  /** The detached bodies that those entries carried. */
  readonly bodies: readonly DetachedBody[];
}

export type StateVerdict =
  | { readonly ok: true; readonly state: PublishedState }
  | { readonly ok: false; readonly fault: string };

type StartingState = Pick<PublishedState, 'ledger' | 'stateMachine' | 'base'>;

const refuse = (fault: string): StateVerdict => ({ ok: false, fault });

/** @throws StateMachineError for a state machine that this program does not know */
export function provePublished(
  { kept, entries, checkpoint }: StateClaim,
  genesis: Genesis,
  store: LedgerReader,
  deps: StateMachineDeps,
): StateVerdict {
  const signed = readCheckpoint(checkpoint)?.checkpoint;
  if (signed === undefined) return refuse('its checkpoint cannot be read');
  const beginning =
    kept === null ? bootstrapState(genesis, store, deps) : stateFromSnapshot(kept, genesis, store, deps);
  if (beginning === null) return refuse('its snapshot does not match the record of its digest');
  const { ledger, stateMachine, base } = beginning;
  const bodies: DetachedBody[] = [];
  let isDigestMade = kept === null;
  let count = 0;
  for (const entry of entries) {
    if (ledger.size >= signed.size) break;
    if (entry.index !== base.index + ++count) return refuse('its entries do not follow its snapshot');
    const given = toApplicableEntry(entry);
    const made = given === null ? null : stateMachine.apply(given, ledger.size);
    for (const leaf of made?.leaves ?? [])
      if (ledger.append(leaf) === kept?.leafIndex) isDigestMade = count === 1 && equalBytes(leaf, kept.leaf);
    bodies.push(...(made?.bodies ?? []));
  }
  if (ledger.size !== signed.size)
    return refuse(`its entries lead to ${ledger.size} records, its checkpoint is of ${signed.size}`);
  if (!equalBytes(ledger.head().root, signed.root))
    return refuse('its entries lead to another tree than that of its checkpoint');
  if (!isDigestMade) return refuse('no published record has the digest of its snapshot');
  const policy = policyAfter(genesis, stateMachine.membershipSteps(signed.size), deps.verifier);
  const verdict = verifyCheckpoint(checkpoint, policy, deps.verifier);
  if (!verdict.ok) return refuse(`its checkpoint is not published: ${verdict.reasons.join(', ')}`);
  const needed = entries.slice(0, count);
  const last = needed.at(-1) ?? base;
  const snapshot = ledger.snapshot(last.index, last.time, stateMachine.snapshot());
  return { ok: true, state: { ...beginning, checkpoint, snapshot, entries: needed, bodies } };
}

function bootstrapState(genesis: Genesis, store: LedgerReader, deps: StateMachineDeps): StartingState {
  const { authority: stateMachine, leaves } = bootstrapStateMachine(genesis, deps);
  const ledger = Ledger.restore(null, store);
  for (const leaf of leaves) ledger.append(leaf);
  return { ledger, stateMachine, base: NO_BASE };
}

function stateFromSnapshot(
  kept: RecordedState,
  genesis: Genesis,
  store: LedgerReader,
  deps: StateMachineDeps,
): StartingState | null {
  const record = readStateDigestRecord(kept.leaf);
  if (record?.index !== kept.index + 1 || !equalBytes(record.state, sha256(kept.state))) return null;
  const snapshot = { ...kept, appliedIndex: kept.index, appliedTime: record.time };
  if (record.size !== kept.size || ledgerSnapshotFault(snapshot) !== null) return null;
  return {
    ledger: Ledger.restore(snapshot, store),
    stateMachine: restoreStateMachine(kept.state, genesis, deps),
    base: { index: logIndex(kept.index), term: term(record.term), time: record.time },
  };
}
