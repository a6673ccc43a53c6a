/**
 * Makes one gRPC call for `taactl` or the SDK, and gives it up when it makes no progress.
 *
 * gRPC's own deadline limits the whole call, so it is either too short for 3 MiB on a slow line, or too long for leaving a silent node. The
 * deadline here is paused while the connection transfers data. The bytes of other calls count too, because a response may wait behind
 * theirs.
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

/** The deadline of a call has passed before its channel had a connection. */
export class NoConnection extends RpcError {
  /** What took the time: the look-up of the host name, or the handshakes with the node. */
  readonly stage: 'lookUp' | 'dial';

  constructor(stage: NoConnection['stage'], target: string) {
    super(
      'DEADLINE_EXCEEDED',
      stage === 'lookUp'
        ? `The look-up of ${target.replace(/^dns:|:\d+$/g, '')} got no answer in time: check the name servers of this host`
        : 'No connection was established in time: the node is down or overloaded, or the network drops its packets',
    );
    this.stage = stage;
  }
}

const stateOf = (client: Client): connectivityState => client.getChannel().getConnectivityState(false);

/** In the other states, a call is sent or fails at once. */
export const wouldWaitForConnection = (client: Client): boolean =>
  [connectivityState.IDLE, connectivityState.CONNECTING].includes(stateOf(client));

/**
 * Whether a client that has made a call still waits for the first look-up of its host name. Later look-ups hold up no call. The state alone
 * does not tell: during a look-up, grpc-js changes between CONNECTING and IDLE.
 */
export const isLookingUp = (client: Client): boolean =>
  !socketsOf(client).hasAddress && wouldWaitForConnection(client);

/** Whether a client that has made a call has no connection, and is trying to get one. */
export const isUnconnected = (client: Client): boolean =>
  isLookingUp(client) ||
  [connectivityState.CONNECTING, connectivityState.TRANSIENT_FAILURE].includes(stateOf(client));

/**
 * @param deadlineMs how long the call may go without progress
 * @param start makes the call on this client, without a deadline of gRPC
 * @throws RpcError, which is a NoConnection if the deadline passes without a connection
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
  let checksInLookUp = 0;
  let timer: NodeJS.Timeout | undefined;
  return new Promise<Answer>((resolve, reject) => {
    const call = start((error, answer) =>
      error === null ? resolve(answer as Answer) : reject(RpcError.from(error)),
    );
    timer = setInterval(() => {
      const bytes = Math.min(sockets.bytes, lastCounted);
      checksLeft = Math.min(CHECKS, checksLeft - 1 + (bytes - counted) / (SLOWEST_BYTES_PER_MS * stepMs));
      counted = bytes;
      if (isLookingUp(client)) checksInLookUp += 1;
      if (checksLeft > 0) return;
      // A resolver repeats a lost query after 5 s, which is also the usual deadline. So a look-up often ends just before the deadline,
      // and the node must not be blamed for the time that the look-up took.
      if (isUnconnected(client)) {
        const stage = checksInLookUp > CHECKS / 2 ? 'lookUp' : 'dial';
        reject(new NoConnection(stage, client.getChannel().getTarget()));
      } else if (checksLeft + checksInLookUp > 0) return;
      else reject(new RpcError('DEADLINE_EXCEEDED', `The node did not answer for ${deadlineMs / 1_000} s`));
      call.cancel();
    }, stepMs);
  }).finally(() => clearInterval(timer));
}
