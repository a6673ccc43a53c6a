/** Accepts, limits and authenticates the connections of a listener. gRPC gets only the connections that have passed these checks. */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Server as NetServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  createServer as createTlsServer,
  type SecureContextOptions,
  type Server as TlsServer,
  type TLSSocket,
} from 'node:tls';
import type { HostPort } from '#platform/wire/host-port.js';
import { openEachAddress } from '#platform/wire/listen-addresses.js';
import type { ListenerName } from '#platform/wire/methods.js';
import { HandshakePacer } from './handshake-pace.js';
import { ConcurrencyLimit } from './limits.js';
import type { PeerVerifier } from './peers/member-credentials.js';

/** A listener cannot accept connections. Called at most once a minute for each. */
export type AcceptErrorListener = (listener: ListenerName | 'metrics', error: Error) => void;

export interface TlsListenerOptions {
  readonly context: SecureContextOptions;
  readonly maxTotal: number;
  readonly maxPerCertificate: number;
  /** Decides about a peer that the TLS library did not authorise. With null, every such peer is refused. */
  readonly verifyPeer: PeerVerifier | null;
  readonly accept: (socket: TLSSocket) => void;
}

/** Until its handshake ends, a connection holds a file descriptor of the node. Node's default is two minutes. */
const HANDSHAKE_TIMEOUT_MS = 5_000;

export class TlsListener {
  readonly #options: TlsListenerOptions;
  /** One for each address of the host name. */
  readonly #tcp: NetServer[] = [];
  /** Listens on no port, and only makes the handshakes. */
  readonly #tls: TlsServer;
  readonly #slots: ConcurrencyLimit;
  /** Every connection, also before its handshake has ended. */
  readonly #connected = new Set<Socket>();
  readonly #admitted = new Set<TLSSocket>();
  #isClosed = false;

  constructor(options: TlsListenerOptions) {
    this.#options = options;
    this.#slots = new ConcurrencyLimit(options.maxPerCertificate, options.maxTotal);
    this.#tls = createTlsServer({
      ...options.context,
      ALPNProtocols: ['h2'],
      requestCert: true,
      rejectUnauthorized: options.verifyPeer === null,
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    });
    // Node only reports a handshake that has timed out.
    this.#tls.on('tlsClientError', (_error, socket) => socket.destroy());
    this.#tls.on('secureConnection', (socket) => this.#admit(socket));
  }

  #admit(socket: TLSSocket): void {
    const { verifyPeer, accept } = this.#options;
    socket.on('error', () => undefined);
    const isAccepted = !this.#isClosed && (socket.authorized || verifyPeer?.(socket) === null);
    const release = isAccepted
      ? this.#slots.take(socket.getPeerX509Certificate()?.fingerprint256 ?? '')
      : null;
    if (release === null) {
      socket.destroy();
      return;
    }
    // Without this flag, grpc-js hides the certificate of an expired member from the auth interceptor.
    socket.authorized = true;
    keepWhileOpen(this.#admitted, socket.once('close', release));
    accept(socket);
  }

  /** Listens on every address of the host name. @returns the port @throws the system's error */
  async listen(address: HostPort, onAcceptError: (error: Error) => void): Promise<number> {
    const handshake = paced(new HandshakePacer(), (socket) => this.#tls.emit('connection', socket));
    const ports = await openEachAddress(address, async (each) => {
      const tcp = createServer(handshake).on('connection', (socket) =>
        keepWhileOpen(this.#connected, socket),
      );
      tcp.maxConnections = this.#options.maxTotal;
      const port = await listenOn(tcp, each);
      tolerateAcceptErrors(tcp, onAcceptError);
      this.#tcp.push(tcp);
      return { port, close: () => tcp.close() };
    });
    return ports[0].port;
  }

  /** New connections get the new certificate; those that are open keep theirs. */
  renew(context: SecureContextOptions): void {
    this.#tls.setSecureContext(context);
  }

  /**
   * Closes the open connections whose certificate is no longer accepted. It checks one in each turn of the event loop, because a thousand
   * signatures at once would delay the heartbeats.
   * @param isAccepted gets the caller's certificate in DER
   */
  async review(isAccepted: (certificate: Uint8Array) => boolean): Promise<void> {
    for (const socket of [...this.#admitted]) {
      await nextTurn();
      // Null for a connection that has been closed.
      const shown = socket.getPeerCertificate() as { readonly raw?: Buffer } | null;
      if (shown?.raw === undefined || !isAccepted(shown.raw)) socket.destroy();
    }
  }

  /** Admits no further connection. Resolves when the last one has closed. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#tcp.map((tcp) => new Promise((resolve) => tcp.close(resolve))));
  }

  destroyConnections(): void {
    for (const socket of [...this.#admitted, ...this.#connected]) socket.destroy();
  }
}

/** @returns the port @throws the system's error */
export async function listenOn(server: NetServer, { host, port }: HostPort): Promise<number> {
  await once(server.listen(port, host), 'listening');
  return (server.address() as AddressInfo).port;
}

function keepWhileOpen<Kind extends Socket>(sockets: Set<Kind>, socket: Kind): void {
  sockets.add(socket.once('close', () => sockets.delete(socket)));
}

/** Calls `begin` for each connection when the pacer allows, unless its client has given up. */
export const paced =
  (pacer: HandshakePacer, begin: (socket: Socket) => void) =>
  (socket: Socket): void => {
    socket.on('error', () => undefined);
    let hasGivenUp = (): boolean => socket.destroyed;
    const hasBegun = pacer.add(() => {
      const isWanted = !hasGivenUp();
      if (isWanted) begin(socket);
      else socket.destroy();
      return isWanted;
    });
    if (!hasBegun) hasGivenUp = watchForEnd(socket);
  };

/**
 * Detects that a waiting client has disconnected. No `end` event fires while its first message is unread, but `readable` fires without any
 * new data.
 * @returns a function that stops watching and returns whether the client has gone
 */
function watchForEnd(socket: Socket): () => boolean {
  let length = 0;
  let hasEnded = false;
  const onReadable = (): void => {
    hasEnded = socket.readableLength === length;
    length = socket.readableLength;
  };
  socket.on('readable', onReadable);
  return () => {
    socket.off('readable', onReadable);
    return hasEnded || socket.destroyed;
  };
}

/** While the system is out of file descriptors or memory, `accept` fails in every iteration of the event loop. */
const REPORT_INTERVAL_MS = 60_000;

/** Handles `accept` errors, which would otherwise end the process. @param report called at most once a minute */
export function tolerateAcceptErrors(listener: NetServer, report: (error: Error) => void): void {
  let reportedAt = -Infinity;
  listener.on('error', (error) => {
    const now = performance.now();
    if (now - reportedAt < REPORT_INTERVAL_MS) return;
    reportedAt = now;
    report(error);
  });
}
