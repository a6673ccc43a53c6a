/** What all nodes say of themselves at one moment. */

import type { Connection } from '../../operator/connection.js';
import type { GetClockResponse__Output } from '../../wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse__Output } from '../../wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '../../wire/rpc-error.js';

/** A node that is lost without a word holds up every page for so long. */
export const GLANCE_MS = 3_000;

export type Status = GetStatusResponse__Output;
export type Clock = GetClockResponse__Output;

export interface Seen {
  readonly node: string;
  readonly status: Status;
  readonly clock: Clock;
}

export interface Survey {
  readonly seen: readonly Seen[];
  readonly silent: readonly { readonly node: string; readonly error: RpcError }[];
  /** The leader's view, or else that of the longest log. */
  readonly best: Status;
  /** By the cluster, never by this computer. Unit: TAI ns. */
  readonly now: bigint;
}

export const servesTime = ({ state }: Clock): boolean =>
  state === 'CLOCK_STATE_SYNCHRONISED' || state === 'CLOCK_STATE_HOLDOVER';

/** @throws RpcError if no node answers */
export async function survey(connection: Connection): Promise<Survey> {
  const [statuses, clocks] = await Promise.all([
    connection.callAll('GetStatus', {}, GLANCE_MS),
    connection.callAll('GetClock', {}, GLANCE_MS),
  ]);
  const seen: Seen[] = [];
  const silent: Survey['silent'][number][] = [];
  for (const [i, status] of statuses.entries()) {
    const clock = clocks[i];
    if ('error' in status) silent.push(status);
    else if (clock !== undefined && 'error' in clock) silent.push(clock);
    else if (clock !== undefined) seen.push({ node: status.node, status: status.value, clock: clock.value });
  }
  const found = surveyOf(seen, silent);
  await avoidStale(connection, found);
  return found;
}

/** @throws RpcError if nothing was seen: a refusal rather than a silence, because it says more */
export function surveyOf(seen: Survey['seen'], silent: Survey['silent']): Survey {
  const views = seen.map(({ status }) => status).sort((a, b) => Number(b.logSize) - Number(a.logSize));
  const newestTerm = Math.max(...views.map(({ term }) => Number(term)));
  const best =
    views.find(({ role, term }) => role === 'RAFT_ROLE_LEADER' && Number(term) === newestTerm) ?? views[0];
  if (best === undefined)
    throw (silent.find(({ error }) => !error.retryable) ?? silent[0])?.error ?? new RpcError('UNREACHABLE');
  // Cluster time stands still without a majority, while leases run out.
  const times = seen.flatMap(({ clock }) => (servesTime(clock) ? [BigInt(clock.now?.bestTaiNs ?? 0)] : []));
  const now = times.reduce((a, b) => (a > b ? a : b), BigInt(best.clusterTimeTaiNs));
  return { seen, silent, best, now };
}

/** Unit: ns. */
const STALE = 5_000_000_000n;

/** Other calls go to the node that answered last, which may have been cut off since and know nothing new. */
async function avoidStale(connection: Connection, { seen, best }: Survey): Promise<void> {
  const first = seen.find(({ node }) => node === connection.inTurn()[0]?.endpoint.node)?.status;
  const isBehind =
    first === undefined ||
    (Number(first.logSize) < Number(best.logSize) &&
      BigInt(first.clusterTimeTaiNs) + STALE < BigInt(best.clusterTimeTaiNs));
  if (isBehind) await connection.askNewest();
}
