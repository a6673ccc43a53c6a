/** Signs a person's order and submits it through any node. Every node verifies the signature when it applies the order. */

import { randomBytes } from 'node:crypto';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { deviceIdOf } from '#state-machine/orders/register-client.js';
import { saltedHash } from '#base/salted-hash.js';
import type { Person } from '../cluster-client/credentials.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { max } from '#base/time/arithmetic.js';
import { ORDER_VALID_FOR } from '#evidence/moment/frozen-time.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { mayHaveActed, type Connection } from '../cluster-client/connection.js';
import type { WaitingOrder } from '../cluster-client/messages.js';

/** An order that is not committed within this time has no effect. Verifiers rely on the figure to tell whether cluster time was running. */
const VALID_FOR = ORDER_VALID_FOR;
/** The cluster refuses orders that are valid for more than a day of its time. */
const MAX_VALIDITY = 86_400n * NS_PER_S - VALID_FOR;
/** Committing may take an election or two. */
const SUBMIT_DEADLINE_MS = 20_000;
/** A node closes a connection whose ping is not answered for this long (src/rpc/server.ts). */
const KEEPALIVE_TIMEOUT_MS = 5_000;

const OUTCOME_UNKNOWN_MESSAGE =
  'A node may have accepted the order, but none confirms that it is committed: it may still take effect';

/** A file kept beside the log, which names it by hash. It is never erased. */
export interface Details {
  readonly salt: Uint8Array;
  readonly bytes: Uint8Array;
  readonly hash: Uint8Array;
}

export interface CommittedOrder {
  /** Leaf of the record that the command made. */
  readonly leaf: number;
  readonly raftIndex: number;
  /** The device that a registration created; null for other orders. */
  readonly device: string | null;
  /** The node that answered. */
  readonly node: string;
  /** The order that still needs signatures: this one, or the one that it approves. Null if it took effect. */
  readonly waiting: WaitingOrder | null;
}

export function detailsOf(bytes: Uint8Array): Details {
  const salt = new Uint8Array(randomBytes(16));
  return { salt, bytes, hash: saltedHash(salt, bytes) };
}

/**
 * Chooses when an order expires: soon by this computer's clock, but always within the range that the cluster accepts. Cluster time stands
 * still while no clock is trusted, and is ahead after a false reference; orders must get through especially then.
 * @param cluster the cluster time; 0n before the cluster has one
 */
export function expiryOf(now: bigint, cluster: bigint): TaiNs {
  const soon = now + VALID_FOR;
  if (cluster === 0n) return taiNs(soon);
  if (soon < cluster + VALID_FOR) return taiNs(cluster + VALID_FOR);
  return taiNs(soon > cluster + MAX_VALIDITY ? cluster + MAX_VALIDITY : soon);
}

/**
 * Fetches the cluster time. A node that is partitioned, or stays up for inspection only, reports a frozen time. Once that is a day old, an
 * order based on it would be expired on the other nodes, so the newest time of all nodes is used.
 */
async function clusterTime(connection: Connection, now: bigint): Promise<bigint> {
  const reported = (await connection.call('GetStatus', {})).value.clusterTimeTaiNs;
  if (now + VALID_FOR <= reported + MAX_VALIDITY) return reported;
  const answers = await connection.callAll('GetStatus', {});
  const times = answers.filter((answer) => 'value' in answer).map(({ value }) => value.clusterTimeTaiNs);
  return times.reduce(max, reported);
}

/** An order with all that its signature covers. */
export interface PreparedOrder {
  readonly order: Order;
  readonly nonce: Uint8Array;
  readonly statement: Uint8Array;
}

/** Builds the statement without signing it, so that the user can review it first. */
export async function prepareOrder(connection: Connection, order: Order): Promise<PreparedOrder> {
  const nonce = new Uint8Array(randomBytes(16));
  const now = taiFromDate(Date.now());
  const expires = expiryOf(now, await clusterTime(connection, now));
  return { order, nonce, statement: statementOf({ cluster: connection.cluster, nonce, expires, order }) };
}

/** @throws RpcError like `submitSigned` */
export async function signAndSubmit(
  connection: Connection,
  person: Person,
  order: Order,
  details: Details | null = null,
): Promise<CommittedOrder> {
  const prepared = await prepareOrder(connection, order);
  return submitSigned(connection, await signOrder(connection, person, prepared, details));
}

/** An order that can be submitted any number of times, because its nonce makes it take effect once. */
export interface SignedOrder extends PreparedOrder {
  readonly signer: string;
  readonly algorithm: string;
  readonly signature: Uint8Array;
  readonly details: Details | null;
}

export async function signOrder(
  connection: Connection,
  { name, signer }: Person,
  prepared: PreparedOrder,
  details: Details | null,
): Promise<SignedOrder> {
  const began = performance.now();
  const signature = signer.signNow(orderToBeSigned(prepared.statement));
  // While somebody types a PIN, this process answers no ping, and the node may close the connection. If the order found that out, its
  // outcome would be unknown.
  if (performance.now() - began > KEEPALIVE_TIMEOUT_MS)
    await connection.call('GetStatus', {}).catch(() => undefined);
  return { ...prepared, signer: name, algorithm: signer.algorithm, signature, details };
}

/**
 * If an endpoint does not answer, the same signed order goes to the next one.
 * @throws RpcError COMMAND_REFUSED with the state machine's reason, OUTCOME_UNKNOWN, UNREACHABLE …
 */
export async function submitSigned(
  connection: Connection,
  { order, nonce, statement, signer, algorithm, signature, details }: SignedOrder,
): Promise<CommittedOrder> {
  const { value, node } = await connection
    .call(
      'SubmitCommand',
      {
        statement,
        signer,
        algorithm,
        signature,
        body: details?.bytes ?? new Uint8Array(0),
        bodySalt: details?.salt ?? new Uint8Array(0),
      },
      SUBMIT_DEADLINE_MS,
    )
    .catch((error: unknown) => {
      const failed = RpcError.from(error);
      if (failed.refusal === 'SIGNATURE_INVALID')
        throw failed.withDetail(`${failed.detail} If you sign with a card, name its key with --signing-key.`);
      throw mayHaveActed(failed)
        ? new RpcError('OUTCOME_UNKNOWN', OUTCOME_UNKNOWN_MESSAGE, { cause: failed })
        : failed;
    });
  return {
    leaf: Number(value.leafIndex),
    raftIndex: Number(value.raftIndex),
    device:
      order.command === 'registerClient' || order.command === 'registerTokenClient'
        ? deviceIdOf(nonce)
        : null,
    node,
    waiting: value.waiting,
  };
}
