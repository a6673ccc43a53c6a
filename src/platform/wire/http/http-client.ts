/**
 * Makes HTTP requests: to a webhook, an OAuth token endpoint, a page that a node watches, or a folder of evidence. A request goes through the
 * proxy that the environment names, and follows no redirection. `fetch` is not used, because it takes no additional certificate authority,
 * and Node's own support of proxies knows no CIDR ranges in NO_PROXY.
 */

import {
  Agent,
  request as httpRequest,
  type ClientRequest,
  type ClientRequestArgs,
  type IncomingHttpHeaders,
  type IncomingMessage,
} from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { dial } from '../sockets/dial.js';
import {
  addressOf,
  connectToProxy,
  hostOf,
  openTunnel,
  proxyAuthorization,
  proxyFor,
  tlsForRequest,
  type EnvironmentVariables,
} from './proxy.js';
import { contextTrusting } from '../sockets/tls-client.js';
import { Turns } from './turns.js';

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
  /** As for `dial`. It does not see the address of a proxy. */
  readonly checkAddress?: (address: string) => void;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/** Rejects with a ProxyError, with a LookUpError, with the reason of the signal, or with the error of the socket. */
export async function httpExchange(url: URL, request: HttpRequest): Promise<HttpResponse> {
  return exchangeOn(await connectTo(url, request), url, request);
}

/**
 * Asks a proxy to forward a request in plain HTTP, because many proxies refuse a tunnel to port 80. The
 * request line then has the whole URL (RFC 9112 §3.2.2). Rejects as `httpExchange` does.
 */
export async function forwardedExchange(proxy: URL, url: URL, request: HttpRequest): Promise<HttpResponse> {
  const headers = { ...request.headers, ...proxyAuthorization(proxy) };
  const path = url.origin + url.pathname + url.search;
  return exchangeOn(await connectToProxy(proxy, request), url, { ...request, headers }, { path });
}

async function exchangeOn(
  socket: Socket,
  url: URL,
  request: HttpRequest,
  target: Pick<ClientRequestArgs, 'path'> = {},
): Promise<HttpResponse> {
  try {
    return await responseTo(send(url, request, { ...target, createConnection: () => socket }), request);
  } catch (error) {
    socket.destroy();
    request.signal.throwIfAborted();
    throw error;
  }
}

/** A firewall may forget an idle connection without a word, and many servers close one after 5 s. */
const MAX_IDLE_MS = 4_000;

interface AgentRequest extends ClientRequestArgs {
  readonly connect?: () => Promise<Socket>;
}

/** Makes its connections as `httpExchange` does, so the proxy and the checks of TLS are the same. */
class DiallingAgent extends Agent {
  override createConnection(
    { connect }: AgentRequest,
    done?: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    connect?.().then(
      (socket) => done?.(null, socket),
      (error: unknown) => done?.(error as Error, undefined as never),
    );
  }
}

/** Keeps the connections to one server open, for many requests that may each be repeated. */
export class KeptConnections {
  readonly #agent: Agent;
  /** A request in the agent's own queue would ignore its signal, and stay there if a connection is refused. */
  readonly #turns: Turns;

  constructor({ protocol }: URL, maxConnections: number) {
    const agent = new DiallingAgent({ keepAlive: true, timeout: MAX_IDLE_MS });
    this.#agent = Object.assign(agent, { protocol });
    this.#turns = new Turns(maxConnections);
  }

  /** Rejects as `httpExchange` does. */
  exchange(url: URL, request: HttpRequest & { readonly method: 'GET' }): Promise<HttpResponse> {
    return this.#turns.run(() => this.#exchange(url, request), request.signal);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #exchange(url: URL, request: HttpRequest): Promise<HttpResponse> {
    const sent = send(url, request, { agent: this.#agent, connect: () => connectTo(url, request) });
    let isAnswered = false as boolean;
    sent.once('response', () => (isAnswered = true));
    try {
      return await responseTo(sent, request);
    } catch (error) {
      sent.destroy();
      request.signal.throwIfAborted();
      // The server may have closed the connection just before the request.
      if (sent.reusedSocket && !isAnswered) return this.#exchange(url, request);
      throw error;
    }
  }
}

function send(url: URL, request: HttpRequest, connection: AgentRequest): ClientRequest {
  const { method, body, signal } = request;
  const headers = {
    'User-Agent': 'taad',
    Host: url.host,
    Connection: connection.agent === undefined ? 'close' : 'keep-alive',
    ...request.headers,
  };
  const begin = url.protocol === 'https:' ? httpsRequest : httpRequest;
  return begin(url, { ...connection, method, headers, signal }).end(body);
}

async function responseTo(sent: ClientRequest, request: HttpRequest): Promise<HttpResponse> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    sent
      .on('response', resolve)
      .on('error', reject)
      // After an unexpected `101 Switching Protocols`, Node closes the connection with neither a response nor an error.
      .on('close', () => reject(new Error('the connection was closed without a response')));
  });
  const { statusCode: status = 0, headers } = response;
  return { status, headers, body: await readUpTo(response, request) };
}

async function connectTo(url: URL, { ca, signal, variables, checkAddress }: HttpRequest): Promise<Socket> {
  const proxy = proxyFor(url, variables);
  const trust = { secureContext: contextTrusting(ca) };
  const socket =
    proxy === null
      ? (await dial(addressOf(url), signal, checkAddress)).socket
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
