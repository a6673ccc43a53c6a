/** Lists the doubts of a running cluster, and builds the orders that correct, withdraw or enter them. */

import { isSameDoubt } from '#evidence/doubts/known-doubts.js';
import {
  clockHistoryBody,
  isEmptyHistory,
  type ClockHistory,
} from '#evidence/doubts/earlier-versions/clock-history.js';
import { periodToConfirm, withoutProposed } from '#evidence/doubts/proposals.js';
import { hasFeature } from '#evidence/features.js';
import { AWAITS_REVIEW, LACKS_CLOCK_HISTORY } from '#platform/wire/doubts.js';
import { correctedPeriod } from '#evidence/doubts/decisions.js';
import { type Doubt, doubtBody, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import type { ClusterAccess, Connection } from '../cluster-client/connection.js';
import { type CliError, usageError, notFoundError } from '../cluster-client/errors.js';
import { DOUBTS_NOT_KEPT, UNKNOWN_DOUBTS, periodText } from '../operator/orders/doubt-changes.js';
import { fetchCurrentStatus, requireVersion, fetchGenesis } from '../cluster-client/answers.js';
import type { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { listDoubts } from '../cluster-client/doubts.js';
import { openLog } from '../cluster-client/log/open-log.js';
import { nullIfCatchingUp } from '../cluster-client/refusals.js';
import type { TaiNs } from '#base/time/types.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { Order } from '#state-machine/orders/index.js';
import { MAX_ENTERED } from '#state-machine/orders/enter-doubts.js';
import { encode } from '#base/cbor.js';
import { MAX_STATEMENT } from '#evidence/orders.js';
import { findTheftStart, startFields, type TheftStart } from './theft-start.js';

/**
 * The doubts in the log of the most up-to-date node, and the size of that log.
 * @param onScan called if the whole log must be read, because no node has indexed it
 */
export async function fetchDoubtsInLog(
  connection: Connection,
  onScan: () => void,
): Promise<{ readonly found: DoubtsInLog; readonly size: number }> {
  const { scanning, WHOLE_LOG } = await import('../auditor/scanning.js');
  const { doubtsFromLog } = await import('../auditor/evidence/doubts-from-log.js');
  const log = openLog(connection);
  const size = await log.size();
  const { members } = await fetchGenesis(connection);
  return { found: await doubtsFromLog(scanning(log, WHOLE_LOG, onScan), size, members), size };
}

export interface DoubtListing {
  readonly doubts: readonly Doubt[];
  /** Doubts that the log shows but that no doubts file holds yet. */
  readonly missing: readonly Doubt[];
  /** Doubts that wait for a decision. They are among `doubts`. */
  readonly proposed: readonly Doubt[];
  /** Why verifiers do not get all doubts; null if they do. */
  readonly note: string | null;
}

/**
 * Staff read the log, which also shows the doubts of earlier versions. Subscribers can query only the doubts in the state.
 * @param wanted if the state has the doubt with this number, the log is not read
 */
export async function fetchDoubtListing(
  { connection }: ClusterAccess,
  onScan: () => void,
  wanted?: number,
): Promise<DoubtListing> {
  const {
    doubts = [],
    proposed = [],
    complete = false,
    awaitsReview = false,
    lacksClockHistory = false,
  } = (await listDoubts(connection)) ?? {};
  const inState = [...withoutProposed(doubts), ...proposed];
  if (openLog(connection).isPartial || inState.some(({ id }) => id === wanted)) {
    const note = 'There may be earlier doubts that the TAA has not entered yet. Ask its operator.';
    return { doubts: inState, missing: [], proposed, note: complete ? null : note };
  }
  const { found } = (await fetchDoubtsInLog(connection, onScan).catch(nullIfCatchingUp)) ?? {};
  if (found === undefined) {
    const note = 'No node has the old records, which may show further doubts. Run taactl doctor.';
    return {
      doubts: inState,
      missing: [],
      proposed,
      note: complete ? null : awaitsReview ? AWAITS_REVIEW : note,
    };
  }
  const known = found.recorded;
  const missing = found.missing();
  const listing = { doubts: [...withoutProposed(found.doubts()), ...proposed], missing, proposed };
  if (known === null) return { ...listing, note: DOUBTS_NOT_KEPT };
  if (known.unknownUntil !== null || missing.length > 0) return { ...listing, note: UNKNOWN_DOUBTS };
  if (awaitsReview) return { ...listing, note: AWAITS_REVIEW };
  return { ...listing, note: lacksClockHistory ? LACKS_CLOCK_HISTORY : null };
}

export function doubtStateOf(doubt: Doubt, { missing, proposed }: DoubtListing): string {
  if (proposed.includes(doubt)) return 'proposed';
  return missing.some((other) => isSameDoubt(other, doubt))
    ? 'not entered'
    : (doubt.amendment?.kind ?? 'in force');
}

export const unknownDoubt = (id: number): CliError =>
  notFoundError(`there is no doubt ${id}; taactl doubt list shows the numbers`);

/** Looks up the doubt that an order will change, so that an order with a wrong number never waits for approval. */
async function doubtInState(
  { connection }: ClusterAccess,
  id: number,
): Promise<Doubt & { readonly isProposed: boolean; readonly present: readonly Doubt[] }> {
  await requireVersion(connection, { command: 'withdrawDoubt', doubt: id, reason: '' });
  const listed = await listDoubts(connection);
  const proposed = listed?.proposed.find((one) => one.id === id);
  const doubt = proposed ?? listed?.doubts.find((one) => one.id === id);
  const present = [...withoutProposed(listed?.doubts ?? []), ...(listed?.proposed ?? [])].filter(
    (one) => one.id === id,
  );
  if (doubt !== undefined) return { ...doubt, isProposed: proposed !== undefined, present };
  if (listed?.complete === true) throw unknownDoubt(id);
  throw notFoundError(
    `the cluster does not keep doubt ${id}; if taactl doubt list shows it as not entered, run taactl doubt enter first`,
  );
}

export interface PreparedCorrection {
  readonly order: Order<'correctDoubt'>;
  /** The period that the order would put in force. */
  readonly period: DoubtPeriod;
  /** Null unless the order gives a stolen key a new beginning. */
  readonly start: TheftStart | null;
}

/**
 * @param change the new ends of the period; an undefined one stays, and `since: null` removes the beginning
 * @throws CliError if there is no such doubt, or the period is impossible or unchanged
 */
export async function prepareCorrection(
  connected: ClusterAccess,
  id: number,
  change: {
    readonly since: TaiNs | null | undefined;
    readonly until: TaiNs | undefined;
    readonly clearsMeasured: boolean;
  },
  reason: string,
  leap: LeapTable,
): Promise<PreparedCorrection> {
  const doubt = await doubtInState(connected, id);
  const { until = doubt.until, clearsMeasured } = change;
  // Only the period of a stolen key is compared with the times of records.
  const start =
    doubt.key === null || change.since === undefined
      ? null
      : await findTheftStart(openLog(connected.connection), change.since);
  const { since = doubt.since } = start ?? change;
  // One end is then a true time, and the other a time that the wrong clock wrote.
  const isMixed =
    doubt.measured !== undefined &&
    !clearsMeasured &&
    (change.since === undefined || change.until === undefined);
  if (since !== null && since > until && !isMixed)
    throw usageError(`the period would end before it begins: ${periodText({ since, until }, leap)}`);
  if (
    since === doubt.since &&
    until === doubt.until &&
    !doubt.isProposed &&
    doubt.amendment?.kind !== 'withdrawn'
  )
    throw usageError(unchangedPeriodText(id, start, leap));
  const order = {
    command: 'correctDoubt',
    doubt: id,
    since,
    until,
    reason,
    ...(clearsMeasured && { clearsMeasured }),
  } as const;
  return { order, period: correctedPeriod(order, doubt.present), start };
}

function unchangedPeriodText(id: number, start: TheftStart | null, leap: LeapTable): string {
  if (start?.isChecked === false)
    return `doubt ${id} has this period already, and the log cannot be searched for an outage of the clocks; try again later`;
  const moved = start === null ? [] : startFields(start, leap, id).map(([, text]) => `. ${text}`);
  return `doubt ${id} has this period already; give another --since or --until${moved.join('')}`;
}

/** One person can confirm a proposal. Otherwise confirming is a correction that keeps the period. @throws CliError if there is no such doubt, or it needs no confirmation */
export async function prepareConfirmation(
  connected: ClusterAccess,
  id: number,
  reason: string,
): Promise<Order> {
  const { since, until, amendment, isProposed } = await doubtInState(connected, id);
  if (!isProposed && amendment !== null)
    throw usageError(`people have already decided on doubt ${id}; change it with taactl doubt correct`);
  const { stateMachineVersion } = await fetchCurrentStatus(connected.connection);
  const proposed = periodToConfirm((await listDoubts(connected.connection)) ?? { doubts: [] }, id);
  if (proposed !== null && hasFeature(stateMachineVersion, 'proposedDoubts'))
    return { command: 'confirmDoubt', doubt: id, ...proposed, reason };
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
  await requireVersion(connection, { command: 'enterDoubts', doubts: [], logSize: null });
  const { found, size } = await fetchDoubtsInLog(connection, onScan);
  const { missingClockHistory } = await import('./clock-history.js');
  const genesis = await fetchGenesis(connection);
  return orderToEnter(found, size, await missingClockHistory(openLog(connection), found, genesis));
}

/** Bytes available for doubts; the rest of the statement is reserved for its envelope. */
const MAX_DOUBT_BYTES = MAX_STATEMENT - 1_024;
/** Devices per doubt in one order. Any further devices remain missing, so the next order adds them. */
const MAX_DEVICES_EACH = 256;

/**
 * The next order, or null if none is needed. Only an order that holds all missing doubts states that the list is complete, so orders that
 * wait for approval can take effect in any sequence.
 * @param found from the first `size` leaves of a log at version 7 or later
 * @param history the result of `missingClockHistory`
 */
export function orderToEnter(
  found: DoubtsInLog,
  size: number,
  history: ClockHistory | null = null,
): Order<'enterDoubts'> | null {
  const missing = found.missing();
  const isHistoryDue =
    history !== null && (found.recorded?.historyUnknownUntil !== undefined || !isEmptyHistory(history));
  if (missing.length === 0 && found.recorded?.unknownUntil === null && !isHistoryDue) return null;
  const doubts: Doubt[] = [];
  let bytes = 0;
  let isAll = true;
  for (const whole of missing) {
    const doubt = { ...whole, devices: whole.devices.slice(0, MAX_DEVICES_EACH) };
    bytes += encode(doubtBody(doubt)).length;
    const fits = bytes <= MAX_DOUBT_BYTES && doubts.length < MAX_ENTERED;
    if (fits) doubts.push(doubt);
    isAll &&= fits && doubt.devices.length === whole.devices.length;
  }
  if (!isHistoryDue) return { command: 'enterDoubts', doubts, logSize: isAll ? size : null };
  const [part, isWhole] = partOfHistory(history, MAX_DOUBT_BYTES - bytes);
  return { command: 'enterDoubts', doubts, history: part, logSize: isAll && isWhole ? size : null };
}

/** As much of a history as fits into so many bytes, and whether that is all of it. */
function partOfHistory(history: ClockHistory, room: number): readonly [ClockHistory, boolean] {
  let left = room;
  const fits = (part: Partial<ClockHistory>): boolean =>
    (left -= encode(clockHistoryBody({ holders: [], clocks: [], ...part })).length) >= 0;
  const holders = history.holders
    .flatMap(({ device, keys }) => keys.map((key) => ({ device, keys: [key] })))
    .filter((holder) => fits({ holders: [holder] }));
  const clocks = history.clocks.filter((clock) => fits({ clocks: [clock] }));
  return [{ holders, clocks }, left >= 0];
}
