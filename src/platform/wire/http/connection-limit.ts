/**
 * Limits the connections of an HTTP or HTTPS server, for the agent's gate and for a node's `/readyz` and `/metrics`.
 *
 * Node's own `maxConnections` turns a new client away even if every place is taken by a connection that does nothing. Here, the connection
 * that has been idle for longest is closed instead. A new client is turned away only if no connection is idle.
 */

import type { Server } from 'node:http';
import type { Socket } from 'node:net';

export interface ConnectionLimit {
  readonly maxConnections: number;
  /**
   * Whether a connection counts as idle before its first request. Leave this off for a server that may really be overloaded: there, new
   * clients would close each other's connections before a TLS handshake ends.
   */
  readonly isSilentIdle: boolean;
  /** Called for each client that is turned away. */
  readonly onRefused?: () => void;
}

interface Connection {
  readonly key: string;
  readonly socket: Socket;
  /** Requests without a complete response. With pipelining, there can be several. */
  requests: number;
}

/** With HTTPS, a request has another socket object than the event `connection`, but both have the same addresses. */
const keyOf = (socket: Socket): string =>
  `${socket.remoteAddress} ${socket.remotePort} ${socket.localAddress}`;

export function limitConnections(server: Server, limit: ConnectionLimit): void {
  const open = new Map<string, Connection>();
  /** In the order in which the connections became idle. */
  const idle = new Set<Connection>();

  const isOpen = (connection: Connection): boolean => open.get(connection.key) === connection;
  const forget = (connection: Connection): void => {
    idle.delete(connection);
    if (isOpen(connection)) open.delete(connection.key);
  };

  server.on('connection', (socket: Socket) => {
    if (open.size >= limit.maxConnections) {
      const [longestIdle] = idle;
      if (longestIdle === undefined) {
        socket.destroy();
        limit.onRefused?.();
        return;
      }
      forget(longestIdle);
      longestIdle.socket.destroy();
    }
    const connection: Connection = { key: keyOf(socket), socket, requests: 0 };
    open.set(connection.key, connection);
    if (limit.isSilentIdle) idle.add(connection);
    socket.once('close', () => forget(connection));
  });

  server.on('request', (request, response) => {
    const connection = open.get(keyOf(request.socket));
    if (connection === undefined) return;
    connection.requests += 1;
    idle.delete(connection);
    response.once('close', () => {
      connection.requests -= 1;
      if (connection.requests === 0 && isOpen(connection)) idle.add(connection);
    });
  });
}
