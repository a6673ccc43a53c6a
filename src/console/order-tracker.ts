/**
 * Submits signed orders, and follows those whose outcome is unknown, for example because the cluster had no majority.
 *
 * Following an order means submitting the same signed bytes again. The cluster remembers the outcome under the order's nonce, so the order acts once and
 * every submission gets the same response. Once the order has expired, the cluster forgets it, and only the log shows the outcome.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { fetchCurrentStatus } from '#operations/cluster-client/answers.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { nullIfRpcError } from '#operations/cluster-client/refusals.js';
import { withLiftingAdvice } from '#operations/operator/orders/lifting-orders.js';
import { submitSigned, type CommittedOrder } from '#operations/operator/submit-order.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { Refusal } from './route.js';
import type { ConfirmedOrder } from './signing.js';
import type { OrderResult } from './view/api.js';

interface UndecidedOrder extends ConfirmedOrder {
  /** The cluster's answer to a repeated submission. Each refusal is a record, so the order is not submitted after one. */
  refusal: RpcError | null;
}

export class OrderTracker {
  /** By the order's nonce. A person confirms each order in the terminal, so they stay few. */
  readonly #undecided = new Map<string, UndecidedOrder>();

  /** @throws RpcError if the order has certainly had no effect */
  async submit(connection: Connection, confirmed: ConfirmedOrder): Promise<OrderResult> {
    const { signed } = confirmed;
    try {
      return resultOf(await submitSigned(connection, signed));
    } catch (error) {
      const isUnknown = error instanceof RpcError && error.reason === 'OUTCOME_UNKNOWN';
      if (!isUnknown) throw await withLiftingAdvice(connection, signed.order, error);
      const id = hexOf(signed.nonce);
      this.#undecided.set(id, { ...confirmed, refusal: null });
      return { outcome: 'unknown', id };
    }
  }

  /** @throws RpcError COMMAND_REFUSED if the cluster has refused the order; Refusal for an id that `submit` has not given */
  async follow(connection: Connection, id: string): Promise<OrderResult> {
    const undecided = this.#undecided.get(id);
    if (undecided === undefined) throw new Refusal('NOT_FOUND', 'this console follows no such order');
    // A failure of this attempt says nothing about the earlier ones.
    const decision = await fetchDecision(connection, undecided).catch(nullIfRpcError);
    if (decision === null) return { outcome: 'unknown', id };
    if (!(decision instanceof RpcError)) return decision;
    const { order } = undecided.signed;
    if (decision.refusal !== 'EXPIRED') throw await withLiftingAdvice(connection, order, decision);
    // A node without a majority carries out a stop at once, and may have it recorded for a day after its expiry.
    return { outcome: 'expired', id: order.command === 'stopClient' ? id : null };
  }
}

const resultOf = ({ leaf, waiting }: CommittedOrder): OrderResult => ({
  outcome: 'committed',
  leaf,
  missing: waiting === null ? 0 : Math.max(1, waiting.signatures - 1 - waiting.approvedBy.length),
});

/** @returns the cluster's refusal if the order is not in the log; null while the cluster cannot decide */
async function fetchDecision(
  connection: Connection,
  undecided: UndecidedOrder,
): Promise<OrderResult | RpcError | null> {
  await fetchCurrentStatus(connection);
  if (!isCurrent(connection)) return null;
  if (undecided.refusal === null)
    try {
      return resultOf(await submitSigned(connection, undecided.signed));
    } catch (error) {
      if (!(error instanceof RpcError && error.reason === 'COMMAND_REFUSED')) throw error;
      undecided.refusal = error;
    }
  // The refusal may be about the repetition alone: the order may have expired after it took effect.
  const leaf = await findRecord(connection, undecided);
  if (leaf !== null) return { outcome: 'recorded', leaf };
  return isCurrent(connection) ? undecided.refusal : null;
}

const isCurrent = ({ possiblyOld }: Connection): boolean => possiblyOld === null;

async function findRecord(
  connection: Connection,
  { signed, logSize }: ConfirmedOrder,
): Promise<number | null> {
  const log = openLog(connection);
  const end = await log.size();
  const filter = { person: signed.signer };
  const records = await findRecords(log, { filter, start: logSize, end, requiresEnd: true });
  const found = records.find(({ leaf }) => {
    const statement = recordOf(leaf)?.get('statement');
    return statement instanceof Uint8Array && equalBytes(statement, signed.statement);
  });
  return found?.index ?? null;
}
