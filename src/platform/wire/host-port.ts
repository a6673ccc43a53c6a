/** Addresses of the form `host:port`, in configurations, orders about members and the options of the SDK. */

import { isIPv4, isIPv6 } from 'node:net';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Null if the text is malformed; `hostPortFault` says how. */
export function parseHostPort(text: string): HostPort | null {
  if (hostPortFault(text) !== null) return null;
  const colon = text.lastIndexOf(':');
  return { host: text.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(text.slice(colon + 1)) };
}

/**
 * What is wrong with a text that should be `host:port`; null if nothing is. An IPv6 address must be in brackets: without them, its end
 * could be taken for the port.
 */
export function hostPortFault(text: string): string | null {
  const [, host, digits] = /^(\[[^\]\s]*\]|[^:\s]*):(\d{1,5})$/.exec(text) ?? [];
  if (host === undefined) {
    if (isIPv6(text)) return 'is an IPv6 address without brackets and port';
    return /^[^:\s]+$/.test(text) ? 'has no port' : 'is not an address';
  }
  if (host === '') return 'has no host';
  if (Number(digits) > 65_535) return 'has a port above 65535';
  if (host.startsWith('['))
    return isIPv6(host.slice(1, -1)) && /^[0-9a-f:]+$/i.test(host.slice(1, -1))
      ? null
      : 'is not a complete IPv6 address';
  // The resolver would reinterpret it: 192.0.2 becomes 192.0.0.2, and 010.0.0.1 becomes 8.0.0.1.
  return endsInNumber(host) && !isIPv4(host) ? 'is not a complete IP address' : null;
}

/** A host that ends in a number is treated as an IP address, never as a name (WHATWG URL §3.5). */
export const endsInNumber = (host: string): boolean => /(^|\.)(\d+|0x[0-9a-f]*)\.?$/i.test(host);

/** The text that `parseHostPort` reads. */
export const addressText = ({ host, port }: HostPort): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
