/** Asks a node whether the cluster would refuse an order, so that its author finds out now instead of the approver days later. */

import type { Order } from '../../../src/authority/orders/index.js';
import type { Connection } from '../../../src/operator/connection.js';
import type { Details } from '../../../src/operator/submit-order.js';
import { RpcError } from '../../../src/wire/rpc-error.js';
import type { Session } from '../cli/settings.js';
import { type OrderCheck, checkOrder, refusalText } from '../../../src/operator/orders/acceptance.js';

/** @throws RpcError COMMAND_REFUSED, the same as if the order had been submitted */
export function requireAccepted(check: OrderCheck | null): void {
  const refusal = refusalText(check);
  if (refusal !== null) throw new RpcError('COMMAND_REFUSED', refusal);
}

/** Refusals that waiting cannot cure. Any other cause may be gone by the time of the approval, for example through an earlier order. */
const finalRefusals = ['NOTICE_TOO_SHORT', 'PERIOD_NOT_ALLOWED'];

/**
 * Call before signing. The cluster checks an order that needs approval only when the last approver signs.
 * @throws RpcError COMMAND_REFUSED if no approval could ever carry it out
 */
export async function checkBeforeProposing(
  connection: Connection,
  session: Session,
  order: Order,
  details: Details | null = null,
): Promise<void> {
  // A stop never waits for approval, and must not wait for one more call either.
  if (order.command === 'stopClient') return;
  // The check is advice: if it fails, submitting the order reports the cause.
  const check = await checkOrder(connection, order, details).catch(() => null);
  if (check?.needsApproval !== true) return;
  if (finalRefusals.includes(check.refusal)) requireAccepted(check);
  const refusal = refusalText(check);
  if (refusal !== null)
    session.stderr.write(
      `taactl: the cluster would refuse this order now, and will unless the cause is gone before it is approved: ${refusal}\n`,
    );
}
