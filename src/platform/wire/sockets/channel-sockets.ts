/**
 * Tracks the sockets of one gRPC channel. grpc-js (1.14.7) shows them only to the channel's credentials, which it calls before it dials and
 * again once TCP is connected. So this class wraps the credentials, and watches each socket for silence from its dial to its close.
 *
 * After `end`, this class refuses new connections, because grpc-js may still connect a closed channel: after the backoff of a dial that had
 * just failed, or when its address is resolved only after the channel was closed. That leaves a connection without an owner, which is kept
 * alive by pings, is closed by neither side, and keeps a server from shutting down.
 */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { ChannelCredentials } from '@grpc/grpc-js';
import { SilenceWatch } from '../silence-watch.js';

type SecureConnector = ReturnType<ChannelCredentials['_createSecureConnector']>;
type ConnectorArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

interface Dialled {
  readonly watch: SilenceWatch;
  /** Null until the TLS handshake has ended. */
  secured: Socket | null;
}

export class ChannelSockets extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  /** By their TCP socket. */
  readonly #open = new Map<Socket, Dialled>();
  #bytesOfClosed = 0;
  #hasAddress = false;
  #ended = false;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  /** All bytes that the channel has sent and received. */
  get bytes(): number {
    return [...this.#open.keys()].reduce((sum, socket) => sum + bytesOf(socket), this.#bytesOfClosed);
  }

  /** Whether the channel has ever known an IP address of its server. grpc-js asks for a connector as soon as it has one. */
  get hasAddress(): boolean {
    return this.#hasAddress;
  }

  /** Whether no byte has arrived for a second or more. */
  get isSilent(): boolean {
    return [...this.#open.values()].every(({ watch }) => watch.isSilent);
  }

  /** Also aborts TCP and TLS handshakes in progress. Established connections are closed by their channel. */
  end(): void {
    this.#ended = true;
    for (const [socket, { secured }] of this.#open) if (secured === null) socket.destroy();
  }

  /**
   * Lets grpc-js dial, and takes note of its socket. grpc-js shows it to nobody until TCP is connected and never aborts it, so towards a
   * site that drops all packets it would stay for two minutes and keep the process alive. The dial runs in the microtasks between two
   * consecutive immediates, so no other socket is made meanwhile.
   */
  #allowDial(): Promise<void> {
    const onSocket = (message: unknown): void =>
      void this.#watch((message as { readonly socket: Socket }).socket);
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

  #watch(socket: Socket): Dialled {
    const known = this.#open.get(socket);
    if (known !== undefined) return known;
    // Between two phases, nobody else may be listening for the error.
    const close = (error: Error): void =>
      void (dialled.secured ?? socket).on('error', () => undefined).destroy(error);
    const dialled: Dialled = { watch: new SilenceWatch(socket, close), secured: null };
    this.#open.set(socket, dialled);
    socket.once('close', () => {
      this.#open.delete(socket);
      this.#bytesOfClosed += bytesOf(socket);
    });
    return dialled;
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(...args: ConnectorArguments): SecureConnector {
    this.#hasAddress = true;
    const inner = this.#inner._createSecureConnector(...args);
    return {
      waitForReady: () => inner.waitForReady().then(() => this.#allowDial()),
      connect: async (socket) => {
        if (this.#ended) throw new Error('the client was closed');
        const dialled = this.#watch(socket);
        const connection = await inner.connect(socket);
        if (socket.destroyed) throw new Error('the connection was closed');
        dialled.secured = connection.socket;
        return connection;
      },
      getCallCredentials: () => inner.getCallCredentials(),
      destroy: () => inner.destroy(),
    };
  }
}

const bytesOf = ({ bytesRead, bytesWritten }: Socket): number => bytesRead + bytesWritten;
