/**
 * Decides whether a site is safe to restart. `taactl node list`, the upgrade guide and the Ansible role all show what the leader computes
 * here. A site is safe to restart if the service can do without it, and its clocks would resynchronise within minutes, even after a reboot.
 */

import type { ClockStatus } from '#clock/index.js';
import { isServing } from '#clock/core/peer-relation.js';
import type { ClockReading } from '#base/time/types.js';
import type { Member } from '#evidence/members/membership.js';
import type { ClockObstacle } from '#platform/wire/peers/link-report.js';

export interface RestartObstacle {
  readonly site: string;
  /** `critical`: the loss of the site would stop the service. `history`: it has the last complete copy of the old records. */
  readonly reason: 'critical' | 'history' | ClockObstacle;
}

/** Why this node's clock would not have its time back; null if it would. A clock that serves no time has nothing to lose. */
export function clockObstacle(
  status: Pick<ClockStatus, 'delayOfRestartNs' | 'referenceJumpNs'> | null,
  { state, outage }: Pick<ClockReading, 'state' | 'outage'>,
): ClockObstacle | null {
  if (status === null || !isServing(state)) return null;
  if (outage !== undefined || status.delayOfRestartNs === null || status.referenceJumpNs !== null)
    return 'reference';
  return status.delayOfRestartNs > 0n ? 'requests' : null;
}

/** @param obstacleOf what a member has reported of its clock */
export function restartObstacles(
  members: readonly Pick<Member, 'id' | 'site' | 'kind'>[],
  criticalSites: readonly string[],
  obstacleOf: (member: string) => ClockObstacle | null,
  lastCopySite: string | null = null,
): RestartObstacle[] {
  const obstacles: RestartObstacle[] = criticalSites.map((site) => ({ site, reason: 'critical' }));
  if (lastCopySite !== null) obstacles.push({ site: lastCopySite, reason: 'history' });
  for (const { id, site, kind } of members) {
    const reason = kind === 'standby' ? null : obstacleOf(id);
    if (reason !== null && !obstacles.some((other) => other.site === site && other.reason === reason))
      obstacles.push({ site, reason });
  }
  return obstacles;
}
