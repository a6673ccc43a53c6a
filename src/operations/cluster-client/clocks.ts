/** The nodes' replies about their clocks and their leap-second lists. */

import { beginningOf, monthAt } from '#base/time/month.js';
import { NS_PER_S } from '#base/time/types.js';
import { max } from '#base/time/arithmetic.js';
import type { ClusterAccess } from './connection.js';
import type { NodeAnswer } from './answers.js';
import { servesTime } from './survey.js';
import type { Clock } from './messages.js';

export type ClockAnswer = NodeAnswer<Clock>;

export const askAll = ({ connection }: ClusterAccess): Promise<readonly ClockAnswer[]> =>
  connection.callAll('GetClock', {});

/** What a node knows about leap seconds. */
export type NodeLeap = NonNullable<Clock['leapStatus']> & { readonly node: string };

/** The leap status of the nodes that answer; a silent node must not prevent an order. */
export async function fetchLeapStatus(connected: ClusterAccess): Promise<readonly NodeLeap[]> {
  return (await askAll(connected)).flatMap((answer) =>
    'value' in answer && answer.value.leapStatus !== null
      ? [{ ...answer.value.leapStatus, node: answer.node }]
      : [],
  );
}

/** How far the served time may be from the true time, which `taaStop` limits; null while the clock does not know the time. */
export function boundOf({ now }: Pick<Clock, 'now'>): bigint | null {
  if (now === null || now.bestTaiNs === 0n) return null;
  return max(now.bestTaiNs - now.earliestTaiNs, now.latestTaiNs - now.bestTaiNs);
}

/** Whether the clock serves no time, and will not return by itself. A node does not tell this to a subscriber. */
export const waitsForPerson = (clock: Clock): boolean =>
  !servesTime(clock) && clock.toSynchronisationNs === -1n;

/** A clock uses no samples for 5 s on each side of a leap second, and then needs a moment for the next one. */
const AFTER_LEAP_S = 7n;
const LONGEST_LEAP_HOLDOVER = 15n * NS_PER_S;

/** Whether a leap second, and no fault, explains that the clock lacks fresh samples. Only a clock that polls very often gets that far. */
export function isInLeapHoldover(clock: Clock): boolean {
  const { state, now, leap, holdoverAgeNs, referenceJumpNs } = clock;
  if (state !== 'holdover' || now === null || referenceJumpNs !== 0n) return false;
  if (holdoverAgeNs > LONGEST_LEAP_HOLDOVER) return false;
  // A node does not say that a leap second has just passed, but leap seconds only end a month.
  const posixS = now.bestTaiNs / NS_PER_S - BigInt(now.taiMinusUtcS);
  return leap === 'inProgress' || posixS - beginningOf(monthAt(posixS)) < AFTER_LEAP_S;
}

/** The error bounds of the clocks that answer and know the time. */
export async function fetchClockBounds(connected: ClusterAccess): Promise<readonly bigint[]> {
  const bounds = (await askAll(connected)).map((answer) =>
    'value' in answer ? boundOf(answer.value) : null,
  );
  return bounds.filter((bound) => bound !== null);
}
