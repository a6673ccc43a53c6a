/**
 * Measures the distance to a node as the time to open a TCP connection. That costs the node almost nothing and, unlike an RPC, does not
 * take longer when many clients connect.
 */

import { connect } from 'node:net';
import { type DurNs, durNs } from '#base/time/types.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { monotonicNow } from './local-clocks.js';

/** Null if nothing accepted a connection in time. */
export function distanceTo(address: string, withinMs: number): Promise<DurNs | null> {
  const target = parseHostPort(address);
  if (target === null) return Promise.resolve(null);
  return new Promise((resolve) => {
    let sent = monotonicNow();
    const socket = connect({ host: target.host, port: target.port, noDelay: true });
    const answered = (distance: DurNs | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(distance);
    };
    const timer = setTimeout(() => answered(null), withinMs);
    // The name lookup does not count towards the round trip.
    socket.once('lookup', () => (sent = monotonicNow()));
    socket.once('connect', () => answered(durNs(monotonicNow() - sent)));
    socket.once('error', () => answered(null));
  });
}
