/** Determines from the nodes' replies which members hold the whole audit log, including its oldest records. */

import type { Status } from './messages.js';

/** Whether the node that gave this status may lack records. */
export const lacksHistory = ({ node, nodes, impairments }: Status): boolean =>
  impairments.includes('CATCHING_UP') ||
  nodes.some((member) => member.node === node && member.history === 'fetching');

/** A member's own answer counts before what the leader says about it. */
export function historyOf(member: string, statuses: readonly Status[]): 'complete' | 'fetching' | null {
  const own = statuses.find(({ node }) => node === member);
  if (own !== undefined && lacksHistory(own)) return 'fetching';
  if (own?.impairments.length === 0) return 'complete';
  const told = statuses.flatMap(({ nodes }) => nodes.filter(({ node }) => node === member));
  return (
    (['fetching', 'complete'] as const).find((state) => told.some(({ history }) => history === state)) ?? null
  );
}
