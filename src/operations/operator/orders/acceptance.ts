/** Asks a node whether the cluster would accept an order, so that its author finds out now instead of the approver days later. */

import type { Order } from '#state-machine/orders/index.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { Answer } from '../../cluster-client/messages.js';
import { prepareOrder, type Details } from '../submit-order.js';
import { commandRefused, type RpcError } from '#platform/wire/rpc-error.js';
import { withAdvice } from './refusal-advice.js';

export async function checkStatement(
  connection: Connection,
  statement: Uint8Array,
  body: Uint8Array = new Uint8Array(0),
): Promise<Answer<'CheckOrder'>> {
  return (await connection.call('CheckOrder', { statement, body })).value;
}

export const checkOrder = async (
  connection: Connection,
  order: Order,
  details: Details | null,
): Promise<Answer<'CheckOrder'>> =>
  checkStatement(connection, (await prepareOrder(connection, order)).statement, details?.bytes);

/** Null if the order would be accepted. */
export const refusalOf = (check: Answer<'CheckOrder'>): RpcError | null =>
  check.refusal === '' ? null : commandRefused(check.refusal, check.detail);

/** @throws RpcError COMMAND_REFUSED, the same as if the order had been submitted */
export function requireAccepted(check: Answer<'CheckOrder'>): void {
  const refusal = refusalOf(check);
  if (refusal !== null) throw refusal;
}

/** Refusals that waiting cannot cure. Any other cause may be gone by the time of the approval, for example through an earlier order. */
const finalRefusals = ['NOTICE_TOO_SHORT', 'PERIOD_NOT_ALLOWED', 'CLUSTER_CLOSED'];

/**
 * Call before signing. The cluster checks an order that needs approval only when the last approver signs.
 * @throws RpcError COMMAND_REFUSED if no approval could ever carry it out
 */
export async function checkBeforeProposing(
  connection: Connection,
  warn: (text: string) => void,
  order: Order,
  details: Details | null = null,
): Promise<void> {
  // A stop never waits for approval, and must not wait for one more call either.
  if (order.command === 'stopClient') return;
  // The check is advice: if it fails, submitting the order reports the cause.
  const check = await checkOrder(connection, order, details).catch(() => null);
  if (check?.needsApproval !== true) return;
  if (finalRefusals.includes(check.refusal)) requireAccepted(check);
  const refusal = refusalOf(check);
  if (refusal !== null)
    warn(
      `the cluster would refuse this order now, and will unless the cause is gone before it is approved: ${withAdvice(refusal, order).detail}`,
    );
}
