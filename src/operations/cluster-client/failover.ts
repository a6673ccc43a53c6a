/**
 * Sends one call of a `Connection` to one node after another, until a reply is final. This file decides three things: which node is tried next
 * (`attempts`), which reply ends the call (`isFinal`), and which error the caller sees if no node could serve (`errorToReport`).
 */

import { status } from '@grpc/grpc-js';
import { isOld } from '#platform/wire/consistency.js';
import { indexProgressIn } from '#platform/wire/missing-history.js';
import { RpcError, transportTextOf } from '#platform/wire/rpc-error.js';
import { NoConnection } from '#platform/wire/unary-call.js';
import { isMutating, isSlowLookUp, type Call, type Failure, type NodePool, type Reply } from './node-pool.js';
import type { Method } from './messages.js';

/** A node gives up on an order after five seconds, which one slow election can take. Sent again, a signed order still acts only once. */
const SUBMIT_ROUNDS = 4;

class NoEndpoint extends RpcError {
  constructor() {
    super('UNREACHABLE', 'no endpoint was given');
  }
}

/**
 * @returns the first value or final error. Failing that, the error of a node with an old state, so that a current node can be sought
 * @throws RpcError if the caller is refused, or if no node could serve
 */
export async function failOver<M extends Method>(pool: NodePool, call: Call<M>): Promise<Reply<M>> {
  const [first] = pool.callOrder;
  const failures: Failure[] = [];
  for (const attempt of attempts(pool, call, failures)) {
    const reply = await attempt;
    if (!('error' in reply)) {
      // Later calls try this node first. Without a failover the order stays, because another call may have found a newer node meanwhile.
      if (reply.node !== first) pool.prefer((node) => node === reply.node);
      pool.hasAnswered = true;
      return reply;
    }
    // People who suspend themselves are refused by the next node, because their order has taken effect at the node that did not answer.
    if (isFinal(reply) && isAboutCaller(reply.error)) throw uncertainChange(call, failures) ?? reply.error;
    if (isFinal(reply)) return reply;
    failures.push(reply);
  }
  const old = failures.find(({ freshness, error }) => isOld(freshness) && error.reason !== 'CATCHING_UP');
  if (old !== undefined) return old;
  throw uncertainChange(call, failures) ?? errorToReport(failures.map(({ error }) => error));
}

/**
 * Starts the next attempt each time it is asked for one.
 * @param failures of the attempts so far; the caller adds each one before it asks for the next attempt
 */
function* attempts<M extends Method>(
  pool: NodePool,
  call: Call<M>,
  failures: readonly Failure[],
): Generator<Promise<Reply<M>>> {
  const deadline = performance.now() + call.deadlineMs;
  const nodes = pool.callOrder;
  const lost = nodes.filter((node) => pool.failureIfLost(node, call) !== null);
  for (const node of nodes) if (!lost.includes(node)) yield pool.ask(node, call);

  // A node that has already let a call wait in vain is worth a second wait only if no other node is there.
  if (failures.every(({ error }) => isAbsence(error))) for (const node of lost) yield pool.ask(node, call);

  const slowLookUps = failures.filter(({ error }) => isSlowLookUp(error));
  for (const failure of slowLookUps) yield pool.askAfterLookUp(failure, call);

  const isUndecided = failures.some(({ error }) => error.reason === 'OUTCOME_UNKNOWN');
  if (call.method !== 'SubmitCommand' || !isUndecided) return;
  for (let round = 2; round <= SUBMIT_ROUNDS; round++)
    for (const node of nodes) if (performance.now() <= deadline) yield pool.ask(node, call);
}

/** Whether another node would give the same reply. */
export const isFinal = <M extends Method>(reply: Reply<M>): boolean =>
  !('error' in reply && reply.error.retryable);

/** If a node may have carried out a change, its error matters more than whatever the other nodes say. */
function uncertainChange({ method }: Call<Method>, failures: readonly Failure[]): RpcError | undefined {
  return isMutating(method) ? failures.find(({ error }) => mayHaveActed(error))?.error : undefined;
}

/**
 * Chooses the error that tells the caller best what to do next. A lost site must not hide what the remaining nodes say. For example,
 * `taactl check` scans the log if those nodes are building their index, and waits if one of them limits the rate.
 */
function errorToReport(errors: readonly RpcError[]): RpcError {
  return (
    errors.find((error) => !isAbsence(error) && !isBehind(error)) ??
    errors.find((error) => indexProgressIn(error) !== null) ??
    errors.find(({ reason }) => reason === 'CATCHING_UP') ??
    errors.find(mayHaveActed) ??
    errors.at(-1) ??
    new NoEndpoint()
  );
}

/** Whether the error says only that the node is not there. A connected node that is slow to answer is there. */
const isAbsence = (error: RpcError): boolean =>
  error instanceof NoConnection || error.reason === 'UNREACHABLE' || error.reason === 'SHUTTING_DOWN';

const isBehind = ({ reason }: RpcError): boolean => reason === 'CATCHING_UP' || reason === 'BEYOND_LOG';

const denials: readonly number[] = [status.PERMISSION_DENIED, status.UNAUTHENTICATED];

export const isAboutCaller = (error: RpcError): boolean => denials.includes(error.status);

/** How grpc-js words a call that it has never sent. It has no field for this. */
const NOT_SENT = /No connection established|Name resolution failed/;

/** Whether a node that failed with this error may have carried out the call, or may still do so. */
export function mayHaveActed(error: RpcError): boolean {
  if (error.reason === 'UNREACHABLE')
    return !(error instanceof NoEndpoint) && !NOT_SENT.test(transportTextOf(error));
  if (error.reason === 'DEADLINE_EXCEEDED') return !isSlowLookUp(error);
  return error.reason === 'OUTCOME_UNKNOWN';
}
