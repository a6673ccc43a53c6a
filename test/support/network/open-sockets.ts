/**
 * Finds the TCP sockets of this process that are still open. The far end cannot tell: a socket that has sent its FIN into a silent
 * network looks closed from there, and still holds a file descriptor.
 */

import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

interface Watched {
  readonly socket: Socket;
  /** The port of the listener. */
  port: number | undefined;
  readonly isClient: boolean;
}

const watched = new Set<Watched>();

function watch(socket: Socket, isClient: boolean): Watched {
  const entry = { socket, isClient, port: isClient ? undefined : socket.localPort };
  watched.add(entry);
  socket.once('close', () => watched.delete(entry));
  return entry;
}

subscribe('net.server.socket', (message) => void watch((message as { socket: Socket }).socket, false));
subscribe('net.client.socket', (message) => {
  const { socket } = message as { socket: Socket };
  const entry = watch(socket, true);
  socket.once('connectionAttempt', (_address, port) => (entry.port = port));
});

const open = (port: number, isClient: boolean): readonly Socket[] =>
  [...watched]
    .filter((entry) => entry.port === port && entry.isClient === isClient && !entry.socket.destroyed)
    .map(({ socket }) => socket);

/** The sockets that `net.connect` has opened towards this port, including those that still dial. */
export const socketsTo = (port: number): readonly Socket[] => open(port, true);

/** The sockets that the listener on this port has accepted. */
export const socketsAt = (port: number): readonly Socket[] => open(port, false);
