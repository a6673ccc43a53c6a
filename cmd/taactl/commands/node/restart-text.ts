/** The line "safe to restart" of `taactl node list`, from the leader's status. */

import type { GetStatusResponse__Output } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';

type LeaderView = Pick<GetStatusResponse__Output, 'criticalSites' | 'restartObstacles'>;

const reasons: Readonly<Record<string, string>> = {
  critical: 'the service depends on it',
  history: 'it has the last complete copy of the old records',
  requests: 'its clock has too few requests left for a start',
  reference: 'its clock gets no time from its reference',
};

/** A leader of release 0.6 or earlier states only the critical sites. */
export const obstaclesOf = ({
  criticalSites,
  restartObstacles,
}: LeaderView): { site: string; reason: string }[] =>
  restartObstacles.length > 0
    ? restartObstacles.map(({ site, reason }) => ({ site, reason }))
    : criticalSites.map((site) => ({ site, reason: 'critical' }));

export function restartText(leader: LeaderView): string {
  const obstacles = obstaclesOf(leader).map(
    ({ site, reason }) => `not ${site}: ${reasons[reason] ?? reason}`,
  );
  return obstacles.length === 0 ? 'any one site' : obstacles.join('; ');
}
