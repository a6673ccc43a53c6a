/** gRPC client credentials that send nothing to a server whose identity has not been checked, for `taactl` and the SDK. */

import type { PeerCertificate, SecureContext } from 'node:tls';
import { credentials, Metadata, status, type ChannelCredentials } from '@grpc/grpc-js';
import { alwaysCheckServer } from './sockets/tls-client.js';

/** The JavaScript runtime has made a TLS connection without calling `checkServerIdentity`, as Bun 1.3 does. */
export class UncheckedIdentityError extends Error {
  override readonly name = 'UncheckedIdentityError';
  /** grpc-js gives the refused call this status. */
  readonly code: number = status.UNAVAILABLE;

  constructor() {
    super(
      'this JavaScript runtime, unlike Node.js, does not let a program check the identity of a server, so no call was sent',
    );
  }
}

/**
 * No call is sent until a handshake has shown the expected server, so a runtime that skips the check fails closed.
 * @param refusalOf replaces the DNS name check of node:tls, and returns null for the expected server. Node has verified the chain by then
 * @param onCheck called in each handshake and for each refused call: with null for the expected server, otherwise with the reason for refusal
 */
export function checkedCredentials(
  context: SecureContext,
  refusalOf: (shown: PeerCertificate) => Error | null,
  onCheck: (refusal: Error | null) => void = () => undefined,
): ChannelCredentials {
  let hasSeenServer = false;
  const tls = credentials.createFromSecureContext(context, {
    ...alwaysCheckServer,
    checkServerIdentity: (_host, shown) => {
      const refusal = refusalOf(shown);
      if (refusal === null) hasSeenServer = true;
      onCheck(refusal);
      return refusal ?? undefined;
    },
  });
  // grpc-js asks call credentials once the connection is open, and before it sends anything of the call.
  const guard = credentials.createFromMetadataGenerator((_call, answer) => {
    if (hasSeenServer) {
      answer(null, new Metadata());
      return;
    }
    const refusal = new UncheckedIdentityError();
    onCheck(refusal);
    answer(refusal);
  });
  return credentials.combineChannelCredentials(tls, guard);
}
