/** Words the line "safe to restart" of `taactl node list` from the leader's status: which sites must not be restarted now, and why. */

import type { Status } from '#operations/cluster-client/messages.js';

type LeaderView = Pick<Status, 'restartObstacles'>;

const reasons: Readonly<Record<string, string>> = {
  critical: 'the service depends on it',
  history: 'it has the last complete copy of the old records',
  requests: 'its clock has too few requests left for a start',
  reference: 'its clock gets no time from its reference',
};

export const obstaclesOf = ({ restartObstacles }: LeaderView): { site: string; reason: string }[] =>
  restartObstacles.map(({ site, reason }) => ({ site, reason }));

export function restartText(leader: LeaderView): string {
  const obstacles = obstaclesOf(leader).map(
    ({ site, reason }) => `not ${site}: ${reasons[reason] ?? reason}`,
  );
  return obstacles.length === 0 ? 'any one site' : obstacles.join('; ');
}
