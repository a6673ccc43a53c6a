/** Shows what a doubt does to a closed cluster before the order is signed. A person at a terminal is asked, and a script goes on. */

import { createInterface } from 'node:readline';
import { fetchClosing } from '#operations/cluster-client/closing.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { CliError, exitCodes } from '#operations/cluster-client/errors.js';
import { finalDoubtWarnings } from '#operations/operator/orders/final-doubts.js';
import type { Order } from '#state-machine/orders/index.js';
import { warnerOf, type GlobalFlags, type Session } from '../cli/settings.js';

/** @throws CliError if the person does not confirm */
export async function confirmFinalDoubt(
  flags: GlobalFlags,
  session: Session,
  connection: Connection,
  orders: readonly Order[],
): Promise<void> {
  // An older node or a busy one must not keep anybody from reporting a theft.
  const closed = await fetchClosing(connection).catch(() => null);
  const warnings = closed === null ? [] : finalDoubtWarnings(orders, closed.endedAt);
  if (warnings.length === 0) return;
  for (const warning of warnings) warnerOf(session)(warning);
  const input = session.stdin ?? process.stdin;
  const isTerminal = [input, session.stdout].every((one) => 'isTTY' in one && one.isTTY);
  if (flags.dryRun === true || !isTerminal || ['json', 'yaml'].includes(flags.output)) return;
  session.stdout.write('Add this doubt for good? [yes/no] ');
  const lines = createInterface({ input, terminal: false });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (answer.done === true || !/^y(es)?$/i.test(answer.value.normalize('NFKC').trim()))
    throw new CliError(exitCodes.notFullyChecked, 'NOT_CONFIRMED', 'nothing was signed or changed');
}
