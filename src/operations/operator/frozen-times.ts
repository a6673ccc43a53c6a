/** Fetches the frozen cluster times (src/reporting/history/clock-outages.ts), so that output can mark a record's time as only a lower bound. */

import { taiNs, type TaiNs } from '#base/time/types.js';
import type { Connection } from '../cluster-client/connection.js';
import { nullIfRpcError } from '../cluster-client/refusals.js';

export type FrozenTimes = Pick<ReadonlySet<bigint>, 'has'>;

export const NO_FROZEN_TIMES: FrozenTimes = new Set();

/** "Not before" is true of every record, so that is all that a screen says while no node can tell which times are exact. */
const ANY_TIME: FrozenTimes = { has: () => true };

/** Never fails for an error of the nodes, because the records themselves must be shown all the same. */
export async function fetchFrozenTimes(connection: Connection): Promise<FrozenTimes> {
  const listed = await connection.call('ListStandingTimes', {}).catch(nullIfRpcError);
  return listed === null ? ANY_TIME : new Set(listed.value.timesTaiNs);
}

/** The time of a record as a terminal shows it. @param label writes an exact time */
export function recordedTimeText(
  time: bigint,
  frozenTimes: FrozenTimes,
  label: (time: TaiNs) => string,
): string {
  if (time === 0n) return 'before the first cluster time';
  return `${frozenTimes.has(time) ? 'not before ' : ''}${label(taiNs(time))}`;
}
