/**
 * The connections of a listener. grpc-js (pinned to 1.14.7) does not limit them, leaves errors of `accept` unhandled and, with
 * channelz disabled, does not close the remaining ones in a forced shutdown. All this is done here, through its private fields. If
 * these change, the functions do nothing, and test/quick/rpc/connections.test.ts fails.
 */

import type { Server } from '@grpc/grpc-js';
import type { Http2Session } from 'node:http2';
import type { Server as NetServer, Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import type { ListenerName } from './access.js';
import { HandshakePacer } from './handshake-pace.js';
import { ConcurrencyLimit } from './limits.js';

/** A listener cannot accept connections. Called at most once a minute for each. */
export type AcceptErrorListener = (listener: ListenerName | 'metrics', error: Error) => void;

interface Sessions {
  readonly sessions: ReadonlySet<Http2Session>;
}

const netServersOf = (server: Server): ReadonlyMap<NetServer, Sessions> => {
  const { http2Servers } = server as unknown as { readonly http2Servers?: ReadonlyMap<NetServer, Sessions> };
  return http2Servers ?? new Map<NetServer, Sessions>();
};

/**
 * Closes connections beyond the limits as soon as they are opened. To be called once the server is bound.
 * @param createPacer makes the handshake pacer for each listening socket
 */
export function limitConnections(
  server: Server,
  maxTotal: number,
  maxPerCertificate: number,
  createPacer = (): HandshakePacer => new HandshakePacer(),
): void {
  for (const listener of netServersOf(server).keys()) {
    listener.maxConnections = maxTotal;
    paceHandshakes(listener, createPacer());
    const slots = new ConcurrencyLimit(maxPerCertificate, maxTotal);
    listener.on('secureConnection', (socket: TLSSocket) => {
      const release = slots.take(socket.getPeerX509Certificate()?.fingerprint256 ?? '');
      if (release === null) socket.destroy();
      else socket.once('close', release);
    });
  }
}

/** Node's own `connection` listener starts the handshake, so it is called only when the pacer allows (./handshake-pace.ts). */
function paceHandshakes(listener: NetServer, pacer: HandshakePacer): void {
  const handshakeStarters = listener.listeners('connection') as ((socket: Socket) => void)[];
  listener.removeAllListeners('connection');
  listener.on('connection', (socket: Socket) => {
    // Until the handshake begins, nobody else listens for its errors.
    const ignore = (): void => undefined;
    socket.on('error', ignore);
    let hasGivenUp = (): boolean => socket.destroyed;
    const hasBegun = pacer.add(() => {
      socket.off('error', ignore);
      if (hasGivenUp()) {
        socket.destroy();
        return false;
      }
      for (const begin of handshakeStarters) begin.call(listener, socket);
      return true;
    });
    if (!hasBegun) hasGivenUp = watchForEnd(socket);
  });
}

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

/** Applies `tolerateAcceptErrors` to a gRPC server. To be called once the server is bound. */
export function keepAccepting(server: Server, report: (error: Error) => void): void {
  for (const listener of netServersOf(server).keys()) tolerateAcceptErrors(listener, report);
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

export function destroyConnections(server: Server): void {
  for (const { sessions } of netServersOf(server).values())
    for (const session of [...sessions]) session.destroy();
}

/**
 * Closes the open connections whose certificate is no longer accepted. It checks one in each turn of the event loop, because a thousand
 * signatures at once would delay the heartbeats.
 * @param isAccepted gets the caller's certificate in DER
 */
export async function reviewConnections(
  server: Server,
  isAccepted: (certificate: Uint8Array) => boolean,
): Promise<void> {
  for (const session of [...netServersOf(server).values()].flatMap(({ sessions }) => [...sessions])) {
    await nextTurn();
    if (session.destroyed) continue;
    // Undefined for a connection that is being closed.
    const shown = (session.socket as TLSSocket).getPeerCertificate() as { readonly raw?: Buffer } | null;
    if (shown?.raw === undefined || !isAccepted(shown.raw)) session.destroy();
  }
}
