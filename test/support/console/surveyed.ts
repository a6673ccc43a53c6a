/** Builds fake status responses of three nodes, in the form in which the cluster survey of `taactl doctor` collects them. */

import type { SurveyedNode } from '#operations/cluster-client/survey.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { receivedStatus, receivedClock } from '../operations/received.js';

export const NOW = 1_800_000_000_000_000_000n;
export const names = ['fukuoka', 'osaka', 'tokyo'];

const OK = 'LINK_CHECK_OK';
export const linkFrom = (peer: string) =>
  ({ peer, connection: OK, largeMessages: OK, clockDatagrams: OK }) as const;

/** A healthy member under the leader tokyo, but for what is given. */
export function seen(
  node: string,
  status: GetStatusResponse = {},
  clock: GetClockResponse = {},
): SurveyedNode {
  const role = node === 'tokyo' ? 'RAFT_ROLE_LEADER' : 'RAFT_ROLE_FOLLOWER';
  const nodes = names.map((name) => ({ node: name, site: name, recentlyActive: true, inForce: true }));
  const now = {
    earliestTaiNs: String(NOW - 1000n),
    bestTaiNs: String(NOW),
    latestTaiNs: String(NOW + 1000n),
  };
  const own = receivedStatus({
    node,
    role,
    leader: 'tokyo',
    nodes,
    supportsVersion: SUPPORTED_VERSION,
    diskSizeBytes: '1',
    links: names.filter((name) => name !== node).map(linkFrom),
    backups: [{ kind: 'local', ageSeconds: '60' }],
    service: {},
    ...status,
  });
  const time = receivedClock({ now, state: 'CLOCK_STATE_SYNCHRONISED', ...clock });
  return { node, status: own, clock: time };
}

export const silent = (node: string) => ({ node, error: new RpcError('UNREACHABLE') });
