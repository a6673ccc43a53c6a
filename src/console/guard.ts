/** Whom the console answers. Loopback is open to every user of the machine, and to every page in every browser on it. */

import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { TOKEN_HEADER } from './view/api.js';

/** On every answer. Scripts, styles and questions of the console's own origin; no frames, no forms, no text that becomes markup. */
export const securityHeaders = {
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; '),
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cache-control': 'no-store',
} as const;

/**
 * Exactly, so that no name that somebody points at loopback makes their page one of ours.
 * @param host 127.0.0.1:port
 */
export const isForUs = (headers: IncomingHttpHeaders, host: string): boolean =>
  headers.host === host && (headers.origin === undefined || headers.origin === `http://${host}`);

/** For everything but the program's own files. Browsers name the origin of every POST. */
export function isOurPage(headers: IncomingHttpHeaders, host: string, token: string): boolean {
  const digest = (text: unknown): Buffer => createHash('sha256').update(String(text)).digest();
  return headers.origin === `http://${host}` && timingSafeEqual(digest(headers[TOKEN_HEADER]), digest(token));
}
