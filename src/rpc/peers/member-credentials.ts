/**
 * TLS credentials that can be renewed while the node runs, and that let ./member-certificates.ts decide about peers that the TLS library
 * did not authorise.
 *
 * grpc-js (pinned to 1.14.7) renews a running server's credentials through `updateSecureContextOptions`. To admit an expired member, its
 * TLS listener is reached through a private field. If that field changes, expired members are refused, and
 * test/medium/rpc/expired-members.test.ts fails.
 */

import type { Socket } from 'node:net';
import { createSecureContext, TLSSocket, type Server as TlsServer } from 'node:tls';
import { ChannelCredentials, credentials, type Server } from '@grpc/grpc-js';
import {
  identityCheck,
  secureContextOptions,
  Tls13ServerCredentials,
  type TlsMaterial,
} from '#platform/pki/tls.js';
import { PeerRefusedError, serverRefusal, type ExpectedPeer } from '#evidence/peer.js';

/** Why a peer is refused that the TLS library did not authorise; null if it is accepted all the same. */
export type PeerVerifier = (socket: TLSSocket) => Error | null;

export class RenewableServerCredentials extends Tls13ServerCredentials {
  /** New connections get the new certificate; those that are open keep theirs. */
  renew(material: TlsMaterial): void {
    this.updateSecureContextOptions(secureContextOptions(material));
  }
}

/** To be called once the server is bound. Until then, and if the private fields have changed, the TLS library alone decides. */
export function installPeerVerifier(server: Server, verifyPeer: PeerVerifier): void {
  const { http2Servers } = server as unknown as { readonly http2Servers?: ReadonlyMap<TlsServer, unknown> };
  for (const listener of http2Servers?.keys() ?? []) {
    const accepting = listener.listeners('secureConnection');
    listener.removeAllListeners('secureConnection');
    listener.on('secureConnection', (socket) => {
      if (!socket.authorized && verifyPeer(socket) !== null) {
        socket.destroy();
        return;
      }
      // Without this flag, grpc-js hides the connection's certificate from the auth interceptor.
      socket.authorized = true;
      for (const accept of accepting) Reflect.apply(accept, listener, [socket]);
    });
    // Node reads this at each connection. It is switched off only now that the listener above does the refusing.
    Object.assign(listener, { rejectUnauthorized: false });
  }
}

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
