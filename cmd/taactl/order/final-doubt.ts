/** Warns, before an order is signed, that a doubt in a closed cluster is permanent. A person at a terminal must confirm, and a script continues. */

import { fetchClosing } from '#operations/cluster-client/closing.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { finalDoubtWarnings } from '#operations/operator/orders/final-doubts.js';
import type { Order } from '#state-machine/orders/index.js';
import { warnerOf, type GlobalFlags, type Session } from '../cli/settings.js';
import { confirm } from './confirm.js';

/** @throws CliError if the person does not confirm */
export async function confirmFinalDoubt(
  flags: GlobalFlags,
  session: Session,
  connection: Connection,
  orders: readonly Order[],
): Promise<void> {
  // A busy node must not keep anybody from reporting a theft.
  const closed = await fetchClosing(connection).catch(() => null);
  const warnings = closed === null ? [] : finalDoubtWarnings(orders, closed.endedAt);
  if (warnings.length === 0) return;
  for (const warning of warnings) warnerOf(session)(warning);
  await confirm(flags, session, 'Add this doubt for good?');
}
