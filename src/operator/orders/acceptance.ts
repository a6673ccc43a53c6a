/** Asks a node whether the cluster would accept an order. */

import type { Order } from '../../authority/orders/index.js';
import type { Connection } from '../connection.js';
import { prepareOrder, type Details } from '../submit-order.js';
import type { CheckOrderResponse__Output } from '../../wire/gen/taa/v1/CheckOrderResponse.js';
import { RpcError } from '../../wire/rpc-error.js';

export type OrderCheck = CheckOrderResponse__Output;

/** Null if the node runs a program that cannot check orders. */
export async function checkStatement(
  connection: Connection,
  statement: Uint8Array,
  body: Uint8Array = new Uint8Array(0),
): Promise<OrderCheck | null> {
  try {
    return (await connection.call('CheckOrder', { statement, body })).value;
  } catch (error) {
    if (RpcError.from(error).reason === 'METHOD_UNKNOWN') return null;
    throw error;
  }
}

export const checkOrder = async (
  connection: Connection,
  order: Order,
  details: Details | null,
): Promise<OrderCheck | null> =>
  checkStatement(connection, (await prepareOrder(connection, order)).statement, details?.bytes);

/** Null if the order would be accepted, or was not checked. */
export const refusalText = (check: OrderCheck | null): string | null =>
  check === null || check.refusal === '' ? null : `${check.refusal}: ${check.detail}`;
