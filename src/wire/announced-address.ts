/** The addresses of a node's listeners for people and for TSAs, which it announces to a peer when it accepts a subscription. */

import { addressText, parseHostPort } from './host-port.js';

/** Metadata with `listen.administration` of the sending node. Older programs send none. */
export const ADMINISTRATION_KEY = 'taa-administration';
/** Metadata with `advertise.clients` of the sending node, or else its `listen.clients`. Older programs send none. */
export const CLIENTS_KEY = 'taa-clients';

/** A name of DNS has at most 253 characters; metadata can only carry ASCII. */
export const canBeAnnounced = (address: string): boolean => /^[!-~]{1,259}$/.test(address);

const isWildcard = (host: string): boolean => /^(0\.0\.0\.0|[0:]+)$/.test(host);
const isLoopback = (host: string): boolean => /^(127\.[\d.]+|[0:]+:1|localhost)$/i.test(host);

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
