/** Asks a running cluster whether it has closed. */

import { taiNs, type TaiNs } from '#base/time/types.js';
import type { Closing } from '#evidence/doubts/closing.js';
import type { ListInterruptionsResponse__Output } from '#platform/wire/gen/taa/v1/ListInterruptionsResponse.js';
import type { Connection } from './connection.js';

export interface ClosedCluster extends Closing {
  /** When the service had ended for everybody. No token of a later time is on record. */
  readonly endedAt: TaiNs;
}

/** Null unless the cluster is closed. */
export function closingOf({
  interruptions,
  closedTaiNs,
  successor,
}: ListInterruptionsResponse__Output): ClosedCluster | null {
  const ended = interruptions.find(({ scope, final, inForce }) => scope === 'all' && final && inForce);
  if (closedTaiNs === '0' || ended === undefined) return null;
  return {
    at: taiNs(BigInt(closedTaiNs)),
    endedAt: taiNs(BigInt(ended.fromTaiNs)),
    ...(successor.length > 0 && { successor: new Uint8Array(successor) }),
  };
}

/** @throws RpcError */
export const fetchClosing = async (connection: Connection): Promise<ClosedCluster | null> =>
  closingOf((await connection.call('ListInterruptions', {})).value);
