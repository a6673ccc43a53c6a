/**
 * Channel credentials that stop working when their client is closed: after `end`, no connection can be made with them.
 *
 * A closed channel of grpc-js (1.14.7) may still connect: after the backoff of a dial that had just failed, or when its address
 * is resolved only after the channel was closed. That leaves a connection without an owner, which is kept alive by pings, is closed
 * by neither side, and keeps a server from shutting down. grpc-js calls the credentials before it dials and again once TCP is
 * connected, and both are used here to stop it. Test: test/quick/wire/clients.test.ts.
 */

import type { Socket } from 'node:net';
import { ChannelCredentials } from '@grpc/grpc-js';

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

export class ClosableCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #handshakes = new Set<Socket>();
  #ended = false;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  /** Also aborts handshakes in progress. Established connections are closed by their channel. */
  end(): void {
    this.#ended = true;
    for (const socket of this.#handshakes) socket.destroy();
    this.#handshakes.clear();
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...args: ConnectorArguments): SecureConnector {
    const inner = this.#inner._createSecureConnector(...args);
    return {
      // Never resolves, because grpc-js would react to a rejection with another attempt.
      waitForReady: () => (this.#ended ? new Promise<void>(() => undefined) : inner.waitForReady()),
      connect: async (socket) => {
        if (this.#ended) throw new Error('the client was closed');
        this.#handshakes.add(socket);
        try {
          const connection = await inner.connect(socket);
          if (!this.#handshakes.has(socket)) throw new Error('the client was closed');
          return connection;
        } finally {
          this.#handshakes.delete(socket);
        }
      },
      getCallCredentials: () => inner.getCallCredentials(),
      destroy: () => inner.destroy(),
    };
  }
}
