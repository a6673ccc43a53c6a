/**
 * Downloads a file from an untrusted URL, such as the URL of a CRL in a certificate. Such a URL must not make this host send requests to
 * itself or its private network (SSRF), so only public IP addresses are dialled, also after a redirection.
 * The request follows HTTP_PROXY too. A proxy looks a name up itself, and its own rules then decide.
 */

import { BlockList, isIP } from 'node:net';
import { isLoopback } from '#base/loopback.js';
import { forwardedExchange, httpExchange } from './http-client.js';
import { errorText } from './network-errors.js';
import { forwardingProxyFor, hostOf, type EnvironmentVariables } from './proxy.js';

export interface PublicFileOptions {
  readonly maxBytes: number;
  /** Also dials loopback, link-local and private addresses. */
  readonly allowsPrivate: boolean;
  /** The setting that allows them, for the message. */
  readonly privateSetting: string;
  readonly variables: EnvironmentVariables;
  readonly userAgent: string;
  /** That of a copy, for a conditional request. */
  readonly etag?: string | undefined;
  /** The copy's `Last-Modified`, for a server that gives no ETag. */
  readonly lastModified?: string | undefined;
  /** Ends the download before its own time limit does. */
  readonly signal?: AbortSignal;
}

export type PublicFile =
  /** `bytes` is null if the file is still that of the given ETag or date. */
  | { readonly bytes: Uint8Array | null; readonly etag?: string; readonly lastModified?: string }
  | { readonly failure: string; readonly isTooLarge?: true };

/** For the file at the address of a certificate's issuer. Real ones have a few kilobytes. */
export const MAX_ISSUER_FILE_BYTES = 256_000;

/** For the whole download. */
const TIMEOUT_MS = 60_000;
/** CAs move their files to content networks. */
const MAX_REDIRECTIONS = 3;

/** The blocks of IANA's special-purpose registries that are not globally reachable, multicast, and those that wrap an IPv4 address. */
const special = new BlockList();
for (const block of [
  ...['0.0.0.0/8', '10.0.0.0/8', '100.64.0.0/10', '127.0.0.0/8', '169.254.0.0/16', '172.16.0.0/12'],
  ...['192.0.0.0/24', '192.168.0.0/16', '198.18.0.0/15', '224.0.0.0/3'],
  ...['::/96', '64:ff9b:1::/48', '2001::/32', '2002::/16', 'fc00::/7', 'fe80::/9', 'ff00::/8'],
]) {
  const [network = '', prefix] = block.split('/');
  const isIpv4 = isIP(network) === 4;
  special.addSubnet(network, Number(prefix), isIpv4 ? 'ipv4' : 'ipv6');
  // A host without IPv4 reaches every IPv4 server under NAT64's prefix (RFC 6052), so only a part is refused.
  if (isIpv4) special.addSubnet(`64:ff9b::${network}`, 96 + Number(prefix), 'ipv6');
}

/** @param address an IP address. One that is IPv4-mapped, or of NAT64, counts as its IPv4 address */
export const isPublicAddress = (address: string): boolean =>
  !special.check(address, isIP(address) === 4 ? 'ipv4' : 'ipv6');

/** Null unless it is an HTTP address without an account. Certificates also name LDAP addresses. */
export function parseWebAddress(text: string, base?: URL): URL | null {
  const url = URL.parse(text, base);
  const isWeb = url !== null && ['http:', 'https:'].includes(url.protocol);
  return isWeb && url.username === '' && url.password === '' ? url : null;
}

function conditionOf({ etag, lastModified }: PublicFileOptions): Readonly<Record<string, string>> | null {
  if (etag !== undefined) return { 'If-None-Match': etag };
  return lastModified === undefined ? null : { 'If-Modified-Since': lastModified };
}

/** Never rejects. */
export async function getPublicFile(address: URL, options: PublicFileOptions): Promise<PublicFile> {
  const { maxBytes, allowsPrivate, variables, userAgent, signal } = options;
  const condition = conditionOf(options);
  const timeout = AbortSignal.timeout(TIMEOUT_MS);
  const notPublic = (host: string): Error =>
    new Error(`${host} is not a public address; if it is your own CA's, use ${options.privateSetting}`);
  const checkAddress = (ip: string): void => {
    if (!allowsPrivate && !isPublicAddress(ip)) throw notPublic(ip);
  };
  const request = {
    method: 'GET',
    headers: {
      'User-Agent': userAgent,
      'Accept-Encoding': 'identity',
      'Cache-Control': 'no-cache',
      ...condition,
    },
    maxResponseBytes: maxBytes + 1,
    signal: signal === undefined ? timeout : AbortSignal.any([signal, timeout]),
    variables,
    checkAddress,
  } as const;
  try {
    let url = address;
    for (let redirections = 0; redirections <= MAX_REDIRECTIONS; redirections++) {
      // A proxy looks a name up by itself, so what the spelling shows is refused here.
      const host = hostOf(url);
      if (isIP(host) !== 0) checkAddress(host);
      else if (!allowsPrivate && isLoopback(host)) throw notPublic(host);
      const proxy = forwardingProxyFor(url, variables);
      const { status, headers, body } =
        proxy === null ? await httpExchange(url, request) : await forwardedExchange(proxy, url, request);
      if (status === 200 && body.length > maxBytes)
        return { failure: `the file is larger than ${maxBytes} bytes`, isTooLarge: true };
      const { etag, 'last-modified': lastModified } = headers;
      if (status === 200)
        return { bytes: body, ...(etag && { etag }), ...(lastModified && { lastModified }) };
      if (status === 304 && condition !== null) return { bytes: null };
      const isRedirected = status >= 300 && status < 400 && headers.location !== undefined;
      const next = isRedirected ? parseWebAddress(headers.location ?? '', url) : null;
      const who = proxy === null ? 'the server' : `the server or the proxy ${proxy.host}`;
      if (next === null) return { failure: `${who} answers HTTP ${status}` };
      url = next;
    }
    return { failure: `the server redirects more than ${MAX_REDIRECTIONS} times` };
  } catch (error) {
    return { failure: errorText(error) };
  }
}
