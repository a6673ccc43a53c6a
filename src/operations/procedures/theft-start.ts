/**
 * Chooses the start time, `since`, of the report of a stolen key. The report voids the token lists whose records bear a time from `since` on.
 * But while cluster time is frozen, a record that is made after the theft bears a time before it. So `since` moves back to the frozen time.
 *
 *   true time       ── 10:00:00 ── theft at 10:02 ── thief's list ── 10:05:00 ──▶
 *   cluster time       10:00:00 ──────────────────── 10:00:00        10:05:00
 *   since              10:00:00
 */

import type { LeapTable } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { commonOf } from '#state-machine/records/index.js';
import type { Fields } from '../operator/orders/text.js';
import type { Log } from '../cluster-client/log/log.js';

export interface TheftStart {
  /** What the person gave; null if the time of the theft is unknown. */
  readonly given: TaiNs | null;
  /** What the order states; null for a period without a beginning. */
  readonly since: TaiNs | null;
  /** False if the log could not be read, so that `since` may be too late. */
  readonly isChecked: boolean;
}

/** A record's cluster time, and the entry of the consensus log that made it. */
export interface EntryTime {
  readonly time: bigint;
  readonly entry: number;
}

/**
 * One entry alone at its time was made at that time, and may hold the last honest list.
 * @param last the last record whose time is not after `given`
 * @param first the first record with the same time
 */
export function coveringSince(given: TaiNs, first: EntryTime, last: EntryTime): TaiNs | null {
  if (first.entry === last.entry) return given;
  // Cluster time is zero until a clock has served.
  return last.time === 0n ? null : taiNs(last.time);
}

/** A report must not wait for a log that cannot be read, so a failed call only makes the result unchecked. */
export async function findTheftStart(log: Log, given: TaiNs | null): Promise<TheftStart> {
  if (given === null) return { given, since: null, isChecked: true };
  try {
    const end = await log.firstAt(given + 1n, await log.size());
    // The genesis, at leaf 0, bears the time at which it was written.
    if (end <= 1) return { given, since: given, isChecked: true };
    const last = await readEntryTime(log, end - 1);
    const first = await readEntryTime(log, Math.max(1, await log.firstAt(last.time, end)));
    return { given, since: coveringSince(given, first, last), isChecked: true };
  } catch (error) {
    if (error instanceof RpcError) return { given, since: given, isChecked: false };
    throw error;
  }
}

async function readEntryTime(log: Log, index: number): Promise<EntryTime> {
  for await (const { leaf } of log.leaves(index, index + 1)) {
    const { time = 0n, index: entry = 0 } = commonOf(recordOf(leaf));
    return { time, entry };
  }
  throw new RpcError('BEYOND_LOG', `the node has no record ${index}`);
}

/**
 * What the person must know of the period's beginning; nothing if it is as they gave it.
 * @param doubt its number, if that is known
 */
export function startFields(
  { given, since, isChecked }: TheftStart,
  leap: LeapTable,
  doubt: number | undefined,
): Fields {
  if (given === null) return [];
  const time = formatUtc(given, leap);
  if (!isChecked) {
    const command = `taactl doubt correct ${doubt ?? 'NUMBER'} --since ${time} --reason TEXT`;
    const text = `The log could not be searched for an outage of the clocks at ${time}. Once the log can be read, run ${command}. That command moves the beginning back, or says that the period is right.`;
    return [['LEFT TO DO', text]];
  }
  if (since === given) return [];
  const text =
    since === null
      ? `The period has no beginning, because the cluster had no time yet at ${time}.`
      : `The period begins at ${formatUtc(since, leap)} instead of ${time}. Cluster time may have stood still then, so that records from after the theft bear the earlier time.`;
  return [['moved back', text]];
}
