/** A read-only view of the orders that wait for more signatures, as nodes show them to people. */

import { hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import type { WaitingView } from '../api.js';
import { approversOf, signaturesNeeded } from './approvals.js';
import { decodeOrderStatement, approvalRequirementOf, type Order } from '../orders/index.js';
import { unenforcedRecovery } from '../recovery/history.js';
import type { State, WaitingOrder } from '../state.js';

/** See `StateMachine.waitingOrders`. */
export const listWaitingOrders = (state: State): readonly WaitingView[] =>
  [...state.people.waiting.values()]
    .filter((order) => !hasEnded(state, order))
    .sort((a, b) => a.leaf - b.leaf)
    .map((order) => viewOf(state, order));

/** A recovery ends all waiting orders. Before version 7 they stay in the state until they expire, and nodes treat them as ended. */
const hasEnded = (state: State, { leaf }: WaitingOrder): boolean => leaf < (unenforcedRecovery(state) ?? 0);

/** See `StateMachine.approvesEndedOrder`. */
export function approvesEndedOrder(state: State, statement: Uint8Array): boolean {
  if (unenforcedRecovery(state) === null) return false;
  const order = orNull(() => decodeOrderStatement(statement, state.version))?.order;
  const waiting =
    order?.command === 'approveOrder' ? state.people.waiting.get(hexOf(order.waiting)) : undefined;
  return waiting !== undefined && hasEnded(state, waiting);
}

/** See `StateMachine.commandAtStake`. */
export function commandAtStake(state: State, statement: Uint8Array): string | null {
  const order = orNull(() => decodeOrderStatement(statement, state.version))?.order;
  if (order?.command !== 'approveOrder') return order?.command ?? null;
  const waiting = state.people.waiting.get(hexOf(order.waiting));
  return waiting === undefined ? order.command : commandAtStake(state, waiting.signed.statement);
}

/** See `StateMachine.waitingAfter`. */
export function waitingAfter(state: State, statement: Uint8Array): WaitingView | null {
  const { order } = decodeOrderStatement(statement, state.version);
  const digest = order.command === 'approveOrder' ? order.waiting : sha256(statement);
  const found = state.people.waiting.get(hexOf(digest));
  return found === undefined ? null : viewOf(state, found);
}

function devicesOf(state: State, order: Order): readonly string[] {
  if (order.command === 'releaseHeld') return order.devices;
  if (order.command !== 'resumeService')
    return 'device' in order && typeof order.device === 'string' ? [order.device] : [];
  return [...state.devices.values()]
    .filter(({ device }) => device.stop?.service === order.service)
    .map(({ device }) => device.id);
}

function viewOf(
  state: State,
  { signed: { statement, signer }, leaf, until, approvedBy }: WaitingOrder,
): WaitingView {
  const {
    version,
    people: { known },
    policy,
  } = state;
  const { order } = decodeOrderStatement(statement, version);
  const requirement = approvalRequirementOf(order, known, policy.approvals ?? {}, true);
  return {
    leaf,
    command: order.command,
    devices: devicesOf(state, order),
    ...(order.command === 'terminateService' &&
      order.scope.of === 'device' && { endsDevice: order.scope.name }),
    signer,
    approvedBy,
    signatures: signaturesNeeded(requirement, known, signer),
    approvers: approversOf(requirement, known, signer)
      .map(({ name }) => name)
      .filter((name) => !approvedBy.includes(name)),
    until,
  };
}
