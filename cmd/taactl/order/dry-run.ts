/** `--dry-run`: what an order says, what it would change, and whether the cluster would accept it. Nothing is signed. */

import { statementOf, type Order } from '#state-machine/orders/index.js';
import type { Details } from '#operations/operator/submit-order.js';
import { taiNs } from '#base/time/types.js';
import { changesOf } from '#operations/operator/orders/changes.js';
import { fileFields, statementFields, type Fields } from '#operations/operator/orders/text.js';
import { print, type GlobalFlags, type Session } from '../cli/settings.js';
import { renderFields } from '../../shared/output/table.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { fetchSignaturesNeeded } from '#operations/operator/orders/approvers.js';
import { requireAccepted, checkOrder } from '#operations/operator/orders/acceptance.js';
import { consequenceFields, orderConsequences } from '#operations/operator/orders/consequences.js';
import { fetchTarget, targetFields } from '#operations/operator/orders/target.js';

export interface PlannedOrder {
  readonly order: Order;
  /** True if the command continues when the key was reported before. */
  readonly isRepeatable?: boolean;
  readonly details?: Details | null;
  /** The fields that the command prints once the order has taken effect. */
  readonly says?: Fields;
}

const CHECKED = 'nothing was signed or changed; the cluster checks the order again when it is given';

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
  const isRepeated = first?.isRepeatable === true && check?.refusal === 'KEY_COMPROMISED';
  if (check !== null && !isRepeated) requireAccepted(check);
  const orders = previews.map(
    ({ command, statement, attached, changes, signatures, target, consequences }) => ({
      command,
      target: target?.text ?? null,
      consequences,
      statement: Object.fromEntries(statement),
      attached: attached.map(([name, value]) => ({ name, value })),
      changes: changes.map((change) => ({ ...change })),
      signatures,
    }),
  );
  print(session, flags, { dryRun: true, checked: check !== null, orders }, () => {
    const texts = previews.map(({ statement, attached, changes, says, signatures, target, consequences }) =>
      renderFields([
        ...statement.slice(0, 1),
        ...targetFields(target),
        ...statement.slice(1),
        ...attached,
        ...changes.map(({ what, from, to }) => [`CHANGE ${what}`, `${from ?? '-'} → ${to ?? '-'}`] as const),
        ...says,
        ...consequenceFields(consequences),
        ['takes effect', signatures === 1 ? 'with your signature alone' : `with ${signatures} signatures`],
      ]),
    );
    return [...texts, `dry run: ${first === undefined ? 'there is nothing to sign' : CHECKED}\n`].join('\n');
  });
}

async function previewOrder(connected: ClusterAccess, { order, details, says = [] }: PlannedOrder) {
  const { connection } = connected;
  const signatures = await fetchSignaturesNeeded(connected, order);
  const target = await fetchTarget(connection, order);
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
    signatures,
    target,
    consequences: orderConsequences(order, target?.client),
  };
}
