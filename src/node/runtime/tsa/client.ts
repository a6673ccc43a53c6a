/**
 * Sends a node's time-stamp requests to a TSA over HTTP or HTTPS (RFC 3161 §3.4), for audits by token and for anchors. The client
 * follows no redirect, limits size and time, and uses the credentials that are configured for exactly the requested URL.
 *
 * Connecting is a step of its own, unlike in src/platform/wire/http/http-client.ts, because an audit must send its request at a chosen instant.
 */

import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import type { ReadableWritablePair } from 'node:stream/web';
import { httpDetail } from '../../core/token-audits/back-off.js';
import type {
  RequestProfile,
  TsaConnection,
  TsaProblem,
  TsaTransport,
} from '../../core/token-audits/transport.js';
import { NS_PER_MS, type DurNs } from '#base/time/types.js';
import type { TsaFailure } from '#evidence/token/audit.js';
import { ANSWERED_WITHOUT_TLS, isAnsweredWithoutTls } from '#platform/program/plain-http.js';
import { dial, LookUpError } from '#platform/wire/sockets/dial.js';
import { connectTls, unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';
import { errorText, networkErrorSummary } from '#platform/wire/http/network-errors.js';
import {
  addressOf,
  hostOf,
  openTunnel,
  ProxyError,
  proxyFor,
  tlsNamesOf,
  type EnvironmentVariables,
} from '#platform/wire/http/proxy.js';
import type { CredentialSource, TsaCredentials } from './credentials.js';

/** A response with a whole certificate chain has about 10 kB. */
export const MAX_RESPONSE_BYTES = 256 * 1024;

export class TsaError extends Error {
  override readonly name = 'TsaError';
  readonly code: TsaFailure;
  /** A few words without host names. */
  readonly detail: string;

  constructor(code: TsaFailure, detail: string, message = detail) {
    super(message);
    this.code = code;
    this.detail = detail;
  }
}

/** A connection for one request. Aborting its controller closes it. */
interface Link {
  readonly url: URL;
  readonly socket: Socket;
  readonly headers: TsaCredentials['headers'];
}

export class TsaClient implements TsaTransport {
  readonly #sources: readonly CredentialSource[];
  readonly #variables: EnvironmentVariables;
  readonly #open = new Set<AbortController>();

  /** @param variables the environment, which may name a proxy for https */
  constructor(sources: readonly CredentialSource[], variables: EnvironmentVariables) {
    this.#sources = sources;
    this.#variables = variables;
  }

  /** One whole exchange. @param request DER TimeStampReq @returns the body of the response; rejects with a TsaError */
  async request(url: string, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const controller = this.#newController();
    try {
      const credentials = await this.#credentialsFor(url, controller);
      return await this.#limited(controller, timeoutMs, async () =>
        post(await this.#connect(url, credentials, controller.signal), request),
      );
    } finally {
      controller.abort();
    }
  }

  profileFor(url: string): RequestProfile | undefined {
    return this.#sourceOf(url)?.access.profile;
  }

  connect(url: string, timeout: DurNs, done: (result: TsaConnection | TsaProblem) => void): void {
    const controller = this.#newController();
    const step = <T>(work: () => Promise<T>): Promise<T> =>
      this.#limited(controller, Number(timeout / NS_PER_MS), work);
    const connection = (link: Link): TsaConnection => ({
      exchange: (request, answered) =>
        void step(() => post(link, request)).then(answered, (error: unknown) => answered(problemOf(error))),
      close: () => controller.abort(),
    });
    void this.#credentialsFor(url, controller)
      .then((credentials) => step(() => this.#connect(url, credentials, controller.signal)))
      .then(
        (link) => done(connection(link)),
        (error: unknown) => done(problemOf(error)),
      );
  }

  /** Ends every exchange that is under way. */
  close(): void {
    for (const controller of this.#open) controller.abort();
  }

  #newController(): AbortController {
    const controller = new AbortController();
    this.#open.add(controller);
    controller.signal.addEventListener('abort', () => this.#open.delete(controller));
    return controller;
  }

  /** Runs `work` under a timeout. Any failure closes the connection and becomes a TsaError. */
  async #limited<T>(controller: AbortController, ms: number, work: () => Promise<T>): Promise<T> {
    const { signal } = controller;
    const timer = setTimeout(
      () => controller.abort(new TsaError('TSA_TIMEOUT', `no answer within ${ms} ms`)),
      ms,
    );
    try {
      return await work();
    } catch (error) {
      // If the time has run out in the look-up of the name, the TSA was never asked.
      const isTimeout = signal.reason instanceof TsaError && !isOfLookUp(error);
      const failure = tsaErrorOf(isTimeout ? signal.reason : error);
      controller.abort();
      throw failure;
    } finally {
      clearTimeout(timer);
    }
  }

  async #connect(href: string, credentials: TsaCredentials, signal: AbortSignal): Promise<Link> {
    signal.throwIfAborted();
    const url = new URL(href);
    const { headers, ca, secureContext } = credentials;
    const proxy = proxyFor(url, this.#variables);
    const route = closedBy(
      signal,
      proxy === null
        ? (await dial(addressOf(url), signal)).socket
        : await openTunnel(proxy, url, { ca, signal }),
    );
    if (url.protocol !== 'https:') return { url, socket: route, headers };
    const stream = proxy === null ? route : asPlainStream(route);
    const socket = connectTls({ ...tlsNamesOf(hostOf(url)), socket: stream, secureContext });
    await once(closedBy(signal, socket), 'secureConnect', { signal });
    return { url, socket, headers };
  }

  #sourceOf(url: string): CredentialSource | undefined {
    return this.#sources.find(({ access }) => access.url === url);
  }

  /** Comes before any timeout begins, because the TSA is not to blame for a file that is slow. A failure aborts the controller. */
  async #credentialsFor(url: string, controller: AbortController): Promise<TsaCredentials> {
    try {
      return (await this.#sourceOf(new URL(url).href)?.credentials()) ?? {};
    } catch (error) {
      controller.abort();
      throw new TsaError('TSA_ACCESS_DENIED', 'a file of tsaAccess cannot be used', errorText(error));
    }
  }
}

function closedBy(signal: AbortSignal, socket: Socket): Socket {
  signal.addEventListener('abort', () => socket.destroy());
  // An error while the connection waits for its request is found in `socket.errored`.
  return socket.on('error', () => undefined);
}

async function post({ url, socket, headers: credentials }: Link, body: Uint8Array): Promise<Uint8Array> {
  if (!socket.writable) throw socket.errored ?? new Error('the connection was closed before the request');
  const headers = {
    Host: url.host,
    'User-Agent': 'taad',
    Connection: 'close',
    'Content-Type': 'application/timestamp-query',
    'Content-Length': body.length,
    ...credentials,
  };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const path = url.pathname + url.search;
    httpRequest({ createConnection: () => socket, method: 'POST', path, headers }, resolve)
      .on('error', reject)
      .on('close', () => reject(new Error('the connection was closed without a response')))
      .end(body);
  });
  const { statusCode: status = 0 } = response;
  const detail = httpDetail(status, retryAfterSeconds(response));
  if (status === 401 || status === 403) throw new TsaError('TSA_ACCESS_DENIED', detail);
  if (status >= 300 && status < 400) throw new TsaError('TSA_HTTP_ERROR', `HTTP ${status}, a redirect`);
  if (status < 200 || status >= 300) throw new TsaError('TSA_HTTP_ERROR', detail);
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    parts.push(part);
    length += part.length;
    if (length > MAX_RESPONSE_BYTES) throw new TsaError('TSA_BAD_RESPONSE', 'the response exceeds 256 KiB');
  }
  return new Uint8Array(Buffer.concat(parts));
}

/** `Retry-After` holds seconds or a date (RFC 9110 §10.2.3). A date is compared with the server's own, since its clock may be wrong. */
function retryAfterSeconds({
  headers: { 'retry-after': value = '', date = '' },
}: IncomingMessage): number | null {
  const untilDate = value.endsWith(' GMT')
    ? (Date.parse(value) - (Date.parse(date) || Date.now())) / 1_000
    : 0;
  const seconds = /^\d+(\.\d+)?$/.test(value) ? Number(value) : untilDate;
  return seconds > 0 ? Math.ceil(seconds) : null;
}

const isOfLookUp = (error: unknown): boolean =>
  (error instanceof ProxyError ? error.cause : error) instanceof LookUpError;

function tsaErrorOf(error: unknown): TsaError {
  if (error instanceof TsaError) return error;
  const message = errorText(error) + unknownCaRemedy(error, 'tsaAccess, as "ca"');
  if (error instanceof ProxyError) return new TsaError('TSA_UNREACHABLE', error.reply, message);
  if (/alert (certificate|bad certificate|unknown ca|access denied)/.test(message))
    return new TsaError('TSA_ACCESS_DENIED', 'the TLS client certificate is missing or refused', message);
  if (isAnsweredWithoutTls(error))
    return new TsaError('TSA_UNREACHABLE', 'no TLS at https URL', ANSWERED_WITHOUT_TLS);
  if (message.startsWith('Parse Error'))
    return new TsaError('TSA_BAD_RESPONSE', 'the response is not HTTP', message);
  return new TsaError('TSA_UNREACHABLE', networkErrorSummary(error), message);
}

function problemOf(error: unknown): TsaProblem {
  const { code, detail, message } = tsaErrorOf(error);
  return { failure: code, detail, cause: message };
}

/** Node hangs up on a socket with unread bytes, but does not look inside a plain stream. */
function asPlainStream(socket: Duplex): Duplex {
  // Node documents a pair of its own streams, but its types know only a pair of web streams.
  return Duplex.from({ readable: socket, writable: socket } as unknown as ReadableWritablePair);
}
