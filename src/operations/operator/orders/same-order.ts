/** Finds an identical order that already waits for signatures, so that a repeated command does not ask the approvers twice. */

import { equalBytes } from '#base/bytes.js';
import type { Connection } from '../../cluster-client/connection.js';
import { CliError } from '../../cluster-client/errors.js';
import type { WaitingOrder } from '../../cluster-client/messages.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { taiNs } from '#base/time/types.js';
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
): Promise<WaitingOrder | null> {
  const contents = contentsOf(connection.cluster, order);
  for await (const { waiting, order: other } of waitingOrdersOf(connection, [order.command])) {
    if (!equalBytes(contentsOf(connection.cluster, other), contents)) continue;
    const file = await fetchAttachment(connection, other).catch(skipUnverified);
    if (file !== undefined && equalBytes(file ?? NO_FILE, details?.bytes ?? NO_FILE)) return waiting;
  }
  return null;
}

/** Nobody can approve a proposal that does not verify. */
function skipUnverified(error: unknown): undefined {
  if (!(error instanceof CliError)) throw error;
}

export async function* waitingOrdersOf(
  connection: Connection,
  commands: readonly string[],
): AsyncGenerator<{ readonly waiting: WaitingOrder; readonly order: Order }> {
  const listed = await connection.call('ListWaitingOrders', {});
  for (const waiting of listed.value.orders) {
    if (!commands.includes(waiting.command)) continue;
    const proposal = await fetchProposal(connection, Number(waiting.leafIndex)).catch(skipUnverified);
    if (proposal !== undefined) yield { waiting, order: proposal.order };
  }
}
