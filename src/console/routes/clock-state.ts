/** Converts the state of a node's clock, and the policy's limits for the clock, to the form that the pages show. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { present } from '#platform/wire/fields.js';
import type { ClockLimits, ClockNow, ClockOutage } from '../view/clock-state.js';
import { waitsForPerson } from '#operations/cluster-client/clocks.js';
import { outageCauses } from '#operations/operator/doctor/outage-causes.js';
import {
  auditingNodes,
  noAuditingClock,
  servesTime,
  type Survey,
  type SurveyedNode,
} from '#operations/cluster-client/survey.js';
import type { Clock } from '#operations/cluster-client/messages.js';

export function clockNowOf(clock: Clock): ClockNow {
  const { now } = clock;
  const isServed = now !== null && servesTime(clock);
  return {
    lastsS: isServed && clock.holdoverLeftNs !== 0n ? Number(clock.holdoverLeftNs) / 1e9 : null,
    sampleAgeS: clock.referenceAgeNs === 0n ? null : Number(clock.referenceAgeNs) / 1e9,
    isCarriedByStandard: clock.carriedBy === 'standard',
    state: present('state', clock.state),
    waitsForPerson: waitsForPerson(clock),
    bound: isServed ? Number(now.latestTaiNs - now.earliestTaiNs) / 2 : null,
  };
}

const namesOf = (nodes: readonly SurveyedNode[]): readonly string[] => nodes.map(({ node }) => node).sort();

/** Null while a node that audits serves time. @param survey by staff, because a node tells a subscriber none of this */
export function clockOutageOf(survey: Survey): ClockOutage | null {
  if (!noAuditingClock(survey, servesTime)) return null;
  const nodes = auditingNodes(survey);
  const byCause = Map.groupBy(
    nodes,
    ({ clock }) => outageCauses.find(([, isTrueOf]) => isTrueOf(clock))?.[0],
  );
  const returning = nodes.filter(({ clock }) => !waitsForPerson(clock));
  const seconds = returning.map(({ clock }) => Math.ceil(Number(clock.toSynchronisationNs) / 1e9));
  return {
    causes: outageCauses
      .map(([cause]) => ({ cause, nodes: namesOf(byCause.get(cause) ?? []) }))
      .filter((one) => one.nodes.length > 0),
    waiting: namesOf(nodes.filter(({ clock }) => waitsForPerson(clock))),
    returning: returning.length === 0 ? null : { nodes: namesOf(returning), inS: Math.max(1, ...seconds) },
  };
}

/** Returns null for a subscriber, who may not read the policy. */
export async function limitsOf(connection: Connection): Promise<ClockLimits | null> {
  if (!connection.offers('GetPolicy')) return null;
  const { value } = await connection.call('GetPolicy', {});
  return { alarm: Number(value.taaAlarmNs), stop: Number(value.taaStopNs) };
}
