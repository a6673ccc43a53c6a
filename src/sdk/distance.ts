/**
 * Measures how far a node is from the TSA, so that the SDK can prefer the nearest node. The distance is the time of TCP's handshake. A
 * handshake costs the node almost nothing and, unlike a call, does not take longer when many clients connect.
 */

import { type DurNs, durNs } from '#base/time/types.js';
import { parseHostPort } from '#platform/wire/host-port.js';
import { dial } from '#platform/wire/sockets/dial.js';

/** Null if nothing accepted a connection in time. */
export async function distanceTo(address: string, withinMs: number): Promise<DurNs | null> {
  const target = parseHostPort(address);
  if (target === null) return null;
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(), withinMs);
  try {
    const { socket, handshakeNs } = await dial(target, deadline.signal);
    socket.destroy();
    return durNs(handshakeNs);
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}
