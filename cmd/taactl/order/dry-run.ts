/** `--dry-run`: what an order says, what it would change, and whether the cluster would accept it. Nothing is signed. */

import { signaturesNeeded } from '#state-machine/approval/approvals.js';
import { mayOrder, approvalRequirementOf, statementOf, type Order } from '#state-machine/orders/index.js';
import type { Details } from '#operations/operator/submit-order.js';
import { taiNs } from '#base/time/types.js';
import { changesOf } from '#operations/operator/orders/changes.js';
import { fileFields, statementFields, type Fields } from '#operations/operator/orders/text.js';
import { print, type GlobalFlags, type Session } from '../cli/settings.js';
import { renderFields } from '../../shared/output/table.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { CliError, exitCodes } from '#operations/cluster-client/errors.js';
import { fetchApprovals, fetchPeople } from '#operations/operator/orders/approvers.js';
import { requireAccepted, checkOrder } from '#operations/operator/orders/acceptance.js';

export interface PlannedOrder {
  readonly order: Order;
  /** True if the command continues when the key was reported before. */
  readonly isRepeatable?: boolean;
  readonly details?: Details | null;
  /** The fields that the command prints once the order has taken effect. */
  readonly says?: Fields;
}

const CHECKED = 'nothing was signed or changed; the cluster checks the order again when it is given';
const UNCHECKED =
  'nothing was signed or changed; the node runs an older program that cannot check orders, so the cluster may still refuse this one';

/** @throws CliError denied if the role may not give one of them; RpcError COMMAND_REFUSED if the cluster would refuse the first */
export async function printPlanned(
  flags: GlobalFlags,
  session: Session,
  connected: ClusterAccess,
  planned: readonly PlannedOrder[],
): Promise<void> {
  const previews = await Promise.all(planned.map((each) => previewOrder(connected, each)));
  // Later orders may depend on the effect of the first, so only the first can be checked against the present state.
  const [first] = planned;
  const check =
    first === undefined ? null : await checkOrder(connected.connection, first.order, first.details ?? null);
  // `key compromise` can be repeated after an interruption, and then skips what was reported before.
  if (first?.isRepeatable !== true || check?.refusal !== 'KEY_COMPROMISED') requireAccepted(check);
  const orders = previews.map(({ command, statement, attached, changes, signatures }) => ({
    command,
    statement: Object.fromEntries(statement),
    attached: attached.map(([name, value]) => ({ name, value })),
    changes: changes.map((change) => ({ ...change })),
    signatures,
  }));
  print(session, flags, { dryRun: true, checked: check !== null, orders }, () => {
    const texts = previews.map(({ statement, attached, changes, says, signatures }) =>
      renderFields([
        ...statement,
        ...attached,
        ...changes.map(({ what, from, to }) => [`CHANGE ${what}`, `${from ?? '-'} → ${to ?? '-'}`] as const),
        ...says,
        ['takes effect', signatures === 1 ? 'with your signature alone' : `with ${signatures} signatures`],
      ]),
    );
    return [...texts, `dry run: ${check === null ? UNCHECKED : CHECKED}\n`].join('\n');
  });
}

async function previewOrder(
  { connection, credentials }: ClusterAccess,
  { order, details, says = [] }: PlannedOrder,
) {
  const { role, name } = credentials.identity;
  if (!mayOrder(role, order.command))
    throw new CliError(
      exitCodes.denied,
      'ROLE_NOT_ALLOWED',
      `the role ${role} cannot order ${order.command}`,
    );
  const [people, approvals] = await Promise.all([fetchPeople(connection), fetchApprovals(connection)]);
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
    signatures: signaturesNeeded(approvalRequirementOf(order, people, approvals, false), people, name),
  };
}
