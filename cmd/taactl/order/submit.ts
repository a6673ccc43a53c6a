/**
 * The steps that most `taactl` commands share to give an order: look up the device that the user named, check the order's effects, sign and
 * submit the order, and print the result. Under `--dry-run`, the order is only shown.
 */

import type { Order } from '#state-machine/orders/index.js';
import type { CommittedOrder, Details } from '#operations/operator/submit-order.js';
import type { ClusterAccess, Connection } from '#operations/cluster-client/connection.js';
import { lookUpDevice, isDeviceId, nameOf } from '#operations/cluster-client/device-lookup.js';
import type { printPlanned } from './dry-run.js';
import {
  print,
  printAnswer,
  withConnection,
  type GlobalFlags,
  type Session,
  warnerOf,
} from '../cli/settings.js';
import { renderFields } from '../../shared/output/table.js';
import { noteWaiting } from './waiting.js';
import { requireVersion } from '#operations/cluster-client/answers.js';
import type { Fields } from '#operations/operator/orders/text.js';
import { consequenceFields, orderConsequences } from '#operations/operator/orders/consequences.js';
import { withAdvice } from '#operations/operator/orders/refusal-advice.js';
import {
  deviceIn,
  deviceTarget,
  fetchTarget,
  targetFields,
  withDevice,
  type Target,
} from '#operations/operator/orders/target.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { confirmPrefix } from './confirm.js';
import { rememberNames } from '../cli/known-names.js';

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
  /** The sentence with which a terminal opens once the order is recorded. The target is null if no node has told its name. */
  readonly opening?: (target: Target | null, isWaiting: boolean) => string;
}

/** `device` is what the person typed, if the command takes a device. */
type OrderFlags = GlobalFlags & { readonly device?: string | undefined };

/** @param given the order, or a function that builds it from the present state of the cluster. It may name its device as typed. */
export async function submitOrder(
  flags: OrderFlags,
  session: Session,
  given: Order | ((connected: ClusterAccess) => Promise<Order>),
  options: SubmitOptions = {},
): Promise<void> {
  await withConnection(flags, session, async (connected) => {
    const built = typeof given === 'function' ? await given(connected) : given;
    await submitConnected(flags, session, connected, built, options);
  });
}

/** `submitOrder` for a command that has opened the connection itself. */
export async function submitConnected(
  flags: OrderFlags,
  session: Session,
  connected: ClusterAccess,
  built: Order,
  { details = null, extraFields = [], fetchResults, opening }: SubmitOptions = {},
): Promise<void> {
  const { connection, credentials } = connected;
  const { order, target } = await resolveTarget(flags, session, connected, built);
  const explain = async (error: unknown): Promise<never> => {
    const { withLiftingAdvice } = await import('#operations/operator/orders/lifting-orders.js');
    throw await withLiftingAdvice(connection, order, explained(error, order, target));
  };
  await requireVersion(connection, order);
  const said = typeof extraFields === 'function' ? await extraFields(connected) : extraFields;
  const body = typeof details === 'function' ? details() : details;
  if (order.command === 'addDoubt' || order.command === 'revokeCredential')
    await (await import('./final-doubt.js')).confirmFinalDoubt(flags, session, connection, [order]);
  if (flags.dryRun === true)
    return printDryRun(flags, session, connected, [{ order, details: body, says: said }]).catch(explain);
  await checkBeforeProposing(connection, session, order, body).catch(explain);
  const { signAndSubmit } = await import('#operations/operator/submit-order.js');
  const committed = await signAndSubmit(connection, credentials.person, order, body).catch(explain);
  const isDone = committed.waiting === null;
  // An interruption may take the place of the stop that a release lifts, so the TSA is read again.
  const isRead = target === null || order.command === 'releaseClient';
  const present = isRead ? await fetchTarget(connection, order) : null;
  printCommitted(flags, session, committed, {
    order,
    target: present ?? target,
    said: isDone ? said : [],
    results: isDone && fetchResults ? await fetchResults(connected, committed.leaf) : {},
    opening,
  });
  if (!isDone) await warnOfLiftingOrders(connection, session, order);
  const named = 'identity' in order ? order : target?.client;
  if (named !== undefined)
    rememberNames(session.environment, {
      cluster: connection.cluster,
      kind: 'device',
      names: [nameOf(named)],
      isComplete: false,
    });
}

/** Only a restriction that takes effect ends the orders that would lift it. One that waits for approval, or is left out, does not. */
export async function warnOfLiftingOrders(
  connection: Connection,
  session: Session,
  order: Order,
): Promise<void> {
  const { fetchLiftingAdvice } = await import('#operations/operator/orders/lifting-orders.js');
  const advice = await fetchLiftingAdvice(connection, order);
  if (advice !== null) warnerOf(session)(`warning: ${advice}`);
}

interface TargetedOrder {
  readonly order: Order;
  readonly target: Target | null;
}

/** Puts the device's id in place of a name or prefix. A stop by id is sent without a look-up, and learns the name afterwards. */
async function resolveTarget(
  flags: OrderFlags,
  session: Session,
  connected: ClusterAccess,
  order: Order,
): Promise<TargetedOrder> {
  const device = deviceIn(order);
  const typed = flags.device ?? device ?? '';
  if (device === undefined || isDeviceId(typed))
    return {
      order,
      target: order.command === 'stopClient' ? null : await fetchTarget(connected.connection, order),
    };
  const client = await lookUpDevice(connected, device);
  await confirmPrefix(flags, session, typed, client);
  return { order: withDevice(order, client.device), target: deviceTarget(client) };
}

function explained(error: unknown, order: Order, target: Target | null): unknown {
  if (!(error instanceof RpcError)) return error;
  const { reason, detail } = error;
  if (reason === 'COMMAND_REFUSED') return withAdvice(error, order, target?.client);
  // A stop acts even without a majority, so the person must learn whom it hit.
  return reason === 'OUTCOME_UNKNOWN' && target !== null
    ? new RpcError(reason, `${detail}. Its target is ${target.text}`, { cause: error })
    : error;
}

interface OrderResult extends TargetedOrder {
  readonly said: Fields;
  readonly results: Readonly<Record<string, string>>;
  readonly opening: SubmitOptions['opening'];
}

function printCommitted(
  flags: GlobalFlags,
  session: Session,
  committed: CommittedOrder,
  { order, target, said, results, opening }: OrderResult,
): void {
  const waiting = noteWaiting(committed, session);
  const device = committed.device ?? deviceIn(order) ?? null;
  const consequences = orderConsequences(order, target?.client);
  const document = {
    command: order.command,
    device,
    target: target?.text ?? null,
    consequences,
    leaf: String(committed.leaf),
    raftIndex: String(committed.raftIndex),
    node: committed.node,
    ...results,
    ...waiting?.json,
  };
  const isTargetSaid = said.some((field) => field.join(' ') === target?.text);
  const rest = (): string =>
    renderFields([
      ['command', order.command],
      ...(isTargetSaid ? [] : targetFields(target)),
      ...(device === null ? [] : [['device', device] as const]),
      ...said,
      ...Object.entries(results),
      ['record', `leaf ${committed.leaf}`],
      ['committed by', committed.node],
      ...(waiting?.fields ?? []),
      ...consequenceFields(consequences, waiting !== null),
    ]);
  if (opening === undefined) print(session, flags, document, rest);
  else printAnswer(session, flags, document, { opening: () => opening(target, waiting !== null), rest });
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
