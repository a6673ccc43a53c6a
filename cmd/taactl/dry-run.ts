/** `--dry-run`: what an order says and what it would change, from what the nodes tell. Nothing is signed. */

import { signaturesNeeded } from '../../src/authority/approvals.js';
import { mayOrder, questionOf, statementOf, type Order } from '../../src/authority/orders/index.js';
import type { Details } from '../../src/operator/ordering.js';
import { taiNs } from '../../src/time/types.js';
import { approvalsOf, peopleOf } from './approvers.js';
import { changesOf } from './order-changes.js';
import { fileFields, statementFields, type Fields } from './order-text.js';
import { CliError, exitCodes } from './outcome.js';
import { print, type Connected, type GlobalFlags, type Session } from './settings.js';
import { renderFields } from './table.js';

export interface Planned {
  readonly order: Order;
  readonly details?: Details | null;
  /** What the command says once the order has taken effect. */
  readonly says?: Fields;
}

const NOT_GIVEN = 'nothing was signed or sent; the cluster checks an order again when it is given';

/** @throws CliError denied if the role may not give one of them */
export async function printPlanned(
  flags: GlobalFlags,
  session: Session,
  connected: Connected,
  planned: readonly Planned[],
): Promise<void> {
  const seen = await Promise.all(planned.map((each) => foreseen(connected, each)));
  const orders = seen.map(({ command, statement, attached, changes, signatures }) => ({
    command,
    statement: Object.fromEntries(statement),
    attached: attached.map(([name, value]) => ({ name, value })),
    changes: changes.map((change) => ({ ...change })),
    signatures,
  }));
  print(session, flags, { dryRun: true, orders }, () => {
    const texts = seen.map(({ statement, attached, changes, says, signatures }) =>
      renderFields([
        ...statement,
        ...attached,
        ...changes.map(({ what, from, to }) => [`CHANGE ${what}`, `${from ?? '-'} → ${to ?? '-'}`] as const),
        ...says,
        ['takes effect', signatures === 1 ? 'with your signature alone' : `with ${signatures} signatures`],
      ]),
    );
    return [...texts, `dry run: ${NOT_GIVEN}\n`].join('\n');
  });
}

async function foreseen({ connection, credentials }: Connected, { order, details, says = [] }: Planned) {
  const { role, name } = credentials.identity;
  if (!mayOrder(role, order.command))
    throw new CliError(
      exitCodes.denied,
      'ROLE_NOT_ALLOWED',
      `the role ${role} cannot order ${order.command}`,
    );
  const [people, approvals] = await Promise.all([peopleOf(connection), approvalsOf(connection)]);
  const envelope = { cluster: connection.cluster, nonce: new Uint8Array(16), expires: taiNs(0n) };
  return {
    command: order.command,
    // These two are chosen at the moment of signing.
    statement: statementFields(statementOf({ ...envelope, order })).filter(
      ([field]) => field !== 'nonce' && field !== 'expires',
    ),
    attached: details == null ? [] : await fileFields(order, details.bytes),
    changes: await changesOf(connection, order),
    says,
    signatures: signaturesNeeded(questionOf(order, people, approvals, false), people, name),
  };
}
