/** Opens a bound UDP socket that sends each datagram at once, so that a time stamp which is taken just before sending is accurate. */

import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { isIP } from 'node:net';
import type { HostPort } from '#platform/wire/host-port.js';
import type { OpenPort } from '#platform/wire/listen-addresses.js';

export interface DatagramPort extends OpenPort {
  /** Sends only to IP addresses. */
  readonly socket: Socket;
  /** The IP address to which the socket is bound. */
  readonly host: string;
  /** 4 or 6. */
  readonly family: number;
}

/** @param host an IP address @throws the system's error (`EADDRINUSE`, `EACCES` …) */
export async function openDatagramPort({ host, port }: HostPort): Promise<DatagramPort> {
  const family = isIP(host);
  const socket = createSocket({
    type: family === 6 ? 'udp6' : 'udp4',
    // Node's own look-up would defer each datagram, after its time stamp was taken.
    lookup: (address, _options, done) => done(null, address, isIP(address)),
  });
  const listening = once(socket, 'listening');
  socket.bind(port, host);
  await listening.catch((error: unknown) => {
    socket.close();
    throw error;
  });
  // A later error concerns one datagram, which counts as lost.
  socket.on('error', () => undefined);
  const close = (): Promise<void> => new Promise((resolve) => socket.close(resolve));
  return { socket, host, family, port: socket.address().port, close };
}
