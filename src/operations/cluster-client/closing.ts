/** Asks a running cluster whether it has closed. */

import type { TaiNs } from '#base/time/types.js';
import type { Closing } from '#evidence/doubts/closing.js';
import type { Connection } from './connection.js';
import type { Answer } from './messages.js';

export interface ClosedCluster extends Closing {
  /** When the service had ended for everybody. No token of a later time is on record. */
  readonly endedAt: TaiNs;
}

/** Null unless the cluster is closed. */
export function closingOf({
  interruptions,
  closedTaiNs,
  successor,
}: Answer<'ListInterruptions'>): ClosedCluster | null {
  const ended = interruptions.find(({ scope, final, inForce }) => scope === 'all' && final && inForce);
  if (closedTaiNs === 0n || ended === undefined) return null;
  return {
    at: closedTaiNs,
    endedAt: ended.fromTaiNs,
    ...(successor.length > 0 && { successor }),
  };
}

/** @throws RpcError */
export const fetchClosing = async (connection: Connection): Promise<ClosedCluster | null> =>
  closingOf((await connection.call('ListInterruptions', {})).value);
