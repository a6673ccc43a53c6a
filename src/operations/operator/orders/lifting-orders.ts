/**
 * Warns a person who repeats a restriction, such as a stop, that an order to lift the restriction awaits approval, and says how to reject that order.
 *
 * For example, tsa-1 is stopped, and its release waits for a second signature. A security officer finds a new cause, and stops tsa-1 again.
 * The cluster refuses the second stop, because tsa-1 is stopped already, and a refused stop does not cancel the waiting release. Unless
 * somebody rejects the release, its approver will release tsa-1 without having heard of the new cause.
 */

import { RpcError } from '#platform/wire/rpc-error.js';
import { lapseCausedBy, type Order } from '#state-machine/orders/index.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { WaitingOrder } from '../../cluster-client/messages.js';
import { waitingOrdersOf } from './same-order.js';

interface Restriction {
  readonly name: string;
  readonly liftedBy: Order['command'];
}

const restrictions: Partial<Record<Order['command'], Restriction>> = {
  stopClient: { name: 'stop', liftedBy: 'releaseClient' },
  suspendCredential: { name: 'suspension', liftedBy: 'restoreCredential' },
  suspendPerson: { name: 'suspension', liftedBy: 'restorePerson' },
};

/** Null if `order` is no restriction, or if no waiting order would lift it. */
export async function fetchLiftingAdvice(connection: Connection, order: Order): Promise<string | null> {
  const restriction = restrictions[order.command];
  if (restriction === undefined) return null;
  const lifting: WaitingOrder[] = [];
  try {
    for await (const other of waitingOrdersOf(connection, [restriction.liftedBy]))
      if (lapseCausedBy(order, other.order, []) !== null) lifting.push(other.waiting);
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
    return `An order to lift the ${restriction.name} may be waiting: taactl approval list`;
  }
  const [first, ...others] = lifting;
  return first === undefined ? null : adviceOn(restriction, first, others);
}

/** Only one order is described in full, because the detail of an `RpcError` is cut after 600 characters. */
function adviceOn(
  { name }: Restriction,
  { leafIndex, signer, approvers, approvedBy }: WaitingOrder,
  others: readonly WaitingOrder[],
): string {
  // A person who has approved an order can still reject it.
  const rejecters = [...approvers, ...approvedBy];
  const sentences = [`Order ${leafIndex} still waits, and would lift the ${name}`];
  if (others.length > 0)
    sentences.push(`These orders would lift it too: ${others.map((other) => other.leafIndex).join(', ')}`);
  if (rejecters.length > 0)
    sentences.push(
      `To keep the ${name}, ${rejecters.join(' or ')} can run: taactl approval reject ${leafIndex} --reason TEXT`,
    );
  sentences.push(
    `${signer}, who gave the order, can run: taactl approval withdraw ${leafIndex} --reason TEXT`,
  );
  return sentences.join('. ');
}

/** Adds the advice to the cluster's refusal of `order`. Every other error is returned as it is. */
export async function withLiftingAdvice(
  connection: Connection,
  order: Order,
  error: unknown,
): Promise<unknown> {
  if (!(error instanceof RpcError) || error.reason !== 'COMMAND_REFUSED') return error;
  const advice = await fetchLiftingAdvice(connection, order);
  if (advice === null) return error;
  return error.withDetail(`${error.detail.replace(/\.$/, '')}. ${advice}`);
}
