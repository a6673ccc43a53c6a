/**
 * The connections of a listener. grpc-js (pinned to 1.14.7) does not limit them, leaves errors of `accept` unhandled and, with
 * channelz disabled, does not close the remaining ones in a forced shutdown. All this is done here, through its private fields. If
 * these change, the functions do nothing, and test/quick/rpc/connections.test.ts fails.
 */

import type { Server } from '@grpc/grpc-js';
import type { Server as NetServer, Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { ListenerName } from './access.js';
import { HandshakePace } from './handshake-pace.js';
import { Places } from './limits.js';

/** A listener cannot accept connections. Called at most once a minute for each. */
export type AcceptErrorListener = (listener: ListenerName | 'metrics', error: Error) => void;

interface Sessions {
  readonly sessions: ReadonlySet<{ destroy(): void }>;
}

const listening = (server: Server): ReadonlyMap<NetServer, Sessions> => {
  const { http2Servers } = server as unknown as { readonly http2Servers?: ReadonlyMap<NetServer, Sessions> };
  return http2Servers ?? new Map<NetServer, Sessions>();
};

/**
 * Closes connections beyond the limits as soon as they are opened. To be called once the server is bound.
 * @param createPacer makes the handshake pacer for each listening socket
 */
export function limitConnections(
  server: Server,
  most: number,
  each: number,
  paceOf = (): HandshakePace => new HandshakePace(),
): void {
  for (const listener of listening(server).keys()) {
    listener.maxConnections = most;
    paceHandshakes(listener, paceOf());
    const places = new Places(each, most);
    listener.on('secureConnection', (socket: TLSSocket) => {
      const release = places.take(socket.getPeerX509Certificate()?.fingerprint256 ?? '');
      if (release === null) socket.destroy();
      else socket.once('close', release);
    });
  }
}

/** Node's own `connection` listener starts the handshake, so it is called only when the pacer allows (./handshake-pace.ts). */
function paceHandshakes(listener: NetServer, pace: HandshakePace): void {
  const beginnings = listener.listeners('connection') as ((socket: Socket) => void)[];
  listener.removeAllListeners('connection');
  listener.on('connection', (socket: Socket) => {
    // Until the handshake begins, nobody else listens for its errors.
    const ignore = (): void => undefined;
    socket.on('error', ignore);
    let hasGivenUp = (): boolean => socket.destroyed;
    const hasBegun = pace.add(() => {
      socket.off('error', ignore);
      if (hasGivenUp()) {
        socket.destroy();
        return false;
      }
      for (const begin of beginnings) begin.call(listener, socket);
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
  const look = (): void => {
    hasEnded = socket.readableLength === length;
    length = socket.readableLength;
  };
  socket.on('readable', look);
  return () => {
    socket.off('readable', look);
    return hasEnded || socket.destroyed;
  };
}

/** Applies `tolerateAcceptErrors` to a gRPC server. To be called once the server is bound. */
export function keepAccepting(server: Server, tell: (error: Error) => void): void {
  for (const listener of listening(server).keys()) tolerateAcceptErrors(listener, tell);
}

/** While the system is out of file descriptors or memory, `accept` fails in every iteration of the event loop. */
const TELL_AGAIN_MS = 60_000;

/** Handles `accept` errors, which would otherwise end the process. @param report called at most once a minute */
export function tolerateAcceptErrors(listener: NetServer, tell: (error: Error) => void): void {
  let toldAt = -Infinity;
  listener.on('error', (error) => {
    const now = performance.now();
    if (now - toldAt < TELL_AGAIN_MS) return;
    toldAt = now;
    tell(error);
  });
}

export function breakConnections(server: Server): void {
  for (const { sessions } of listening(server).values())
    for (const session of [...sessions]) session.destroy();
}
