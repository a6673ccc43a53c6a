/**
 * A unary call whose deadline stands still while its connection transfers data. A gRPC deadline limits the whole call, so it is either too
 * short for 3 MiB on a slow line, or too long for leaving a silent node.
 *
 * The bytes of other calls count too, because an answer may wait behind theirs.
 */

import { connectivityState, type Client, type ClientUnaryCall, type requestCallback } from '@grpc/grpc-js';
import { MAX_ANSWER_BYTES, socketsOf } from './clients.js';
import { RpcError } from './rpc-error.js';

/** At 32 kbit/s or more, the deadline stands still. Pings and a few small answers are far slower, so they hide no call that hangs. */
const SLOWEST_BYTES_PER_MS = 4;
/** Enough for the largest answer, and for those that it waits behind. Later bytes gain no time. */
const MAX_COUNTED_BYTES = 2 * MAX_ANSWER_BYTES;
/** The deadline is counted in checks, so that a pause of this process does not look like a silent node. */
const CHECKS = 20;

const NO_CONNECTION_IN_TIME =
  'No connection was established in time: the node is down or overloaded, or the network drops its packets';

/**
 * @param deadlineMs how long the call may go without progress
 * @param start makes the call on this client, without a deadline of gRPC
 * @throws RpcError
 */
export function unaryCall<Answer>(
  client: Client,
  deadlineMs: number,
  start: (callback: requestCallback<Answer>) => ClientUnaryCall,
): Promise<Answer> {
  const sockets = socketsOf(client);
  const stepMs = deadlineMs / CHECKS;
  const lastCounted = sockets.bytes + MAX_COUNTED_BYTES;
  let counted = sockets.bytes;
  let checksLeft = CHECKS;
  let timer: NodeJS.Timeout | undefined;
  return new Promise<Answer>((resolve, reject) => {
    const call = start((error, answer) =>
      error === null ? resolve(answer as Answer) : reject(RpcError.from(error)),
    );
    timer = setInterval(() => {
      const bytes = Math.min(sockets.bytes, lastCounted);
      checksLeft = Math.min(CHECKS, checksLeft - 1 + (bytes - counted) / (SLOWEST_BYTES_PER_MS * stepMs));
      counted = bytes;
      if (checksLeft > 0) return;
      const isDialling = client.getChannel().getConnectivityState(false) === connectivityState.CONNECTING;
      const detail = isDialling
        ? NO_CONNECTION_IN_TIME
        : `The node did not answer for ${deadlineMs / 1_000} s`;
      reject(new RpcError('DEADLINE_EXCEEDED', detail));
      call.cancel();
    }, stepMs);
  }).finally(() => clearInterval(timer));
}
