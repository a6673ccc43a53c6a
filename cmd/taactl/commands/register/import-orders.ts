/** Submits the orders of `taactl register import`, and prints their results together as one output. */

import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { checkOrder, refusalOf } from '#operations/operator/orders/acceptance.js';
import type { ImportPart, PreparedImport } from '#operations/operator/register/list-import.js';
import { fetchOpenedNumbers } from '#operations/operator/register/steps.js';
import { signAndSubmit, type CommittedOrder } from '#operations/operator/submit-order.js';
import { renderFields } from '../../../shared/output/table.js';
import { print, warnerOf, type GlobalFlags, type Session } from '../../cli/settings.js';
import { printDryRun, submitConnected } from '../../order/submit.js';
import { noteWaiting } from '../../order/waiting.js';

interface GivenPart {
  readonly lines: string;
  readonly committed: CommittedOrder;
  /** The numbers of the new entries. Empty while the order waits for approval. */
  readonly numbers: Readonly<Record<string, string>>;
}

export async function submitImport(
  flags: GlobalFlags,
  session: Session,
  connected: ClusterAccess,
  { parts, openedBefore }: PreparedImport,
): Promise<void> {
  const warn = warnerOf(session);
  if (openedBefore > 0) warn(`${openedBefore} rows were imported before, and are left out`);
  const [first, second] = parts;
  if (first !== undefined && second === undefined)
    return submitConnected(flags, session, connected, first.order, { fetchResults: fetchOpenedNumbers });

  // Otherwise a row that the cluster refuses would leave the rows of the earlier orders imported.
  for (const { lines, order } of parts) {
    const refusal = refusalOf(await checkOrder(connected.connection, order, null));
    if (refusal === null) continue;
    warn(`nothing was imported, because the cluster would refuse ${lines}`);
    throw refusal;
  }
  if (flags.dryRun === true) return printDryRun(flags, session, connected, parts);

  const given: GivenPart[] = [];
  try {
    for (const part of parts) given.push(await submitPart(connected, part));
  } catch (error) {
    warn(`${given.length} of ${parts.length} orders were given; the same command imports the remaining rows`);
    throw error;
  }
  printParts(flags, session, given);
}

async function submitPart(connected: ClusterAccess, { lines, order }: ImportPart): Promise<GivenPart> {
  const committed = await signAndSubmit(connected.connection, connected.credentials.person, order);
  const numbers = committed.waiting === null ? await fetchOpenedNumbers(connected, committed.leaf) : {};
  return { lines, committed, numbers };
}

function printParts(flags: GlobalFlags, session: Session, given: readonly GivenPart[]): void {
  const parts = given.map((part) => ({ ...part, waiting: noteWaiting(part.committed, session) }));
  const orders = parts.map(({ committed, numbers, waiting }) => ({
    leaf: String(committed.leaf),
    ...numbers,
    ...waiting?.json,
  }));
  const texts = parts.map(({ lines, committed, numbers, waiting }) =>
    renderFields([
      ['command', `openEntry, for ${lines}`],
      ...Object.entries(numbers),
      ['record', `leaf ${committed.leaf}`],
      ...(waiting?.fields ?? []),
    ]),
  );
  print(session, flags, { command: 'openEntry', orders }, () => texts.join('\n'));
}
