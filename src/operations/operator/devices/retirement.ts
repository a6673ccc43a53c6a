/**
 * Plans the end of one TSA's service. The plan has no stop order, because a stop would open an incident, and revokes no key, because that
 * would put earlier tokens in doubt. Orders that are in force or wait for approval are not given again, so an interrupted run can be repeated.
 */

import { equalBytes } from '#base/bytes.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { APPROVAL_TIMEOUT } from '#state-machine/approval/waiting-orders.js';
import type { Order } from '#state-machine/orders/index.js';
import { fetchCurrentStatus, requireVersion } from '../../cluster-client/answers.js';
import type { ClusterAccess, Connection } from '../../cluster-client/connection.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import type { Client, WaitingOrder } from '../../cluster-client/messages.js';
import { fetchSignaturesNeeded } from '../orders/approvers.js';
import { waitingOrdersOf } from '../orders/same-order.js';
import { deviceIn } from '../orders/target.js';
import { expiryOf, type CommittedOrder } from '../submit-order.js';

export interface RetirementStep<Given extends Order = Order> {
  readonly order: Given;
  /** Null if the order still has to be given. */
  readonly earlier: Pick<CommittedOrder, 'leaf' | 'waiting'> | null;
}

export interface RetirementPlan {
  readonly termination: RetirementStep<Order<'terminateService'>>;
  /** One for each key in use; empty unless the TSA is to be shut out now. */
  readonly suspensions: readonly RetirementStep[];
  /** The same for the keys that are suspended already. These orders are not given, so a waiting order can still restore such a key. */
  readonly needlessSuspensions: readonly Order[];
}

interface Proposed {
  readonly order: Order;
  readonly waiting: WaitingOrder;
}

const asEarlier = ({ waiting }: Proposed): RetirementStep['earlier'] => ({
  leaf: Number(waiting.leafIndex),
  waiting,
});

/** @throws CliError if the TSA cannot be retired in this way, or not by the caller */
export async function planRetirement(
  connected: ClusterAccess,
  client: Client,
  { reason, now }: { readonly reason: string; readonly now: boolean },
): Promise<RetirementPlan> {
  requireRetirable(client, now);
  const { device, keys } = client;
  const proposed: Proposed[] = [];
  for await (const one of waitingOrdersOf(connected.connection, ['terminateService', 'suspendCredential']))
    if (deviceIn(one.order) === device) proposed.push(one);
  // A key that was reported as stolen is refused for ever, so no order can restore it.
  const shutOut = now ? keys.filter(({ compromised }) => !compromised) : [];
  const suspensionOf = (spki: Uint8Array): Order => ({ command: 'suspendCredential', device, spki, reason });
  const suspensions = shutOut
    .filter(({ suspended }) => !suspended)
    .map(({ spki }): RetirementStep => {
      const same = proposed.find(
        ({ order }) => order.command === 'suspendCredential' && equalBytes(order.spki, spki),
      );
      return { order: suspensionOf(spki), earlier: same ? asEarlier(same) : null };
    });
  return {
    termination: await planTermination(connected, client, reason, proposed),
    suspensions,
    needlessSuspensions: shutOut.filter(({ suspended }) => suspended).map(({ spki }) => suspensionOf(spki)),
  };
}

function requireRetirable(client: Client, now: boolean): void {
  if (client.tokenAudit == null) return;
  const name = nameOf(client);
  if (now)
    throw usageError(`${name} is audited by token, and has no key that --now could suspend; leave out --now`);
  if (client.group.length > 0)
    throw new CliError(
      exitCodes.failed,
      'UNIT_SHARED',
      `${name} has no interlock and shares a unit, so its partners' tokens would get no Yes after the end; once ${name} is switched off, run taactl client remove-unit ${name} SHA256, and then retire it`,
    );
}

async function planTermination(
  connected: ClusterAccess,
  client: Client,
  reason: string,
  proposed: readonly Proposed[],
): Promise<RetirementPlan['termination']> {
  const { connection } = connected;
  const endingAt = (from: bigint): Order<'terminateService'> => ({
    command: 'terminateService',
    scope: { of: 'device', name: client.device },
    from: taiNs(from),
    reason,
  });
  await requireVersion(connection, endingAt(0n));
  const needsApproval = (await fetchSignaturesNeeded(connected, endingAt(0n))) > 1;
  const notice = (await connection.call('GetPolicy', {})).value.terminationNoticeNs;
  const time = (await fetchCurrentStatus(connection)).clusterTimeTaiNs;
  // The notice counts from the last signature, so the date must hold for as long as the order can be submitted and approved.
  const lastSignature = expiryOf(taiFromDate(Date.now()), time) + (needsApproval ? APPROVAL_TIMEOUT : 0n);
  const end = ((lastSignature + notice) / NS_PER_S + 1n) * NS_PER_S;
  const ordered = await fetchTermination(connection, client, end);
  if (ordered !== undefined)
    return { order: endingAt(ordered.from), earlier: { leaf: ordered.leaf, waiting: null } };
  for (const one of proposed)
    if (one.order.command === 'terminateService' && one.order.from >= time + notice)
      return { order: one.order, earlier: asEarlier(one) };
  return { order: endingAt(end), earlier: null };
}

/** The first termination that makes another needless: the device's own, or a wider one that begins by `end`. */
async function fetchTermination(
  connection: Connection,
  { device, subscriber }: Client,
  end: bigint,
): Promise<{ readonly leaf: number; readonly from: TaiNs } | undefined> {
  const { interruptions } = (await connection.call('ListInterruptions', {})).value;
  return interruptions
    .filter(({ final }) => final)
    .filter(({ scope, name, fromTaiNs }) =>
      scope === 'device' ? name === device : (scope === 'all' || name === subscriber) && fromTaiNs <= end,
    )
    .map(({ leafIndex, fromTaiNs }) => ({ leaf: Number(leafIndex), from: fromTaiNs }))
    .sort((a, b) => Number(a.from - b.from))[0];
}
