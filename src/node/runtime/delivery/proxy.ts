/** Chooses the proxy for an https URL from the variables HTTPS_PROXY and NO_PROXY, and opens a tunnel through it (RFC 9110 §9.3.6). */

import { request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { BlockList, isIP, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { errorText, networkErrorSummary } from './network-errors.js';
import type { DeliveryFailure } from './transport.js';

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** The proxy failed, so the request never reached its server. The message never contains the proxy's password. */
export class ProxyError extends Error implements Pick<DeliveryFailure, 'reply'> {
  override readonly name = 'ProxyError';
  readonly reply: string;
  /** True if the failure lasts until the operator changes the variable or the proxy's rules. */
  readonly isPermanent: boolean;

  constructor(summary: string, message: string, isPermanent: boolean) {
    super(message);
    this.reply = `proxy ${summary}`;
    this.isPermanent = isPermanent;
  }
}

/** The lower-case name takes precedence, as in curl. */
const variable = (variables: EnvironmentVariables, name: string): string =>
  [variables[name.toLowerCase()], variables[name]].map((value) => value?.trim()).find(Boolean) ?? '';

/** A URL writes an IPv6 address in brackets; sockets and certificates do not. */
export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[(.*)\]$/, '$1');

/**
 * The proxy to use, or null for a direct connection. Plain http is for laboratories and loopback only, and never uses a proxy.
 * @throws ProxyError if HTTPS_PROXY is not the URL of an HTTP proxy
 */
export function proxyFor(target: URL, variables: EnvironmentVariables): URL | null {
  const given = variable(variables, 'HTTPS_PROXY');
  if (given === '' || target.protocol !== 'https:') return null;
  const exceptions = variable(variables, 'NO_PROXY').toLowerCase();
  if (exceptions.split(/[\s,]+/).some((entry) => isExcepted(target, entry))) return null;
  const text = given.includes('://') ? given : `http://${given}`;
  if (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)) return new URL(text);
  const remedy = 'write it as http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, and restart the node';
  throw new ProxyError('misconfigured', `HTTPS_PROXY is not the URL of an HTTP proxy; ${remedy}`, true);
}

/** An entry is `*`, a domain with its subdomains, an IP address or a CIDR range. A domain or address may name a port. */
function isExcepted(target: URL, entry: string): boolean {
  if (entry === '*') return true;
  const host = hostOf(target);
  const [, name = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && port !== (target.port || '443')) return false;
  if (isIP(host) !== 0) return isInRange(host, name.replace(/[[\]]/g, ''));
  const domain = name.replace(/^\*?\./, '');
  return domain !== '' && (host === domain || host.endsWith(`.${domain}`));
}

function isInRange(address: string, range: string): boolean {
  const [family, bits] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const);
  const [, network = '', prefix = bits] = /^([^/]+)(?:\/(\d+))?$/.exec(range) ?? [];
  if (isIP(network) !== isIP(address) || Number(prefix) > bits) return false;
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family);
  return list.check(address, family);
}

/** A socket that leads to the target's host and port. TLS then runs from end to end inside it. Rejects with a ProxyError. */
export function openTunnel(
  proxy: URL,
  target: URL,
  options: { readonly ca: string[] | undefined; readonly signal: AbortSignal },
): Promise<Socket> {
  const authority = `${target.hostname}:${target.port || '443'}`;
  const account = Buffer.from(`${unescape(proxy.username)}:${unescape(proxy.password)}`).toString('base64');
  const host = hostOf(proxy);
  return new Promise((resolve, reject) => {
    const request = (proxy.protocol === 'https:' ? httpsRequest : httpRequest)({
      ...options,
      host,
      port: proxy.port,
      // Otherwise Node would check the proxy's certificate against the Host header.
      servername: isIP(host) === 0 ? host : '',
      method: 'CONNECT',
      path: authority,
      headers: { Host: authority, ...(proxy.username && { 'Proxy-Authorization': `Basic ${account}` }) },
      agent: false,
    });
    request.on('connect', ({ statusCode = 0 }, socket) => {
      if (statusCode >= 200 && statusCode < 300) {
        resolve(socket);
        return;
      }
      socket.destroy();
      const message = `the proxy ${proxy.host} answers HTTP ${statusCode} to CONNECT ${authority}`;
      reject(new ProxyError(String(statusCode), message, [403, 405, 407].includes(statusCode)));
    });
    request.on('error', (aborted) => {
      const error: unknown = options.signal.aborted ? options.signal.reason : aborted;
      const message = `the proxy ${proxy.host} cannot be used (${errorText(error)})`;
      reject(new ProxyError(networkErrorSummary(error), message, false));
    });
    request.end();
  });
}
