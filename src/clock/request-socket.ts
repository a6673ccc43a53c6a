/**
 * The socket of one NTP request: connected, on an ephemeral port of its own (RFC 9109).
 *
 * The clock's error bound rests on two time stamps. m1 is taken right before `send`, which on a connected socket hands the packet to the
 * kernel before it returns; m4 is taken by the first statement of the message handler. No cryptography runs in between.
 */

import { createSocket } from 'node:dgram';
import type { Exchange } from './core/packet-tests.js';
import { readMono } from './monotonic.js';

/**
 * How long the thread busy-waits after a request. Waking a sleeping thread takes longer than the round trip to a nearby server,
 * and would be counted as delay.
 */
const BUSY_WAIT_NS = 300_000n;

export interface Destination {
  readonly address: string;
  readonly family: 4 | 6;
  readonly port: number;
}

/** Never called before the function that sends has returned, nor after `close`. */
export interface SocketEvents {
  readonly onDatagram: (datagram: Pick<Exchange, 'm1' | 'm4' | 'bytes'>) => void;
  /** The network has reported an error, such as an unreachable port or a missing route. */
  readonly onFailure: () => void;
}

export interface RequestSocket {
  /** Whether the request has left the host, as far as the kernel tells. */
  wasSent(): boolean;
  /** To be called once. */
  close(): void;
}

export type SendPacket = (to: Destination, packet: Uint8Array, events: SocketEvents) => RequestSocket;

export const sendThroughNode: SendPacket = ({ address, family, port }, packet, events) => {
  const socket = createSocket(family === 6 ? 'udp6' : 'udp4');
  let open = true;
  let wasSent = false;
  let m1 = readMono();

  const fail = (): void => {
    if (open) events.onFailure();
  };
  /** Keeps the event loop busy. Each iteration polls the socket. */
  const busyWait = (): void => {
    if (open && readMono() - m1 < BUSY_WAIT_NS) setImmediate(busyWait);
  };
  /** The kernel refuses a packet that the host's own firewall drops. */
  const onSent = (error: Error | null): void => {
    if (error === null) return;
    wasSent = false;
    fail();
  };

  socket.on('message', (bytes) => {
    const m4 = readMono();
    if (open) events.onDatagram({ m1, m4, bytes: new Uint8Array(bytes) });
  });
  socket.on('error', fail);
  socket.on('connect', () => {
    if (!open) return;
    wasSent = true;
    m1 = readMono();
    socket.send(packet, onSent);
    busyWait();
  });
  socket.bind(0, () => {
    if (open) socket.connect(port, address);
  });
  return {
    wasSent: () => wasSent,
    close(): void {
      open = false;
      socket.close();
    },
  };
};
