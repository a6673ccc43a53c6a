/**
 * Opens a damaged Raft log, determines what is still proven, and repairs it in place where that is safe.
 *
 * A repair is safe only if everything that this node acknowledged is known. The guard file proves term and vote, because they were written
 * there before they were acknowledged. The log's last entry is the last acknowledged one, if it is intact and its index is not below the
 * index in the guard file. The damaged part and everything after it are then removed, and every entry up to that end is fetched again once
 * committed. Until then the node does not vote, stand for election or acknowledge entries.
 *
 * If the journal has lost a batch that removed entries, those entries reappear. Blocks are hash-chained, so the entries that are kept form a
 * log that this node once had, but perhaps not its latest log. None of them counts as committed until a peer has sent a committed entry that
 * matches the last of them.
 *
 *    'R' → repair marker: the index that the log must reach before the node takes part again, and the damage found
 *
 * The marker is written in the same batch as the removal, so a crash leaves either the damage or a repair in progress. Further damage
 * during a repair never lowers that index.
 */

import type { RaftLogStore } from '#raft/storage.js';
import type { HardState, LogIndex } from '#raft/types.js';
import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { withReadFailure, LogDamagedError } from '../errors.js';
import type { Guard } from './guard.js';
import type { KeyValueStore, Operation } from '../engines/kv.js';
import { decodeBlock, type Block } from './block.js';
import {
  blockKey,
  BLOCKS_END,
  encodeHardState,
  encodeOutline,
  extendRuns,
  HARD_STATE_KEY,
  OUTLINE_KEY,
  mapLogErrors,
  readHardState,
  readRecord,
} from './outline.js';
import { readMarker, type LogMarker } from './trim.js';
import { openRaftLog, type OpenRaftLog } from './raft-log.js';
import { seal } from '../sealed-value.js';
import type { TermRun } from '#raft/core/log.js';

export const REPAIR_KEY: Uint8Array = Uint8Array.of(0x52); // R

export interface SuspectLog {
  readonly error: LogDamagedError;
  /** Null if the log cannot be repaired, so that the node must be replaced. */
  readonly repair: {
    /** Entries up to here must be fetched. */
    readonly until: LogIndex;
    /** Call this once the entries have been fetched. The next start is then an ordinary one. */
    finish(): Promise<void>;
  } | null;
}

export interface FoundLog {
  readonly log: OpenRaftLog;
  readonly suspect: SuspectLog | null;
}

/**
 * Opens the log of a starting node. Damage is reported in `suspect` and never thrown.
 * @param checkOwner throws LogDamagedError when the database has lost its first record
 */
export async function openLogOrSuspect(
  store: KeyValueStore,
  guard: Guard,
  checkOwner: () => Promise<void>,
): Promise<FoundLog> {
  try {
    await checkOwner();
    const pending = await readRepair(store);
    if (pending?.planned === false) throw pending.error;
    const log = await openRaftLog(store, guard, {
      readOnly: false,
      damaged: (found) => noteDamage(store, found),
    });
    return { log, suspect: pending === null ? null : repairOf(store, pending) };
  } catch (thrown) {
    if (!(thrown instanceof LogDamagedError)) throw thrown;
    const error = withReadFailure(thrown, store.unreadable);
    const plan = await checkOwner()
      .then(() => planRepair(store, guard, error))
      .catch((other: unknown) => {
        if (other instanceof LogDamagedError) return null;
        throw other;
      });
    if (plan === null) return { log: unusableLog(error), suspect: { error, repair: null } };
    await guard.save({ lastIndex: plan.keptIndex, lastHash: null });
    await store.batch(plan.operations, true);
    await store.settleLoss();
    const log = await openRaftLog(store, guard, {
      readOnly: false,
      damaged: (found) => noteDamage(store, found),
    });
    return { log, suspect: repairOf(store, plan.pending) };
  }
}

/** Records that a block was found damaged at run time, so that the next start examines all blocks. */
async function noteDamage(store: KeyValueStore, error: LogDamagedError): Promise<void> {
  const until = (await readRepair(store))?.until ?? 0;
  const value = encodeRepair({ until, planned: false, error });
  await store.batch([{ type: 'put', key: REPAIR_KEY, value }], true);
}

interface PendingRepair {
  /** The index that the log must reach before the node takes part again; 0 if no repair has been planned yet. */
  readonly until: number;
  /** False if damage was found after the last plan, so that the whole log must be examined. */
  readonly planned: boolean;
  readonly error: LogDamagedError;
}

function encodeRepair({ until, planned, error }: PendingRepair): Uint8Array {
  return seal(REPAIR_KEY, encode({ v: 1, until, planned, code: error.code, what: error.what }));
}

/** @throws LogDamagedError if the marker cannot be read, since the index to reach is then unknown */
const readRepair = (store: KeyValueStore): Promise<PendingRepair | null> =>
  readRecord(store, REPAIR_KEY, 'marker of a repair', (reader) => {
    const until = reader.uint('until');
    const code = reader.oneOf('code', ['LOG_RECORD_DAMAGED', 'LOG_HOLE', 'LOG_TAIL_LOST', 'LOG_VOTE_LOST']);
    return { until, planned: reader.bool('planned'), error: new LogDamagedError(code, reader.text('what')) };
  });

function repairOf(store: KeyValueStore, { until, error }: PendingRepair): SuspectLog {
  return {
    error,
    repair: {
      until: until as LogIndex,
      finish: () => store.batch([{ type: 'del', key: REPAIR_KEY }], true),
    },
  };
}

interface RepairPlan {
  readonly pending: PendingRepair;
  /** The last entry before the damage. */
  readonly keptIndex: LogIndex;
  readonly operations: readonly Operation[];
}

/** Returns null if something that this node may have acknowledged cannot be proven. */
async function planRepair(
  store: KeyValueStore,
  guard: Guard,
  error: LogDamagedError,
): Promise<RepairPlan | null> {
  if (error.code === 'LOG_VOTE_LOST' && (await hasHardState(store))) return null;
  const before = await readRepair(store);
  const marker = await readMarker(store);
  const survey = await surveyBlocks(store, marker);
  const { term, vote, lastIndex } = guard.state;
  const hardState = await provenHardState(store, guard);
  // Without an intact end the last acknowledged entry is unknown, unless an earlier repair plan recorded it.
  const lost = store.loss;
  const endMissing =
    lost !== null &&
    !(survey.lastKey !== null && lost.precedes(survey.lastKey)) &&
    !(before?.planned === true && lost.precedes(REPAIR_KEY));
  if (hardState === null || survey.endDamaged || endMissing) return null;
  const until = Math.max(survey.lastIndex, survey.keptIndex, before?.until ?? 0);
  if (until < lastIndex || until < hardState.commit || hardState.term < term) return null;
  if (hardState.term === term && vote !== null && hardState.vote !== vote) return null;
  const pending = { until, planned: true, error };
  return {
    pending,
    keptIndex: Math.min(survey.keptIndex, lastIndex) as LogIndex,
    operations: [
      ...survey.removals,
      {
        type: 'put',
        key: HARD_STATE_KEY,
        value: encodeHardState({
          ...hardState,
          commit: lost === null ? (Math.min(hardState.commit, survey.keptIndex) as LogIndex) : marker.index,
        }),
      },
      { type: 'put', key: OUTLINE_KEY, value: encodeOutline(survey) },
      { type: 'put', key: REPAIR_KEY, value: encodeRepair(pending) },
    ],
  };
}

async function hasHardState(store: KeyValueStore): Promise<boolean> {
  return (await mapLogErrors(store.get(HARD_STATE_KEY))) !== undefined;
}

/** The hard state from the log, or from the guard if that record is damaged; null if the record is missing altogether. */
async function provenHardState(store: KeyValueStore, guard: Guard): Promise<HardState | null> {
  if (!(await hasHardState(store))) return null;
  try {
    return await readHardState(store);
  } catch (error) {
    if (!(error instanceof LogDamagedError)) throw error;
    const { term, vote } = guard.state;
    return { term, vote, commit: 0 as LogIndex };
  }
}

interface Survey {
  /** The last entry of the unbroken chain from the log's beginning. */
  readonly keptIndex: LogIndex;
  /** The last entry of the last block. */
  readonly lastIndex: number;
  /** The key of the last block; null if there is none. */
  readonly lastKey: Uint8Array | null;
  /** True if the last block is damaged, so that the end of the log is unknown. */
  readonly endDamaged: boolean;
  readonly termRuns: readonly TermRun[];
  /** Every block that does not belong to that chain. */
  readonly removals: readonly Operation[];
}

async function surveyBlocks(store: KeyValueStore, marker: LogMarker): Promise<Survey> {
  let next: number = marker.index + 1;
  let hash = marker.hash;
  let broken = false;
  let termRuns: readonly TermRun[] = [];
  /** The newest block of the chain, and the survey's state before that block. */
  let tip: { readonly key: Uint8Array; readonly next: number; readonly termRuns: readonly TermRun[] } | null =
    null;
  let last: { readonly block: Block | null; readonly key: Uint8Array } | null = null;
  const removals: Operation[] = [];
  await mapLogErrors(
    store.iterate({ gte: blockKey(marker.index + 1), lt: BLOCKS_END }, (key, value) => {
      const block = decodeBlock(value);
      last = { block, key: key.slice() };
      const continues =
        !broken && block !== null && block.firstIndex === next && equalBytes(block.previousHash, hash);
      if (continues) {
        tip = { key: key.slice(), next, termRuns };
        next += block.entries.length;
        hash = block.hash.slice();
        termRuns = extendRuns(termRuns, block.entries);
      } else {
        if (!broken && tip !== null && Buffer.compare(key, blockKey(next)) < 0) {
          // The two blocks overlap, so the one that was written first had been removed.
          removals.push({ type: 'del', key: tip.key });
          ({ next, termRuns } = tip);
        }
        broken = true;
        removals.push({ type: 'del', key: key.slice() });
      }
      return true;
    }),
  );
  const end = last as { readonly block: Block | null; readonly key: Uint8Array } | null;
  const lastIndex = end?.block ? end.block.firstIndex + end.block.entries.length - 1 : next - 1;
  return {
    keptIndex: (next - 1) as LogIndex,
    lastIndex,
    lastKey: end?.key ?? null,
    endDamaged: end !== null && end.block === null,
    termRuns,
    removals,
  };
}

/** A stand-in for a log that must not be used. The node stays up for inspection, but takes no part in consensus. */
function unusableLog(error: LogDamagedError): OpenRaftLog {
  const refuse: Pick<RaftLogStore, 'load' | 'persist' | 'read' | 'compact'> = {
    load: (done) => process.nextTick(done, error),
    persist: (_batch, done) => process.nextTick(done, error),
    read: (_from, _to, _maxBytes, done) => process.nextTick(done, error),
    compact: (_to, done) => process.nextTick(done, error),
  };
  return { ...refuse, verifyAll: () => Promise.reject(error), close: () => Promise.resolve() };
}
