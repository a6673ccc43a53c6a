/**
 * The common setup of all outgoing TLS connections. The server's certificate is always checked, and a refusal names the setting to correct.
 * test/medium/network/foreign-certificate.test.ts tries each kind of connection, and fails if a source file opens a kind that the test does
 * not cover.
 */

import {
  connect,
  createSecureContext,
  type ConnectionOptions,
  type SecureContext,
  type TLSSocket,
} from 'node:tls';
import { messageOf } from '#base/thrown.js';

/**
 * For the TLS options of a library. Node's default follows NODE_TLS_REJECT_UNAUTHORIZED, which people set for a whole host to get past a
 * company's proxy.
 */
export const alwaysCheckServer = { rejectUnauthorized: true } as const;

export const connectTls = (options: ConnectionOptions): TLSSocket =>
  connect({ ...options, ...alwaysCheckServer });

/** By the roots in them. A new entry needs a changed CA file. */
const contexts = new Map<string, SecureContext>();

/** Parsing the public roots holds the node's thread for a tenth of a second, which is too long to repeat for each connection. */
export function contextTrusting(roots: string[] | undefined): SecureContext | undefined {
  if (roots === undefined) return undefined;
  const key = roots.join('');
  const context = contexts.get(key) ?? createSecureContext({ ca: roots });
  contexts.set(key, context);
  return context;
}

/** Matches the message, because Nodemailer replaces the error's code. */
export const UNKNOWN_CA = /self.signed certificate|unable to (get|verify).*certificate/;

/**
 * The end of a message about a failed connection; empty unless the server's CA is unknown.
 * @param setting where the operator names the roots for this connection, such as `gate.ca`
 */
export const unknownCaRemedy = (error: unknown, setting: string): string =>
  UNKNOWN_CA.test(messageOf(error)) ? `; if you trust its CA, name that CA in ${setting}` : '';
