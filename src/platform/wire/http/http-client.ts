/**
 * Makes one HTTP request: to a webhook, an OAuth token endpoint, a page that a node watches, or a folder of evidence. The request goes through the
 * proxy that the environment names, and follows no redirection. `fetch` is not used, because it takes no additional certificate authority,
 * and Node's own support of proxies knows no CIDR ranges in NO_PROXY.
 */

import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import { dial } from '../sockets/dial.js';
import {
  addressOf,
  hostOf,
  openTunnel,
  proxyFor,
  tlsForRequest,
  type EnvironmentVariables,
} from './proxy.js';
import { contextTrusting } from '../sockets/tls-client.js';

export interface HttpRequest {
  readonly method: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  /** The rest of a longer response body is not read. */
  readonly maxResponseBytes: number;
  /** Called for each part of the response body. */
  readonly onData?: (bytes: number) => void;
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

/** Rejects with a ProxyError, with a LookUpError, with the reason of the signal, or with the error of the socket. */
export async function httpExchange(url: URL, request: HttpRequest): Promise<HttpResponse> {
  const { method, body, signal } = request;
  const headers = { 'User-Agent': 'taad', Host: url.host, Connection: 'close', ...request.headers };
  const socket = await connectTo(url, request);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const send = url.protocol === 'https:' ? httpsRequest : httpRequest;
      send(url, { createConnection: () => socket, method, headers, signal }, resolve)
        .on('error', reject)
        // After an unexpected `101 Switching Protocols`, Node closes the connection with neither a response nor an error.
        .on('close', () => reject(new Error('the connection was closed without a response')))
        .end(body);
    });
    const { statusCode: status = 0 } = response;
    return { status, headers: response.headers, body: await readUpTo(response, request) };
  } catch (error) {
    socket.destroy();
    signal.throwIfAborted();
    throw error;
  }
}

async function connectTo(url: URL, { ca, signal, variables }: HttpRequest): Promise<Socket> {
  const proxy = proxyFor(url, variables);
  const trust = { secureContext: contextTrusting(ca) };
  const socket =
    proxy === null
      ? (await dial(addressOf(url), signal)).socket
      : await openTunnel(proxy, url, { ca, signal });
  return url.protocol === 'https:' ? tlsForRequest(socket, hostOf(url), trust) : socket;
}

async function readUpTo(
  response: IncomingMessage,
  { maxResponseBytes: limit, onData }: HttpRequest,
): Promise<Buffer> {
  const parts: Buffer[] = [];
  let length = 0;
  if (limit > 0)
    for await (const part of response as AsyncIterable<Buffer>) {
      parts.push(part);
      length += part.length;
      onData?.(part.length);
      if (length >= limit) break;
    }
  response.destroy();
  return Buffer.concat(parts).subarray(0, limit);
}
