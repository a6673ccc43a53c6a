/**
 * Reads the facts that survived a recovery, for comparison with the evidence files that people have kept. The facts come from the replicated
 * state, because a restored node has no search index for hours, and may have no old records. The log is searched only if no node gives that state.
 */

import type { CborMap } from '#base/cbor.js';
import type { Connection } from '../../cluster-client/connection.js';
import { findRecords, type Log } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Answer } from '../../cluster-client/messages.js';
import { nullIfCatchingUp } from '../../cluster-client/refusals.js';
import { strictFieldsOf } from '#state-machine/records/index.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeRecoveryOrder, orderedAt } from '#evidence/members/recovery.js';
import { scanning, WHOLE_LOG } from '../../auditor/scanning.js';

type PastRecovery = Answer<'GetRecoveryState'>['recoveries'][number];

const MAX_RECOVERIES = 256;

export interface RecordedRecovery {
  readonly leaf: number;
  readonly survivor: string;
  /** The records from this time until `at` are lost. */
  readonly lostFrom: TaiNs;
  /** Before version 7, this is the time at which the recovery was ordered. */
  readonly at: TaiNs;
  /** Null before version 7, where audit numbers do not jump and the state machine has no holds. */
  readonly firstAudit: number | null;
}

/** A place where this log has left an earlier history. */
export interface Fork extends Pick<RecordedRecovery, 'leaf' | 'at'> {
  /** The signed order of the recovery, by which a receipt shows which way its own history went. */
  readonly statement: Uint8Array;
  readonly isUnreviewed: boolean;
}

export interface SurvivingState {
  /** The newest one. */
  readonly recovery: RecordedRecovery;
  /** One for each recovery, oldest first. */
  readonly forks: readonly Fork[];
  /** Null if the log was searched instead. */
  readonly state: Answer<'GetRecoveryState'> | null;
}

/** Null if the cluster was never recovered. */
export async function fetchSurvivingState(connection: Connection): Promise<SurvivingState | null> {
  const log = openLog(connection);
  const state = (await connection.call('GetRecoveryState', {}).catch(nullIfCatchingUp))?.value;
  if (state === undefined) return searchRecoveries(log, 0, await log.size());
  const newest = state.recoveries.at(-1);
  if (newest === undefined) return null;
  const { leaf, at, statement } = forkOf(newest);
  const recovery = isBeforeHolds(newest)
    ? (await searchRecoveries(log, leaf, leaf + 1))?.recovery
    : {
        leaf,
        survivor: decodeRecoveryOrder(statement).act.node,
        lostFrom: newest.lostFromTaiNs,
        at,
        firstAudit: Number(newest.firstAudit),
      };
  return recovery === undefined
    ? searchRecoveries(log, 0, await log.size())
    : { recovery, forks: state.recoveries.map(forkOf), state };
}

/** Of a recovery before version 7, the state knows only the change of the members, whose record follows that of the recovery. */
const isBeforeHolds = ({ firstAudit }: PastRecovery): boolean => firstAudit === 0n;

const forkOf = (past: PastRecovery): Fork => ({
  leaf: Number(past.leaf) - (isBeforeHolds(past) ? 1 : 0),
  at: past.atTaiNs,
  statement: past.statement,
  isUnreviewed: past.unreviewed,
});

async function searchRecoveries(log: Log, start: number, end: number): Promise<SurvivingState | null> {
  const query = { filter: { type: 'recovery' }, start, end, limit: MAX_RECOVERIES, newest: true };
  const forks: Fork[] = [];
  let recovery: RecordedRecovery | null = null;
  for (const { index: leaf, leaf: bytes } of await findRecords(scanning(log, WHOLE_LOG), query)) {
    const fields = strictFieldsOf('recovery', recordOf(bytes) as CborMap, leaf);
    const { survivor, statement, firstAudit = null } = fields;
    const at = taiNs(fields.at ?? orderedAt(decodeRecoveryOrder(statement)));
    recovery = { leaf, survivor, lostFrom: taiNs(fields.time), at, firstAudit };
    forks.push({ leaf, at, statement, isUnreviewed: false });
  }
  return recovery && { recovery, forks, state: null };
}

/** The state, if it has to stand in for the index. An index also knows former keys, and stays fast long after the recovery. */
export async function stateUnlessIndexed(
  log: Log,
  { state, recovery }: SurvivingState,
): Promise<SurvivingState['state']> {
  const probe = { filter: { type: 'recovery' }, start: recovery.leaf, end: recovery.leaf + 1, limit: 1 };
  return (await findRecords(log, probe).catch(nullIfCatchingUp))?.length === 1 ? null : state;
}
