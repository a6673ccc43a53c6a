/**
 * Channel credentials that stop working when their client is closed: after `end`, no connection can be made with them.
 *
 * A closed channel of grpc-js (1.14.7) may still connect: after the backoff of a dial that had just failed, or when its address
 * is resolved only after the channel was closed. That leaves a connection without an owner, which is kept alive by pings, is closed
 * by neither side, and keeps a server from shutting down. grpc-js calls the credentials before it dials and again once TCP is
 * connected, and both are used here to stop it. Test: test/quick/platform/wire/clients.test.ts.
 */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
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

  /** Also aborts TCP and TLS handshakes in progress. Established connections are closed by their channel. */
  end(): void {
    this.#ended = true;
    for (const socket of this.#handshakes) socket.destroy();
    this.#handshakes.clear();
  }

  /**
   * Lets grpc-js dial, and takes note of its socket. grpc-js shows it to nobody until TCP is connected and never aborts it, so towards a
   * site that drops all packets it would stay for two minutes and keep the process alive. The dial runs in the microtasks between two
   * consecutive immediates, so no other socket is made meanwhile.
   */
  #allowDial(): Promise<void> {
    const onSocket = (message: unknown): void => {
      const { socket } = message as { readonly socket: Socket };
      this.#handshakes.add(socket);
      socket.once('close', () => this.#handshakes.delete(socket));
    };
    return new Promise((resolve) => {
      setImmediate(() => {
        // Never resolves then, because grpc-js would react to a rejection with another attempt.
        if (this.#ended) return;
        subscribe('net.client.socket', onSocket);
        resolve();
      });
      setImmediate(() => unsubscribe('net.client.socket', onSocket));
    });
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
      waitForReady: () => inner.waitForReady().then(() => this.#allowDial()),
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
