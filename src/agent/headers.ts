/** Selects the HTTP headers that the gate forwards, and adds the gate's own. A list of headers alternates names and values, like Node's `rawHeaders`. */

import type { IncomingMessage } from 'node:http';
import type { Sender } from './proxies.js';

/** They concern one connection (RFC 9110 §7.6.1), or the length of a body that is sent anew. */
const HOP_BY_HOP =
  /^(connection|keep-alive|proxy-connection|te|trailer|transfer-encoding|upgrade|content-length)$/;
/** The gate sets or answers these itself. A compressed token could not be checked. */
const OF_THE_GATE = /^(host|content-type|expect|accept-encoding)$/;
/**
 * A TSA believes these from its proxy, and may admit a client by them, but anybody can send them (RFC 7239 §8.1). CGI and its successors
 * do not tell `_` from `-`.
 */
const ABOUT_THE_CLIENT = /^(forwarded$|x[-_]forwarded[-_]|x[-_]real[-_]ip$)/;

export function headersForTsa(request: IncomingMessage, { address, protocol }: Sender): readonly string[] {
  const headers = endToEnd(
    request.rawHeaders,
    (name) => OF_THE_GATE.test(name) || ABOUT_THE_CLIENT.test(name),
  );
  // Of several Content-Type headers, the gate has checked only this one.
  headers.push('Content-Type', request.headers['content-type'] ?? '');
  headers.push('X-Forwarded-For', address, 'X-Forwarded-Proto', protocol);
  // RFC 9110 §7.6.3 demands it of a gateway.
  headers.push('Via', `${request.httpVersion} taa-agent`);
  return headers;
}

export const headersForClient = (ofTsa: readonly string[]): readonly string[] => endToEnd(ofTsa, () => false);

/** @param isDropped gets names in lower case */
function endToEnd(raw: readonly string[], isDropped: (name: string) => boolean): string[] {
  const names: string[] = [];
  // `Connection` names further headers that concern only this connection.
  let options: readonly string[] = [];
  for (let i = 0; i < raw.length; i += 2) {
    const name = (raw[i] ?? '').toLowerCase();
    names.push(name);
    if (name === 'connection') options = options.concat((raw[i + 1] ?? '').toLowerCase().split(/[ \t,]+/));
  }
  const kept: string[] = [];
  for (const [at, name] of names.entries())
    if (!HOP_BY_HOP.test(name) && !isDropped(name) && !options.includes(name))
      kept.push(raw[2 * at] ?? '', raw[2 * at + 1] ?? '');
  return kept;
}
