/** Authenticates the NTP requests to a time source: not at all, with a shared AES-CMAC key, or with NTS (nts/session.ts). */

import { appendMac, decodeNtp } from './core/packets/ntp-packet.js';
import type { Exchange } from './core/packet-tests.js';
import { macIsGood, makeMac, type NtpKey } from './mac.js';

/** A request as it is sent, and the check of its response. */
export interface ProtectedRequest {
  readonly packet: Uint8Array;
  readonly authenticate: (datagram: Uint8Array) => Exchange['authentication'];
}

/** Adds authentication to a 48-byte request. */
export type Protect = (request: Uint8Array) => ProtectedRequest;

export const unprotected: Protect = (request) => ({ packet: request, authenticate: () => 'none' });

/** AES-CMAC over the whole request (RFC 8573). */
export function withKey(key: NtpKey): Protect {
  return (request) => ({
    packet: appendMac(request, makeMac(key, request)),
    authenticate: (datagram) => {
      const decoded = decodeNtp(datagram);
      return decoded.ok && macIsGood(key, decoded.covered, decoded.mac) ? 'good' : 'bad';
    },
  });
}
