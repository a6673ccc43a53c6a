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
 * Connections beyond the limits are closed as soon as they are opened. To be called once the server is bound.
 * @param most of all callers together
 * @param each with the same certificate
 * @param paceOf a listener, at which its handshakes begin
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

/** Node's own listener for a new connection begins the handshake: it is called when the pace allows (./handshake-pace.ts). */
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
 * While the first message of a client lies unread, the end behind it is no event. But `readable` is emitted for it, too, and then
 * there is no more to read than before.
 * @returns whether the client has gone; stops watching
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

/** As `tolerateAcceptErrors`. To be called once the server is bound. */
export function keepAccepting(server: Server, tell: (error: Error) => void): void {
  for (const listener of listening(server).keys()) tolerateAcceptErrors(listener, tell);
}

/** While the system has no file or memory left, each turn of the event loop fails to accept what waits. */
const TELL_AGAIN_MS = 60_000;

/**
 * Without a listener for it, the error of a connection that cannot be accepted would end the process.
 * @param tell called at most once a minute
 */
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
