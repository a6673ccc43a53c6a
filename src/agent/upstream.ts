/**
 * Sends the agent's requests to one HTTP server: the TSA behind the gate, or SignServer. Connections are kept alive for later requests, and
 * redirects are not followed.
 */

import { Agent, request as httpRequest, type ClientRequest, type RequestOptions } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Socket } from 'node:net';
import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import { ANSWERED_WITHOUT_TLS, isAnsweredWithoutTls } from '#platform/program/plain-http.js';
import { dial, withLateHandshake } from '#platform/wire/sockets/dial.js';
import { alwaysCheckServer, unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';
import { hostOf, portOf } from './address.js';
import { AgentError, errorText } from './log.js';
import { readBody, readCertificates } from './network.js';

export interface UpstreamOptions {
  readonly url: URL;
  /** The file with the trusted roots; null for those of Node. */
  readonly ca: string | null;
  /** The key of `ca` in the configuration, for the message about an unknown CA. */
  readonly caSetting: string;
  /** A client certificate. Each request takes the pair that is in use then, and no connection that was made with another pair. */
  readonly keyPair?: () => KeyPairOptions | null;
  /** For the whole exchange, from the connection to the last byte. */
  readonly timeoutMs: number;
  readonly maxResponseBytes: number;
}

export interface UpstreamResponse {
  readonly status: number;
  /** Names and values in turn, as received. */
  readonly headers: readonly string[];
  readonly body: Buffer;
}

export class UpstreamTimeout extends Error {
  readonly code = 'ETIMEDOUT';
}

/** Node passes the options of a request on to the agent that opens a connection for it. */
interface DiallingOptions extends RequestOptions {
  /** Called only if the request needs a new connection. */
  readonly openSocket: () => Promise<Socket>;
}

/** Makes the agent take its connections from the request's `openSocket`. An HTTPS agent adds TLS, and still resumes its sessions. */
function withOwnDial(agent: Agent): Agent {
  const addTls = agent instanceof HttpsAgent ? agent.createConnection.bind(agent) : null;
  const createConnection = (
    options: DiallingOptions,
    done: (error: unknown, socket?: unknown) => void,
  ): void => {
    const secure = (socket: Socket): unknown =>
      addTls === null ? socket : addTls({ ...options, socket: withLateHandshake(socket) } as RequestOptions);
    options
      .openSocket()
      .then(secure)
      .then((socket) => done(null, socket), done);
  };
  return Object.assign(agent, { createConnection });
}

function withRemedy(error: NodeJS.ErrnoException, caSetting: string): Error {
  if (isAnsweredWithoutTls(error)) return new AgentError('EPROTO', ANSWERED_WITHOUT_TLS, { cause: error });
  error.message += unknownCaRemedy(error, caSetting);
  return error;
}

export class Upstream {
  readonly #options: UpstreamOptions;
  readonly #pool: Agent;
  /** Makes a new connection for each request. */
  readonly #fresh: Agent;
  readonly #send: typeof httpRequest;
  readonly #host: string;
  readonly #port: number;
  /** The dials under way, which `close` ends. */
  readonly #dials = new Set<AbortController>();

  /** @throws NamedFileError, AgentError */
  constructor(options: UpstreamOptions) {
    const { url, ca } = options;
    const isTls = url.protocol === 'https:';
    const roots = ca === null ? {} : { ca: readCertificates(ca) };
    const agent = (keepAlive: boolean): Agent =>
      withOwnDial(
        isTls ? new HttpsAgent({ ...roots, ...alwaysCheckServer, keepAlive }) : new Agent({ keepAlive }),
      );
    this.#options = options;
    this.#pool = agent(true);
    this.#fresh = agent(false);
    this.#send = isTls ? httpsRequest : httpRequest;
    this.#host = hostOf(url);
    this.#port = portOf(url);
  }

  /**
   * @param headers names and values in turn, without Host and Content-Length
   * @param done called once, unless the request is cancelled
   * @returns a function that cancels the request
   */
  post(
    path: string,
    headers: readonly string[],
    body: Uint8Array,
    done: (result: UpstreamResponse | Error) => void,
  ): () => void {
    // Content-Length comes last: after it, Node throws on a Content-Disposition that is not ASCII.
    return this.#request(path, [...headers, 'Content-Length', String(body.length)], body, done);
  }

  get(path: string, done: (result: UpstreamResponse | Error) => void): () => void {
    return this.#request(path, [], null, done);
  }

  #request(
    path: string,
    headers: readonly string[],
    body: Uint8Array | null,
    done: (result: UpstreamResponse | Error) => void,
  ): () => void {
    const { url, keyPair, caSetting, timeoutMs, maxResponseBytes } = this.#options;
    let current: ClientRequest | null = null;
    let dialling: AbortController | null = null;
    const openSocket = (): Promise<Socket> => {
      dialling = new AbortController();
      return this.#dial(dialling).finally(() => (dialling = null));
    };
    const cancel = (): void => {
      clearTimeout(timer);
      dialling?.abort();
      current?.destroy();
      current = null;
    };
    const fail = (error: Error): void => {
      if (current === null) return;
      cancel();
      done(error);
    };
    const timer = setTimeout(() => {
      this.#closeIdleConnections();
      const timeout = new UpstreamTimeout(`no response within ${timeoutMs} ms`);
      // A dial that is ended fails the request by itself, and says so if the look-up of the name has taken the time.
      if (dialling === null) fail(timeout);
      else dialling.abort(timeout);
    }, timeoutMs);
    const attempt = (agent: Agent): void => {
      const options: DiallingOptions = {
        ...keyPair?.(),
        host: this.#host,
        port: this.#port,
        method: body === null ? 'GET' : 'POST',
        path,
        headers: ['Host', url.host, ...headers],
        agent,
        openSocket,
      };
      const request = this.#send(options);
      let hasResponse = false;
      current = request;
      request.on('error', (error: NodeJS.ErrnoException) => {
        if (current !== request) return;
        // A server may close an idle connection at the moment at which it is used again.
        const isClosedIdle = request.reusedSocket && ['ECONNRESET', 'EPIPE'].includes(error.code ?? '');
        if (isClosedIdle && !hasResponse) attempt(this.#fresh);
        else fail(withRemedy(error, caSetting));
      });
      request.on('response', (response) => {
        hasResponse = true;
        response.on('error', fail);
        readBody(response, maxResponseBytes, (received) => {
          if (received === null) fail(new Error(`the response has more than ${maxResponseBytes} bytes`));
          if (received === null || current === null) return;
          clearTimeout(timer);
          current = null;
          done({ status: response.statusCode ?? 0, headers: response.rawHeaders, body: received });
        });
      });
      request.end(body);
    };
    try {
      attempt(this.#pool);
    } catch (cause) {
      // A header that Node refuses to send must fail this request, and not the thread.
      clearTimeout(timer);
      const error = new Error(`the request cannot be sent: ${errorText(cause)}`, { cause });
      const soon = setImmediate(done, error);
      return () => clearImmediate(soon);
    }
    return cancel;
  }

  async #dial(dialling: AbortController): Promise<Socket> {
    this.#dials.add(dialling);
    try {
      return (await dial({ host: this.#host, port: this.#port }, dialling.signal)).socket;
    } finally {
      this.#dials.delete(dialling);
    }
  }

  /** A server that has moved, or a firewall that has forgotten its connections, sends no reset. Each idle one would cost another request. */
  #closeIdleConnections(): void {
    for (const socket of Object.values(this.#pool.freeSockets).flat()) socket?.destroy();
  }

  close(): void {
    for (const dialling of this.#dials) dialling.abort();
    this.#pool.destroy();
    this.#fresh.destroy();
  }
}
