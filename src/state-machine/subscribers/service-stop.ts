/**
 * Whether the clocks on record can still get an audit confirmed. A node that has crashed reports no stop of its clock, so a clock counts
 * only while its samples, or its outage of the reference, keep appearing in the log.
 */

import { MINUTE } from '#base/time/types.js';
import { votersOf } from '#evidence/members/membership.js';
import type { ApplyContext } from '../apply-context.js';
import { currentMembership } from '../members/members.js';

/** A running node records a sample, or the beginning of an outage, well within this time. */
const SAMPLE_LIFE = 30n * MINUTE;

type Service = 'byReference' | 'inOutage' | 'none';

function serviceOf({ state, time }: ApplyContext, node: string): Service {
  const clock = state.clocks.get(node);
  if (clock === undefined || clock.stopped !== undefined) return 'none';
  if (clock.outage?.since === clock.sampled) return 'inOutage';
  return time - clock.sampled <= SAMPLE_LIFE ? 'byReference' : 'none';
}

/** An audit needs a full member whose clock serves. The reference confirms that clock, or else a majority of the voters must. */
export function canAnySiteAudit(context: ApplyContext): boolean {
  const { members, policy } = context.state;
  const voters = votersOf(currentMembership(members));
  const serving = voters
    .map(({ id, kind }) => ({ audits: kind === 'full', service: serviceOf(context, id) }))
    .filter(({ service }) => service !== 'none');
  const peersConfirm = policy.confirmBy === 'peers' && serving.length > Math.max(1, voters.length / 2);
  return serving.some(({ audits, service }) => audits && (service === 'byReference' || peersConfirm));
}
