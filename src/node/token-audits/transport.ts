/** How a node reaches a TSA. The host implements it with HTTP (src/host/tsa/client.ts), the simulator without sockets. */

import type { DurNs } from '../../time/types.js';
import type { TsaFailure } from '../../verify/token/audit.js';

export interface TsaProblem {
  readonly failure: TsaFailure;
  /** A few words for the record. They name no host and no secret. */
  readonly detail: string;
  /** The whole cause, for the node's own log output. */
  readonly cause?: string;
}

/** A connection for one request. It is opened in advance, so that name lookup and handshakes do not count as the TSA's delay. */
export interface TsaConnection {
  /** Sends the request at once. `done` runs once, later, with the response or the problem. */
  exchange(request: Uint8Array, done: (result: Uint8Array | TsaProblem) => void): void;
  close(): void;
}

export interface TsaTransport {
  /** `done` runs once, later. @param timeout for connecting, and again for the exchange */
  connect(url: string, timeout: DurNs, done: (result: TsaConnection | TsaProblem) => void): void;
}
