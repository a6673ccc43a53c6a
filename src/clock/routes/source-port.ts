/**
 * Chooses the socket from which a request to a peer's clock leaves. A node that listens on its host name has a socket for each address of
 * that name, and the peer's response must find its way back. For example, Debian also resolves the host name to 127.0.1.1, and systemd to the
 * address of Docker's bridge. A request from either address would reach no other host.
 */

import { createSocket } from 'node:dgram';
import { isIP } from 'node:net';
import { isLoopback } from '#base/loopback.js';
import { MINUTE } from '#base/time/types.js';
import type { HostPort } from '#platform/wire/host-port.js';
import type { DatagramPort } from '../datagram-port.js';

/** Whether a datagram from this port can reach the IP address, if that is another host's. A socket on `::` also reaches IPv4 addresses. */
export const canSend = ({ host, family }: DatagramPort, to: string): boolean =>
  (family === isIP(to) || host === '::') && (isLoopback(to) || !isLoopback(host));

/** The choice for one peer. */
export class SourcePort {
  /** The kernel's source address towards `to`. It is asked again every minute, because routes change. */
  #route: { readonly to: string; readonly askedMono: bigint; source: string | null } | null = null;

  /**
   * The port on the address that the kernel would choose. Until the kernel has answered, or if the node does not listen there, any port
   * that can send to the peer.
   * @param to an IP address and port
   */
  choose(ports: readonly DatagramPort[], to: HostPort, mono: bigint): DatagramPort | undefined {
    const able = ports.filter((port) => canSend(port, to.host));
    if (able.length <= 1) return able[0] ?? ports.find(({ family }) => family === isIP(to.host));
    const known = this.#route?.to === to.host ? this.#route : null;
    if (known === null || mono - known.askedMono >= MINUTE) {
      const route = { to: to.host, askedMono: mono, source: known?.source ?? null };
      this.#route = route;
      void sourceAddressTowards(to).then((source) => (route.source = source));
    }
    return able.find(({ host }) => host === known?.source) ?? able[0];
  }
}

/** Connecting a UDP socket sends nothing, but makes the kernel look up the route. Null if there is none. */
function sourceAddressTowards({ host, port }: HostPort): Promise<string | null> {
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  return new Promise<string | null>((resolve) => {
    socket.on('error', () => resolve(null));
    socket.on('connect', () => resolve(socket.address().address));
    socket.connect(port, host);
  }).finally(() => socket.close());
}
