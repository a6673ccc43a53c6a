/** Lists the doubts of a running cluster, and builds the orders that correct, withdraw or enter them. */

import { isSameDoubt } from '../verify/doubts/causes.js';
import type { Doubt } from '../verify/doubts/doubt.js';
import type { ClusterAccess, Connection } from '../operator/connection.js';
import { CliError, exitCodes, usageError } from '../operator/errors.js';
import { DOUBTS_NOT_KEPT, UNKNOWN_DOUBTS, periodText } from '../operator/orders/doubt-changes.js';
import { requireVersion, fetchGenesisMembers } from '../operator/answers.js';
import type { DoubtsInLog } from '../verify/doubts/doubts-in-log.js';
import { listDoubts } from '../operator/doubts.js';
import type { TaiNs } from '../time/types.js';
import type { LeapTable } from '../time/leap-table.js';
import type { Order } from '../authority/orders/index.js';

/**
 * The doubts in the log of the most up-to-date node, and the size of that log.
 * @param onScan called if the whole log must be read, because no node has indexed it
 */
export async function fetchDoubtsInLog(
  connection: Connection,
  onScan: () => void,
): Promise<{ readonly found: DoubtsInLog; readonly size: number }> {
  const { doubtsFromLog } = await import('../auditor/evidence/doubts-from-log.js');
  const { LogReader } = await import('../operator/log-reader.js');
  await connection.askNewest();
  const log = new LogReader(connection);
  const size = await log.size();
  const first = await fetchGenesisMembers(connection);
  return { found: await doubtsFromLog(log, size, first, onScan), size };
}

export interface DoubtListing {
  readonly doubts: readonly Doubt[];
  /** Doubts that the log shows but that no doubts file holds yet. */
  readonly missing: readonly Doubt[];
  /** Why verifiers do not get all doubts; null if they do. */
  readonly note: string | null;
}

/** Staff read the log, which also shows the doubts of earlier versions. Subscribers can query only the doubts in the state. */
export async function fetchDoubtListing(
  { connection }: ClusterAccess,
  onScan: () => void,
): Promise<DoubtListing> {
  if (connection.isOfSubscriber) {
    const listed = await listDoubts(connection);
    const note = 'There may be earlier doubts that the TAA has not entered yet. Ask its operator.';
    return { doubts: listed?.doubts ?? [], missing: [], note: listed?.complete === true ? null : note };
  }
  const { found } = await fetchDoubtsInLog(connection, onScan);
  const [known, missing] = [found.recorded, found.missing()];
  const isComplete = known?.unknownUntil === null && missing.length === 0;
  return {
    doubts: found.doubts(),
    missing,
    note: isComplete ? null : known === null ? DOUBTS_NOT_KEPT : UNKNOWN_DOUBTS,
  };
}

export const doubtStateOf = (doubt: Doubt, { missing }: DoubtListing): string =>
  missing.some((other) => isSameDoubt(other, doubt)) ? 'not entered' : (doubt.amendment?.kind ?? 'in force');

export const unknownDoubt = (id: number): CliError =>
  new CliError(exitCodes.failed, 'NOT_FOUND', `there is no doubt ${id}; taactl doubt list shows the numbers`);

/** Looks up the doubt that an order will change, so that an order with a wrong number never waits for approval. */
async function doubtInState({ connection }: ClusterAccess, id: number): Promise<Doubt> {
  await connection.askNewest();
  await requireVersion(connection, { command: 'withdrawDoubt', doubt: id, reason: '' });
  const listed = await listDoubts(connection);
  const doubt = listed?.doubts.find((one) => one.id === id);
  if (doubt !== undefined) return doubt;
  if (listed?.complete === true) throw unknownDoubt(id);
  throw new CliError(
    exitCodes.failed,
    'NOT_FOUND',
    `the cluster does not keep doubt ${id}; if taactl doubt list shows it as not entered, run taactl doubt enter first`,
  );
}

/**
 * @param change the new ends of the period; an undefined one stays, and `since: null` removes the beginning
 * @throws CliError if there is no such doubt, or the period is impossible or unchanged
 */
export async function prepareCorrection(
  connected: ClusterAccess,
  id: number,
  change: { readonly since: TaiNs | null | undefined; readonly until: TaiNs | undefined },
  reason: string,
  leap: LeapTable,
): Promise<Order<'correctDoubt'>> {
  const doubt = await doubtInState(connected, id);
  const { since = doubt.since, until = doubt.until } = change;
  if (since !== null && since > until)
    throw usageError(`the period would end before it begins: ${periodText({ since, until }, leap)}`);
  if (since === doubt.since && until === doubt.until && doubt.amendment?.kind !== 'withdrawn')
    throw usageError(`doubt ${id} has this period already; give another --since or --until`);
  return { command: 'correctDoubt', doubt: id, since, until, reason };
}

/** @throws CliError if there is no such doubt */
export async function prepareWithdrawal(
  connected: ClusterAccess,
  id: number,
  reason: string,
): Promise<Order> {
  await doubtInState(connected, id);
  return { command: 'withdrawDoubt', doubt: id, reason };
}

/** The order that enters the doubts that only the log shows; null if the cluster lists all doubts already. */
export async function prepareEntering(
  connection: Connection,
  onScan: () => void,
): Promise<Order<'enterDoubts'> | null> {
  const { orderToEnter } = await import('../operator/enter-doubts.js');
  await requireVersion(connection, { command: 'enterDoubts', doubts: [], logSize: null });
  const { found, size } = await fetchDoubtsInLog(connection, onScan);
  return orderToEnter(found, size);
}
