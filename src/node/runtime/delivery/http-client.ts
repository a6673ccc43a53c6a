/**
 * One HTTP request, through the proxy that the environment names. Redirections are not followed. `fetch` is not used because it ignores
 * HTTPS_PROXY on Node 20, and takes no additional certificate authority on any version.
 */

import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { hostOf, openTunnel, proxyFor, type EnvironmentVariables } from './proxy.js';
import { contextTrusting } from './secrets.js';

export interface HttpRequest {
  readonly method: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The rest of a longer response body is not read. */
  readonly maxResponseBytes: number;
  /** Aborts the whole exchange, from the connection to the last byte. */
  readonly signal: AbortSignal;
  /** Trusted roots in PEM; undefined for those of Node. */
  readonly ca?: string[] | undefined;
  /** The environment that may name a proxy. */
  readonly variables: EnvironmentVariables;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Rejects with a ProxyError, with the reason of the signal, or with the error of the socket. */
export async function httpExchange(url: URL, request: HttpRequest): Promise<HttpResponse> {
  const { method, body, signal, maxResponseBytes } = request;
  const headers = { 'User-Agent': 'taad', Host: url.host, Connection: 'close', ...request.headers };
  const route = await routeTo(url, request);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
      send(url, { ...route, method, headers, signal }, resolve)
        .on('error', reject)
        // After an unexpected `101 Switching Protocols`, Node closes the connection with neither a response nor an error.
        .on('close', () => reject(new Error('the connection was closed without a response')))
        .end(body);
    });
    const { statusCode: status = 0 } = response;
    return { status, headers: response.headers, body: await readUpTo(response, maxResponseBytes) };
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  }
}

async function routeTo(url: URL, { ca, signal, variables }: HttpRequest): Promise<RequestOptions> {
  const proxy = proxyFor(url, variables);
  const trust = { secureContext: contextTrusting(ca) };
  if (proxy === null) return { agent: false, ...trust };
  const tunnel = await openTunnel(proxy, url, { ca, signal });
  // Node 24 and 26 hang up on a connected socket with unread bytes, which a fast server's TLS handshake can leave before the request takes
  // the socket. Wrapping the tunnel in a plain stream avoids that check.
  const socket = Duplex.from({ readable: tunnel, writable: tunnel });
  const host = hostOf(url);
  // RFC 6066 §3 allows no IP address as the server name. The certificate is checked against `host` in both cases.
  return {
    createConnection: () => connect({ socket, host, ...trust, servername: isIP(host) === 0 ? host : '' }),
  };
}

async function readUpTo(response: IncomingMessage, limit: number): Promise<Buffer> {
  const parts: Buffer[] = [];
  let length = 0;
  if (limit > 0)
    for await (const part of response as AsyncIterable<Buffer>) {
      parts.push(part);
      length += part.length;
      if (length >= limit) break;
    }
  response.destroy();
  return Buffer.concat(parts).subarray(0, limit);
}
