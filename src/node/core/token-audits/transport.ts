/**
 * The interface through which a node requests tokens from a TSA. src/node/runtime/tsa/client.ts implements it with HTTP, and the simulator
 * without sockets.
 */

import type { TokenHash } from '#base/crypto.js';
import type { DurNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import type { TsaFailure } from '#evidence/token/audit.js';
import { failureBitsOf } from '#evidence/token/response.js';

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

/** What a TSA demands of the requests to it. */
export interface RequestProfile {
  /** The hash function of the imprint; SHA-256 by default. */
  readonly hash?: TokenHash | undefined;
  /** The OID of the TSA's policy. */
  readonly policy?: string | undefined;
  /** The least time from a response to the next request, in ns. */
  readonly spacing?: bigint | undefined;
  /** The time between two anchors of an outside service. */
  readonly anchorHours?: number | undefined;
}

export interface TsaTransport {
  profileFor?(url: string): RequestProfile | undefined;
  /** `done` runs once, later. @param timeout for connecting, and again for the exchange */
  connect(url: string, timeout: DurNs, done: (result: TsaConnection | TsaProblem) => void): void;
}

/** The configured profile, as far as apply accepts its tokens at this state machine version. */
export const requestProfile = (transport: TsaTransport, url: string, version: number): RequestProfile => ({
  ...transport.profileFor?.(url),
  ...(!hasFeature(version, 'tokenRules') && { hash: 'sha256' }),
});

const remedies: Readonly<Record<string, string>> = {
  badAlg: `; set "hash" for this URL in tsaAccess, which needs state machine version ${firstVersionWith.tokenRules}`,
  unacceptedPolicy: '; set "policy" for this URL in tsaAccess',
};

export const rejectionProblem = (reasons: readonly string[]): TsaProblem => ({
  failure: 'TSA_REJECTED',
  detail: failureBitsOf(reasons),
  cause: reasons.join(', ').slice(0, 300) + reasons.map((reason) => remedies[reason] ?? '').join(''),
});
