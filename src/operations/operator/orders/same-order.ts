/** Finds an order that waits for signatures already, so that a repeated command does not ask the approvers twice. */

import { equalBytes } from '#base/bytes.js';
import type { Connection } from '../../cluster-client/connection.js';
import { CliError } from '../../cluster-client/errors.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { taiNs } from '#base/time/types.js';
import type { WaitingOrder__Output } from '#platform/wire/gen/taa/v1/WaitingOrder.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Details } from '../submit-order.js';
import { fetchAttachment, fetchProposal } from './proposal.js';

const NO_FILE = new Uint8Array(0);

/** The statement without what differs each time that the order is given: nonce, expiry, and the salted hash of its file. */
const contentsOf = (cluster: string, order: Order): Uint8Array =>
  statementOf({
    cluster,
    nonce: new Uint8Array(16),
    expires: taiNs(0n),
    order: 'details' in order ? { ...order, details: new Uint8Array(32) } : order,
  });

export async function findSameWaitingOrder(
  connection: Connection,
  order: Order,
  details: Details | null,
): Promise<WaitingOrder__Output | null> {
  const contents = contentsOf(connection.cluster, order);
  const isSame = async (leaf: number): Promise<boolean> => {
    try {
      const other = (await fetchProposal(connection, leaf)).order;
      return (
        equalBytes(contentsOf(connection.cluster, other), contents) &&
        equalBytes((await fetchAttachment(connection, other)) ?? NO_FILE, details?.bytes ?? NO_FILE)
      );
    } catch (error) {
      // Nobody can approve a proposal that does not verify.
      if (error instanceof CliError) return false;
      throw error;
    }
  };
  const listed = await connection.call('ListWaitingOrders', {}).catch((error: unknown) => {
    // The first release has no approvals.
    if (RpcError.from(error).reason !== 'METHOD_UNKNOWN') throw error;
  });
  for (const waiting of listed?.value.orders ?? [])
    if (waiting.command === order.command && (await isSame(Number(waiting.leafIndex)))) return waiting;
  return null;
}
