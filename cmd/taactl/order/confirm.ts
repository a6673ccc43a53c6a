/** Asks for confirmation before an order is signed. Only a person at a terminal is asked; a script or a dry run is not. */

import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { isNamedExactly, lookUpDevice } from '#operations/cluster-client/device-lookup.js';
import { CliError, exitCodes } from '#operations/cluster-client/errors.js';
import type { Client } from '#operations/cluster-client/messages.js';
import { deviceLabel } from '#operations/operator/orders/target.js';
import { safeText } from '#base/safe-text.js';
import type { GlobalFlags, Session } from '../cli/settings.js';

/** Whether a person at a terminal reads the output, and can answer. */
export function canAsk({ output }: GlobalFlags, { stdout, stdin = process.stdin }: Session): boolean {
  const isInputTerminal = 'isTTY' in stdin && stdin.isTTY === true;
  return isInputTerminal && stdout.isTTY === true && !['json', 'yaml'].includes(output);
}

/** Any answer but yes is a no, and so is the end of the input. */
export async function askYesNo(
  { stdout, stdin = process.stdin }: Session,
  question: string,
): Promise<boolean> {
  const { createInterface } = await import('node:readline');
  stdout.write(`${question} [yes/no] `);
  const lines = createInterface({ input: stdin, terminal: false });
  const answer = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return answer.done !== true && /^(y|yes|はい)$/i.test(answer.value.normalize('NFKC').trim());
}

/** @throws CliError if the person does not answer yes */
export async function confirm(flags: GlobalFlags, session: Session, question: string): Promise<void> {
  if (flags.dryRun === true || !canAsk(flags, session)) return;
  if (!(await askYesNo(session, question)))
    throw new CliError(exitCodes.notFullyChecked, 'NOT_CONFIRMED', 'nothing was signed or changed');
}

/** Asks if only a prefix was typed, because `acme-1` may be a mistake that happens to match `acme-10`. */
export async function confirmPrefix(
  flags: GlobalFlags,
  session: Session,
  typed: string,
  found: Pick<Client, 'device' | 'identity' | 'subscriber'>,
): Promise<void> {
  if (isNamedExactly(found, typed)) return;
  await confirm(
    flags,
    session,
    `No TSA is named ${safeText(typed)}.\nDo you mean ${safeText(deviceLabel(found))}?`,
  );
}

/** The device of a command that changes something without `submitOrder`. */
export async function lookUpConfirmed(
  flags: GlobalFlags & { readonly device: string },
  session: Session,
  connected: ClusterAccess,
): Promise<Client> {
  const client = await lookUpDevice(connected, flags.device);
  await confirmPrefix(flags, session, flags.device, client);
  return client;
}
