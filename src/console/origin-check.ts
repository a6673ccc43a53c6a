/** Checks the origin and access token of each request to the console's server, because any local user or local web page can reach loopback. */

import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { TOKEN_HEADER } from './view/api.js';

/** Sent with every response. Allows only same-origin scripts, styles and requests; no frames, forms or HTML built from text. */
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
 * Requires an exact match, which defeats DNS rebinding.
 * @param host 127.0.0.1:port
 */
export const isOwnOrigin = (headers: IncomingHttpHeaders, host: string): boolean =>
  headers.host === host && (headers.origin === undefined || headers.origin === `http://${host}`);

/** Checks origin and token, for every request except static assets. Browsers send an Origin header with every POST. */
export function isAuthorisedRequest(headers: IncomingHttpHeaders, host: string, token: string): boolean {
  const digest = (text: unknown): Buffer => createHash('sha256').update(String(text)).digest();
  return headers.origin === `http://${host}` && timingSafeEqual(digest(headers[TOKEN_HEADER]), digest(token));
}
