/**
 * A log of which something is damaged or missing: what is left, what is proven, and how it is made whole in place.
 *
 * In place only if nothing that this node told anybody is in doubt: term and vote, by the guard, which had them before
 * anybody was told; and the last entry that it acknowledged, by the end of the log itself, which must be intact and no
 * lower than the guard's. Then the damaged part and all after it are removed, and every entry up to that end is fetched
 * again, committed. Until it has them the node votes for nobody, stands for nothing and acknowledges nothing.
 *
 * A batch that the journal has lost may have removed entries, which are back then. Each block names the one before it, so what is kept
 * is a log that this node once had, but perhaps not its last one: nothing of it counts as committed before a peer has shown the same end.
 *
 *   'R' → marker of a repair: how far entries must reach before the node may take part again, and what was found
 *
 * It is written in one batch with the removal: a crash at any point leaves the damage, or a repair that goes on. Damage that is met during
 * a repair takes nothing back: entries must still reach as far as they had to.
 */

import type { RaftLogStore } from '../../raft/storage.js';
import type { HardState, LogIndex } from '../../raft/types.js';
import { equalBytes } from '../../base/bytes.js';
import { encode } from '../../base/cbor.js';
import { damageOf, LogDamagedError } from '../errors.js';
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
  reading,
  readHardState,
  readRecord,
  type TermRun,
} from './outline.js';
import { readMarker, type LogMarker } from './trim.js';
import { openRaftLog, type OpenRaftLog } from './raft-log.js';
import { seal } from '../sealed-value.js';

export const REPAIR_KEY: Uint8Array = Uint8Array.of(0x52); // R

export interface SuspectLog {
  readonly error: LogDamagedError;
  /** Null: only a new node can take this one's place. */
  readonly repair: {
    /** Entries up to here must be fetched. */
    readonly until: LogIndex;
    /** They are there: the next start is an ordinary one. */
    finish(): Promise<void>;
  } | null;
}

export interface FoundLog {
  readonly log: OpenRaftLog;
  readonly suspect: SuspectLog | null;
}

/**
 * Opens a log for a node that is to run. Never throws for damage: what cannot be trusted is `suspect`.
 * @param checkOwner throws LogDamagedError when the database has lost its beginning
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
    const error = damageOf(thrown, store.unreadable);
    const plan = await checkOwner()
      .then(() => planRepair(store, guard, error))
      .catch((other: unknown) => {
        if (other instanceof LogDamagedError) return null;
        throw other;
      });
    if (plan === null) return { log: closedLog(error), suspect: { error, repair: null } };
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

/** A block was found damaged while the node ran: the next start must look at all of them. */
async function noteDamage(store: KeyValueStore, error: LogDamagedError): Promise<void> {
  const until = (await readRepair(store))?.until ?? 0;
  const value = encodeRepair({ until, planned: false, error });
  await store.batch([{ type: 'put', key: REPAIR_KEY, value }], true);
}

interface PendingRepair {
  /** Entries must reach this far before the node takes part again; 0: nothing was promised of damaged ones yet. */
  readonly until: number;
  /** False: damage was seen since, and the log must be looked at as a whole. */
  readonly planned: boolean;
  readonly error: LogDamagedError;
}

function encodeRepair({ until, planned, error }: PendingRepair): Uint8Array {
  return seal(REPAIR_KEY, encode({ v: 1, until, planned, code: error.code, what: error.what }));
}

/** @throws LogDamagedError when it cannot be read: nobody knows then how far entries must reach */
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

/** Null when something that this node may have told cannot be proven. */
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
  // Without an intact end nobody can say what was acknowledged last. A repair that was planned has said it.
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
  return (await reading(store.get(HARD_STATE_KEY))) !== undefined;
}

/** From the log, or, when only that record is damaged, from the guard; null when it is gone altogether. */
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
  /** Of the last block; null: there is none. */
  readonly lastKey: Uint8Array | null;
  /** The last block is the damaged one: where it ended is not known. */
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
  /** The newest block of the chain, and what there was before it. */
  let tip: { readonly key: Uint8Array; readonly next: number; readonly termRuns: readonly TermRun[] } | null =
    null;
  let last: { readonly block: Block | null; readonly key: Uint8Array } | null = null;
  const removals: Operation[] = [];
  await reading(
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
          // Both hold an entry: the one that was written first had been removed.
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

/** Stands for a log that must not be used: the node stays up for inspection and takes no part. */
function closedLog(error: LogDamagedError): OpenRaftLog {
  const refuse: Pick<RaftLogStore, 'load' | 'persist' | 'read' | 'compact'> = {
    load: (done) => process.nextTick(done, error),
    persist: (_batch, done) => process.nextTick(done, error),
    read: (_from, _to, _maxBytes, done) => process.nextTick(done, error),
    compact: (_to, done) => process.nextTick(done, error),
  };
  return { ...refuse, verifyAll: () => Promise.reject(error), close: () => Promise.resolve() };
}
