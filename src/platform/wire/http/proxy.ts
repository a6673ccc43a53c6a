/**
 * Takes requests through a company's proxy. The variables HTTPS_PROXY, HTTP_PROXY and NO_PROXY say whether a
 * URL needs one. For HTTPS, a CONNECT request opens a tunnel through the proxy (RFC 9110 §9.3.6).
 */

import { request as httpRequest } from 'node:http';
import { BlockList, isIP, type Socket } from 'node:net';
import { unescape } from 'node:querystring';
import type { ConnectionOptions } from 'node:tls';
import type { HostPort } from '../host-port.js';
import { dial, withLateHandshake } from '../sockets/dial.js';
import { connectTls } from '../sockets/tls-client.js';
import { errorText, networkErrorSummary } from './network-errors.js';

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>;

/** The proxy failed, so the request never reached its server. The message never contains the proxy's password. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError';
  /** For the audit log: short, and without an address. */
  readonly reply: string;
  /** True if the failure lasts until the operator changes the variable or the proxy's rules. */
  readonly isPermanent: boolean;

  constructor(summary: string, message: string, isPermanent: boolean, options?: ErrorOptions) {
    super(message, options);
    this.reply = `proxy ${summary}`;
    this.isPermanent = isPermanent;
  }
}

/** The lower-case name takes precedence, as in curl. */
const variable = (variables: EnvironmentVariables, name: string): string =>
  [variables[name.toLowerCase()], variables[name]].map((value) => value?.trim()).find(Boolean) ?? '';

/** A URL writes an IPv6 address in brackets; sockets and certificates do not. */
export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[(.*)\]$/, '$1');

export const addressOf = (url: URL): HostPort => ({
  host: hostOf(url),
  port: Number(url.port || (url.protocol === 'https:' ? 443 : 80)),
});

/** RFC 6066 §3 allows no IP address as the server name. The certificate is checked against `host` in both cases. */
export const tlsNamesOf = (host: string): ConnectionOptions => ({
  host,
  servername: isIP(host) === 0 ? host : '',
});

/** Begins TLS on a connected socket, for an HTTP request that takes the result at once. */
export const tlsForRequest = (socket: Socket, host: string, trust: ConnectionOptions): Socket =>
  connectTls({ ...trust, ...tlsNamesOf(host), socket: withLateHandshake(socket) });

/**
 * The proxy through which to open a tunnel, or null for a direct connection. Plain HTTP never takes a tunnel.
 * @throws ProxyError if HTTPS_PROXY is not the URL of an HTTP proxy
 */
export const proxyFor = (target: URL, variables: EnvironmentVariables): URL | null =>
  target.protocol === 'https:' ? readProxy('HTTPS_PROXY', target, variables) : null;

/**
 * The proxy that forwards a request in plain HTTP, or null. Only addresses in certificates use one, because
 * CAs publish over plain HTTP. A plain address in a configuration is on the local network.
 * @throws ProxyError if HTTP_PROXY is not the URL of an HTTP proxy
 */
export const forwardingProxyFor = (target: URL, variables: EnvironmentVariables): URL | null =>
  target.protocol === 'http:' ? readProxy('HTTP_PROXY', target, variables) : null;

function readProxy(name: string, target: URL, variables: EnvironmentVariables): URL | null {
  const given = variable(variables, name);
  if (given === '') return null;
  const exceptions = variable(variables, 'NO_PROXY').toLowerCase();
  if (exceptions.split(/[\s,]+/).some((entry) => isExcepted(target, entry))) return null;
  const proxy = URL.parse(given.includes('://') ? given : `http://${given}`);
  if (proxy !== null && /^https?:$/.test(proxy.protocol) && !isCutInPassword(proxy)) return proxy;
  const remedy =
    'write it as http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, with %23, %2F and %3F for #, / and ? in the password, and start the program again';
  throw new ProxyError('misconfigured', `${name} is not the URL of an HTTP proxy; ${remedy}`, true);
}

/** In `http://me:80#x@proxy`, the host ends at the `#`, so the user name and a part of the password would be dialled and printed. */
const isCutInPassword = ({ pathname, search, hash }: URL): boolean =>
  (pathname + search + hash).includes('@');

/** An entry is `*`, a domain with its subdomains, an IP address or a CIDR range. A domain or address may name a port. */
function isExcepted(target: URL, entry: string): boolean {
  if (entry === '*') return true;
  const host = hostOf(target);
  const [, name = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (port !== undefined && Number(port) !== addressOf(target).port) return false;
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

interface ProxyConnectionOptions {
  readonly ca?: string[] | undefined;
  readonly signal: AbortSignal;
}

/** A socket to the proxy itself, for a request that takes it at once. Rejects with a ProxyError. */
export async function connectToProxy(proxy: URL, { ca, signal }: ProxyConnectionOptions): Promise<Socket> {
  const { socket } = await dial(addressOf(proxy), signal).catch((error: unknown) => {
    throw unusable(proxy, error);
  });
  return proxy.protocol === 'https:' ? tlsForRequest(socket, hostOf(proxy), { ca }) : socket;
}

/** The header that logs in at the proxy, if its URL has an account. */
export function proxyAuthorization({ username, password }: URL): Readonly<Record<string, string>> {
  if (username === '') return {};
  const account = Buffer.from(`${unescape(username)}:${unescape(password)}`).toString('base64');
  return { 'Proxy-Authorization': `Basic ${account}` };
}

/** A socket that leads to the target's host and port. TLS then runs from end to end inside it. Rejects with a ProxyError. */
export async function openTunnel(proxy: URL, target: URL, options: ProxyConnectionOptions): Promise<Socket> {
  const { signal } = options;
  const socket = await connectToProxy(proxy, options);
  const authority = `${target.hostname}:${target.port || '443'}`;
  return new Promise((resolve, reject) => {
    const request = httpRequest({
      createConnection: () => socket,
      method: 'CONNECT',
      path: authority,
      headers: { Host: authority, ...proxyAuthorization(proxy) },
      signal,
    });
    request.on('connect', ({ statusCode = 0 }, tunnel) => {
      if (statusCode >= 200 && statusCode < 300) {
        resolve(tunnel);
        return;
      }
      tunnel.destroy();
      const message = `the proxy ${proxy.host} answers HTTP ${statusCode} to CONNECT ${authority}`;
      reject(new ProxyError(String(statusCode), message, [403, 405, 407].includes(statusCode)));
    });
    request.on('error', (error) => reject(unusable(proxy, signal.aborted ? signal.reason : error)));
    request.end();
  });
}

function unusable(proxy: URL, cause: unknown): ProxyError {
  const message = `the proxy ${proxy.host} cannot be used (${errorText(cause)})`;
  return new ProxyError(networkErrorSummary(cause), message, false, { cause });
}
