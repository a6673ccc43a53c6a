/** What the nodes answer about their clocks and their lists of leap seconds. */

import type { GetClockResponse__Output } from '../wire/gen/taa/v1/GetClockResponse.js';
import type { LeapStatus__Output } from '../wire/gen/taa/v1/LeapStatus.js';
import type { ClusterAccess } from './connection.js';
import type { NodeAnswer } from './answers.js';

export type ClockAnswer = NodeAnswer<GetClockResponse__Output>;

export const askAll = ({ connection }: ClusterAccess): Promise<readonly ClockAnswer[]> =>
  connection.callAll('GetClock', {});

/** What a node knows about leap seconds. */
export type NodeLeap = LeapStatus__Output & { readonly node: string };

/** The leap status of the nodes that answer; a silent node must not prevent an order. */
export async function fetchLeapStatus(connected: ClusterAccess): Promise<readonly NodeLeap[]> {
  return (await askAll(connected)).flatMap((answer) =>
    'value' in answer && answer.value.leapStatus !== null
      ? [{ ...answer.value.leapStatus, node: answer.node }]
      : [],
  );
}

/** Half of the interval that contains the true time; null while the clock does not know the time. */
export const boundOf = ({ now }: Pick<GetClockResponse__Output, 'now'>): bigint | null =>
  now === null || now.bestTaiNs === '0'
    ? null
    : (BigInt(now.latestTaiNs) - BigInt(now.earliestTaiNs) + 1n) / 2n;

/** The error bounds of the clocks that answer and know the time. */
export async function fetchClockBounds(connected: ClusterAccess): Promise<readonly bigint[]> {
  const bounds = (await askAll(connected)).map((answer) =>
    'value' in answer ? boundOf(answer.value) : null,
  );
  return bounds.filter((bound) => bound !== null);
}
