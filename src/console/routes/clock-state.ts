/** A node's clock and its limits, for the pages. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { clockStates } from '#platform/wire/mapping/common.js';
import type { ClockLimits, ClockNow } from '../view/clock-state.js';
import { servesTime, type Clock } from '#operations/cluster-client/survey.js';

export function clockNowOf(clock: Clock): ClockNow {
  const { now } = clock;
  const isServed = now !== null && servesTime(clock);
  return {
    lastsS: isServed && clock.holdoverLeftNs !== '0' ? Number(clock.holdoverLeftNs) / 1e9 : null,
    sampleAgeS: clock.referenceAgeNs === '0' ? null : Number(clock.referenceAgeNs) / 1e9,
    isCarriedByStandard: clock.carriedBy === 'standard',
    state: clockStates.ours('state', clock.state),
    bound: isServed ? Number(BigInt(now.latestTaiNs) - BigInt(now.earliestTaiNs)) / 2 : null,
  };
}

/** Returns null for a subscriber, who may not read the policy. */
export async function limitsOf(connection: Connection): Promise<ClockLimits | null> {
  if (connection.isOfSubscriber) return null;
  const { value } = await connection.call('GetPolicy', {});
  return { alarm: Number(value.taaAlarmNs), stop: Number(value.taaStopNs) };
}
