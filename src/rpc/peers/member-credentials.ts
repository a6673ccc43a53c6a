/**
 * TLS credentials that can be renewed while the node runs, and that let ./member-certificates.ts decide about peers that the TLS library
 * did not authorise.
 */

import type { Socket } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import { ChannelCredentials, credentials } from '@grpc/grpc-js';
import { identityCheck, secureContextOptions, type TlsMaterial } from '#platform/pki/tls.js';
import { PeerRefusedError, serverRefusal, type ExpectedPeer } from '#evidence/peer.js';

/** Why a peer is refused that the TLS library did not authorise; null if it is accepted all the same. */
export type PeerVerifier = (socket: TLSSocket) => Error | null;

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

/** Client credentials for dialling another node. */
export class MemberChannelCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #expected: ExpectedPeer;
  readonly #verifyPeer: PeerVerifier;

  constructor(material: TlsMaterial, expected: ExpectedPeer, verifyPeer: PeerVerifier) {
    super();
    this.#expected = expected;
    this.#verifyPeer = verifyPeer;
    this.#inner = credentials.createFromSecureContext(createSecureContext(secureContextOptions(material)), {
      // `connect` below refuses unauthorised servers instead.
      rejectUnauthorized: false,
      checkServerIdentity: identityCheck(expected),
    });
  }

  override _isSecure(): boolean {
    return true;
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...args: ConnectorArguments): SecureConnector {
    const inner = this.#inner._createSecureConnector(...args);
    return {
      waitForReady: () => inner.waitForReady(),
      connect: async (socket) => {
        const connection = await inner.connect(socket);
        const refusal = this.#refusal(connection.socket);
        if (refusal === null) return connection;
        connection.socket.destroy();
        throw refusal;
      },
      getCallCredentials: () => inner.getCallCredentials(),
      destroy: () => inner.destroy(),
    };
  }

  /** `authorized` includes the identity, which must be the expected one for an expired certificate too. */
  #refusal(socket: Socket): Error | null {
    if (!(socket instanceof TLSSocket)) return new PeerRefusedError('the connection is not encrypted');
    if (socket.authorized) return null;
    const { raw } = socket.getPeerCertificate();
    return serverRefusal(raw, this.#expected) ?? this.#verifyPeer(socket);
  }
}
