/** Signs and submits a person's order, and prints the result as one document. */

import type { Order } from '#state-machine/orders/index.js';
import type { Details } from '#operations/operator/submit-order.js';
import type { ClusterAccess, Connection } from '#operations/cluster-client/connection.js';
import { lookUpDevice, isDeviceId } from '#operations/cluster-client/device-lookup.js';
import type { printPlanned } from './dry-run.js';
import { print, withConnection, type GlobalFlags, type Session, warnerOf } from '../cli/settings.js';
import { renderFields } from '../../shared/output/table.js';
import { noteWaiting } from './waiting.js';
import { requireVersion } from '#operations/cluster-client/answers.js';
import type { Fields } from '#operations/operator/orders/text.js';

export interface SubmitOptions {
  /** The detached body that the order names. A function is called after the order is built. */
  readonly details?: Details | null | (() => Details | null);
  /** Shown once the order has taken effect. A function runs before signing, and may inspect the cluster and refuse the order. */
  readonly extraFields?: Fields | ((connected: ClusterAccess) => Promise<Fields>);
  /** Reads what the order's record created, once it has taken effect. */
  readonly fetchResults?: (
    connected: ClusterAccess,
    leaf: number,
  ) => Promise<Readonly<Record<string, string>>>;
}

/** @param given the order, or a function that builds it from the present state of the cluster */
export async function submitOrder(
  flags: GlobalFlags,
  session: Session,
  given: Order | ((connected: ClusterAccess) => Promise<Order>),
  { details = null, extraFields = [], fetchResults }: SubmitOptions = {},
): Promise<void> {
  await withConnection(flags, session, async (connected) => {
    const { connection, credentials } = connected;
    const order = await withDeviceId(connected, typeof given === 'function' ? await given(connected) : given);
    await requireVersion(connection, order);
    const said = typeof extraFields === 'function' ? await extraFields(connected) : extraFields;
    const body = typeof details === 'function' ? details() : details;
    if (order.command === 'addDoubt' || order.command === 'revokeCredential')
      await (await import('./final-doubt.js')).confirmFinalDoubt(flags, session, connection, [order]);
    if (flags.dryRun === true)
      return printDryRun(flags, session, connected, [{ order, details: body, says: said }]);
    await checkBeforeProposing(connection, session, order, body);
    const { signAndSubmit } = await import('#operations/operator/submit-order.js');
    const committed = await signAndSubmit(connection, credentials.person, order, body);
    const waiting = noteWaiting(committed, session);
    const results = waiting === null && fetchResults ? await fetchResults(connected, committed.leaf) : {};
    const device = committed.device ?? ('device' in order ? (order.device ?? null) : null);
    const document = {
      command: order.command,
      device,
      leaf: String(committed.leaf),
      raftIndex: String(committed.raftIndex),
      node: committed.node,
      ...results,
      ...waiting?.json,
    };
    print(session, flags, document, () =>
      renderFields([
        ['command', order.command],
        ...(device === null ? [] : [['device', device] as const]),
        ...(waiting === null ? said : []),
        ...Object.entries(results),
        ['record', `leaf ${committed.leaf}`],
        ['committed by', committed.node],
        ...(waiting?.fields ?? []),
      ]),
    );
  });
}

/** Runs instead of signing under --dry-run. */
export const printDryRun: typeof printPlanned = async (...given) =>
  (await import('./dry-run.js')).printPlanned(...given);

/** Loaded on demand, like the signing itself, so that commands that only read start fast. */
export async function checkBeforeProposing(
  connection: Connection,
  session: Session,
  order: Order,
  details: Details | null = null,
): Promise<void> {
  const acceptance = await import('#operations/operator/orders/acceptance.js');
  await acceptance.checkBeforeProposing(connection, warnerOf(session), order, details);
}

/** The same order with the device's id in place of a name or prefix. */
async function withDeviceId(connected: ClusterAccess, order: Order): Promise<Order> {
  if (!('device' in order) || order.device === undefined || isDeviceId(order.device)) return order;
  return { ...order, device: (await lookUpDevice(connected, order.device)).device };
}
