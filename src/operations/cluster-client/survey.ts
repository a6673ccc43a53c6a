/** Queries the status and clock of all nodes at once, and picks the most up-to-date node. */

import { max } from '#base/time/arithmetic.js';
import type { Connection } from './connection.js';
import type { Clock, Status } from './messages.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** An unresponsive node delays every page by this long. */
export const SURVEY_TIMEOUT_MS = 3_000;

export interface SurveyedNode {
  readonly node: string;
  readonly status: Status;
  readonly clock: Clock;
}

export interface Survey {
  readonly seen: readonly SurveyedNode[];
  readonly silent: readonly { readonly node: string; readonly error: RpcError }[];
  /** The leader's status, or else that of the node with the longest log. */
  readonly best: Status;
  /** The endpoint that returned `best`. */
  readonly bestNode: string;
  /** False if the nodes that answer may be cut off from others that go on without them. */
  readonly isCurrent: boolean;
  /** Every auditing node that answers reports an impairment, such as NO_QUORUM. A subscriber sees no impairments. */
  readonly isImpaired: boolean;
  /** The cluster's time, never this computer's. Unit: TAI ns. */
  readonly now: bigint;
  /** False while no node that answers serves time. `now` then stands still, and tells no age and no end of a lease. */
  readonly isTimeKnown: boolean;
}

export const servesTime = ({ state }: Clock): boolean => state === 'synchronised' || state === 'holdover';

/** @throws RpcError if no node answers */
export async function survey(connection: Connection): Promise<Survey> {
  const [statuses, clocks] = await Promise.all([
    connection.callAll('GetStatus', {}, SURVEY_TIMEOUT_MS),
    connection.callAll('GetClock', {}, SURVEY_TIMEOUT_MS),
  ]);
  const seen: SurveyedNode[] = [];
  const silent: Survey['silent'][number][] = [];
  for (const [i, status] of statuses.entries()) {
    const clock = clocks[i];
    if ('error' in status) silent.push(status);
    else if (clock !== undefined && 'error' in clock) silent.push(clock);
    else if (clock !== undefined) seen.push({ node: status.node, status: status.value, clock: clock.value });
  }
  const found = surveyOf(seen, silent);
  // By default, calls go to the node that answered last. If that node is cut off, a renewed lease would seem to have ended.
  connection.preferNode(found.bestNode);
  return found;
}

/** @throws RpcError if no node answered; a refusal is preferred to a retryable error, because it is more informative */
export function surveyOf(seen: Survey['seen'], silent: Survey['silent']): Survey {
  const views = seen.toSorted((a, b) => Number(b.status.logSize) - Number(a.status.logSize));
  const newestTerm = Math.max(...views.map(({ status }) => Number(status.term)));
  const leads = ({ status }: SurveyedNode): boolean =>
    status.role === 'leader' && Number(status.term) === newestTerm;
  const newest = views.find(leads) ?? views[0];
  if (newest === undefined)
    throw (silent.find(({ error }) => !error.retryable) ?? silent[0])?.error ?? new RpcError('UNREACHABLE');
  const { status: best, node: bestNode } = newest;
  // A subscriber sees neither the leader nor the members, and can only count the endpoints that answer.
  const isCurrent =
    best.leader !== '' || 2 * seen.length > Math.max(best.nodes.length, seen.length + silent.length);
  // The nodes' clocks are used too, because cluster time stands still without a majority while leases still expire.
  const times = seen.flatMap(({ clock }) => (servesTime(clock) ? [clock.now?.bestTaiNs ?? 0n] : []));
  const now = times.reduce(max, best.clusterTimeTaiNs);
  const auditing = auditingNodes({ seen, best });
  const isImpaired = auditing.length > 0 && auditing.every(({ status }) => status.impairments.length > 0);
  return { seen, silent, best, bestNode, isCurrent, isImpaired, now, isTimeKnown: times.length > 0 };
}

/** Those of the answering nodes whose work it is to audit TSAs. */
export const auditingNodes = ({ seen, best }: Pick<Survey, 'seen' | 'best'>): readonly SurveyedNode[] =>
  seen.filter(
    ({ node }) =>
      !best.nodes.some((member) => member.node === node && ['witness', 'standby'].includes(member.kind)),
  );

/** A witness or a standby may work without a clock, so its clock says nothing about the service. */
export const noAuditingClock = (survey: Survey, holds: (clock: Clock) => boolean): boolean =>
  auditingNodes(survey).length > 0 && !auditingNodes(survey).some(({ clock }) => holds(clock));

/** The sorted names of the members and of any other endpoints. */
export const nodeNames = ({ best, seen, silent }: Survey): readonly string[] =>
  [...new Set([...best.nodes, ...seen, ...silent].map(({ node }) => node))].sort();
