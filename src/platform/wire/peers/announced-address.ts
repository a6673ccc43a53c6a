/** The addresses of a node's listeners, which it announces to its peers with each subscription. */

import { isLoopback } from '#base/loopback.js';
import { addressText, parseHostPort } from '../host-port.js';

/** Metadata with `listen.administration` of the sending node. */
export const ADMINISTRATION_KEY = 'taa-administration';
/** Metadata with `advertise.clients` of the sending node, or else its `listen.clients`. */
export const CLIENTS_KEY = 'taa-clients';

/** Metadata of a subscription's request: `advertise.peers` of the dialling node, and the address of its clock. */
export const PEERS_KEY = 'taa-peers';
export const PEER_CLOCK_KEY = 'taa-peer-clock';

/** A name of DNS has at most 253 characters; metadata can only carry ASCII. */
export const canBeAnnounced = (address: string): boolean => /^[!-~]{1,259}$/.test(address);

export const isWildcard = (host: string): boolean => /^(0\.0\.0\.0|[0:]+)$/.test(host);

/**
 * @param dialled the host at which the announcing node was reached
 * @returns null if the address is of no use on another machine
 */
export function resolveAnnouncedAddress(announced: unknown, dialled: string): string | null {
  const listener =
    typeof announced === 'string' && canBeAnnounced(announced) ? parseHostPort(announced) : null;
  if (listener === null || listener.port === 0) return null;
  if (isLoopback(listener.host) && !isLoopback(dialled)) return null;
  return addressText(isWildcard(listener.host) ? { ...listener, host: dialled } : listener);
}
