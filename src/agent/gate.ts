/**
 * The gate is the reverse proxy through which clients reach the TSA. It speaks RFC 3161 over HTTP (§3.4), checks each token that the TSA
 * returns, and passes the token on byte for byte, or sends a rejection in its place.
 *
 * A token is passed on only if the agent permitted issuing from before the request went to the TSA until the whole response had arrived, and
 * ./core/token-check.ts has no objection. If the TSA records its tokens, the token's hash must be on disk too.
 *
 * Each response has an outcome, which the metrics count. ./core/health.ts says which outcomes can make the host unhealthy.
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Server as HttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { hexOf } from '#base/bytes.js';
import type { KeyPairOptions } from '#platform/pki/key-pair.js';
import { limitConnections } from '#platform/wire/http/connection-limit.js';
import type { TokenRefusal } from '#sdk/core/tokens/token-log.js';
import { keepsClientPath } from './address.js';
import type { GateConfig } from './config.js';
import { failureOf, type TsaAvailability } from './core/availability.js';
import type { GateOutcome } from './core/health.js';
import type { Open } from './core/status.js';
import type { TokenCheck, Withholding } from './core/token-check.js';
import {
  NOT_RECORDED,
  REPLY_TYPE,
  SIGNER_NOT_REGISTERED,
  SYSTEM_FAILURE,
  TIME_NOT_AVAILABLE,
  answersAnotherRequest,
  formatOffset,
  readResponse,
  tokenEntryOf,
} from './core/tokens.js';
import type { Token, TsaResponse } from './core/tokens.js';
import { headersForClient, headersForTsa } from './headers.js';
import { errorText, throttled, type Log } from './log.js';
import { readBody } from './network.js';
import { TrustedProxies } from './proxies.js';
import type { SharedState } from './shared-state.js';
import type { Recorder } from './tokens/recorder.js';
import { Upstream, UpstreamTimeout, type UpstreamResponse } from './upstream.js';

/**
 * A load balancer that reuses a connection just as the gate closes it answers 502, so the balancer must close first. AWS's keeps an idle
 * connection for 60 s, and Google's for 600 s.
 */
const KEEP_ALIVE_MS = 620_000;

interface Answer {
  readonly outcome: GateOutcome;
  readonly status: number;
  /** A header's name is followed by its value, as in `['Connection', 'close']`. */
  readonly headers: readonly string[];
  readonly body: Uint8Array;
}

const rejection = (outcome: GateOutcome, body: Uint8Array): Answer => ({
  outcome,
  status: 200,
  headers: ['Content-Type', REPLY_TYPE],
  body,
});

const passed = (outcome: GateOutcome, { status, headers, body }: UpstreamResponse): Answer => ({
  outcome,
  status,
  headers: headersForClient(headers),
  body,
});

/** The connection is closed, because the rest of the request may not have been read. */
const httpError = (outcome: GateOutcome, status: number, text: string, ...headers: string[]): Answer => ({
  outcome,
  status,
  headers: ['Content-Type', 'text/plain', 'Connection', 'close', ...headers],
  body: Buffer.from(`${text}\n`),
});

/** A response of the TSA, and what its body holds. */
interface Reply extends UpstreamResponse {
  readonly content: TsaResponse;
}

const replyOf = (result: UpstreamResponse | Error): Reply | Error =>
  result instanceof Error ? result : { ...result, content: readResponse(result.body) };

type Respond = (answer: Answer) => void;

const notRecorded = (refusal: TokenRefusal): Answer =>
  rejection(refusal === 'TOKEN_QUOTA_EXCEEDED' ? 'overQuota' : 'notRecorded', NOT_RECORDED);

export interface GateParts {
  readonly shared: Pick<SharedState, 'observe' | 'count'>;
  readonly check: TokenCheck;
  readonly availability: TsaAvailability;
  readonly recorder: Recorder;
  /** The HTTPS certificate; null for plain HTTP. */
  readonly keyPair: KeyPairOptions | null;
  readonly log: Log;
}

export class Gate {
  readonly server: Server;
  readonly #config: GateConfig;
  readonly #shared: GateParts['shared'];
  readonly #recorder: Recorder;
  readonly #check: TokenCheck;
  readonly #availability: TsaAvailability;
  readonly #log: Log;
  readonly #logAlways: Log;
  readonly #tsa: Upstream;
  readonly #proxies: TrustedProxies;
  /** Null if the TSA gets the path that the client asked for. */
  readonly #path: string | null;
  #inFlight = 0;
  /** The connections that have sent a request. */
  readonly #clients = new Set<Socket>();

  /** @throws NamedFileError, AgentError */
  constructor(config: GateConfig, { shared, check, availability, recorder, keyPair, log }: GateParts) {
    const { timeoutMs } = config;
    const url = new URL(config.tsa);
    this.#config = config;
    this.#shared = shared;
    this.#check = check;
    this.#availability = availability;
    this.#recorder = recorder;
    this.#log = throttled(log);
    this.#logAlways = log;
    this.#tsa = new Upstream({ ...config, url, caSetting: 'gate.ca' });
    this.#proxies = new TrustedProxies(config.trustedProxies);
    this.#path = keepsClientPath(url) ? null : url.pathname + url.search;
    const limits = {
      requestTimeout: timeoutMs,
      headersTimeout: timeoutMs,
      keepAliveTimeout: KEEP_ALIVE_MS,
      connectionsCheckingInterval: timeoutMs / 2,
    };
    this.server =
      keyPair === null
        ? createServer(limits)
        : new HttpsServer({
            ...limits,
            ...keyPair,
            handshakeTimeout: timeoutMs,
            allowHalfOpen: true,
          });
    // Some clients close their side right after the request. By default, Node then drops the response.
    Object.assign(this.server, { httpAllowHalfOpen: true });
    limitConnections(this.server, {
      maxConnections: config.maxConnections,
      isSilentIdle: false,
      onRefused: () => this.#logFull(),
    });
    // Ends a connection whose client never sends anything, or never reads the response.
    this.server.timeout = 2 * timeoutMs;
    this.server.on('request', (request, response) => this.#receive(request, response));
  }

  /** Uses a renewed certificate for new connections. */
  useKeyPair(keyPair: KeyPairOptions): void {
    if (this.server instanceof HttpsServer) this.server.setSecureContext(keyPair);
  }

  /** Takes no more connections, and resolves when the requests under way have their responses, or their time is up. */
  async drain(): Promise<void> {
    const endMs = performance.now() + this.#config.timeoutMs + 1_000;
    this.server.close();
    while (this.#clients.size + this.#inFlight > 0 && performance.now() < endMs) {
      this.server.closeIdleConnections();
      await sleep(10);
    }
    // The server's own event `close` would come too early, because it waits only for the connections at the first address.
    this.#tsa.close();
  }

  #logFull(): void {
    const message = `a client was turned away, because all ${this.#config.maxConnections} connections of the gate are in use. Check whether the TSA is slow, or raise gate.maxConnections`;
    this.#log({ severity: 'warning', code: 'GATE_FULL', message });
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    const { socket, method, url = '' } = request;
    if (!this.#clients.has(socket))
      this.#clients.add(socket.once('close', () => this.#clients.delete(socket)));
    const answer = ({ outcome, status, headers, body }: Answer): void => {
      this.#shared.count(outcome);
      if (!this.server.listening) response.shouldKeepAlive = false;
      response.writeHead(status, [...headers, 'Content-Length', String(body.length)]).end(body);
    };
    if ((method === 'GET' || method === 'HEAD') && this.#config.publicPaths.includes(url)) {
      this.#fetchPublic(url, answer);
      return;
    }
    const refusal = refusalOf(request);
    if (refusal !== null) {
      answer(refusal);
      return;
    }
    const { maxRequestBytes } = this.#config;
    readBody(request, maxRequestBytes, (body) => {
      if (body === null) answer(httpError('refused', 413, `A request may have ${maxRequestBytes} bytes.`));
      else this.#forward(request, body, answer);
    });
  }

  #forward(request: IncomingMessage, body: Uint8Array, answer: Respond): void {
    const { status: before, snapshot } = this.#shared.observe();
    if (!before.open || this.#check.probing.isClosed) {
      answer(rejection('closed', TIME_NOT_AVAILABLE));
      return;
    }
    // A token that cannot be recorded would be withheld, so the TSA is not asked to sign it.
    const refusal = this.#recorder.isStalled ? 'TOKEN_NOT_STORED' : snapshot.tokens?.recording?.refusal;
    if (refusal) {
      answer(notRecorded(refusal));
      return;
    }
    const sender = this.#proxies.senderOf(request, this.#config.tls === null ? 'http' : 'https');
    const headers = headersForTsa(request, sender);
    this.#askTsa(
      (done) => this.#post(this.#path ?? request.url ?? '/', headers, body, done),
      (response, respond) => this.#judge(body, response, before, snapshot.closings, respond),
      answer,
    );
  }

  #post(
    path: string,
    headers: readonly string[],
    body: Uint8Array,
    done: (result: Reply | Error) => void,
  ): void {
    this.#availability.clientAsked();
    this.#tsa.post(path, headers, body, (result) => {
      const reply = replyOf(result);
      const hasToken = !(reply instanceof Error) && reply.content.kind === 'token';
      this.#availability.clientAnswered(hasToken ? 'token' : failureOf(result));
      done(reply);
    });
  }

  #askTsa(
    send: (done: (result: Reply | Error) => void) => void,
    judge: (response: Reply, respond: Respond) => void,
    answer: Respond,
  ): void {
    // With pipelining, one connection can have many requests.
    if (this.#inFlight >= this.#config.maxConnections) {
      answer(httpError('refused', 503, 'The TSA has too many requests.', 'Retry-After', '1'));
      return;
    }
    this.#inFlight += 1;
    const respond: Respond = (given) => {
      this.#inFlight -= 1;
      answer(given);
    };
    send((result) => {
      if (result instanceof Error) respond(this.#failed(result));
      else if (result.status < 200 || (result.status >= 300 && result.status < 400)) {
        const problem = `it answered with HTTP status ${result.status}, which could redirect clients past the gate`;
        respond(this.#failed(new Error(problem)));
      } else judge(result, respond);
    });
  }

  /** The TSA gets nothing of the client's request but the path. It is asked also while the agent is closed, so no token may come back. */
  #fetchPublic(path: string, answer: Respond): void {
    this.#askTsa(
      (done) => this.#tsa.get(path, (result) => done(replyOf(result))),
      (response, respond) =>
        respond(
          response.content.kind === 'token'
            ? this.#failed(
                new Error(`it answered GET ${path} with a token; remove that from gate.publicPaths`),
              )
            : passed('publicPath', response),
        ),
      answer,
    );
  }

  #failed(error: Error): Answer {
    const message = `the TSA at ${this.#config.tsa} failed: ${errorText(error)}`;
    this.#log({ severity: 'alarm', code: 'TSA_FAILED', message });
    return httpError('tsaFailed', error instanceof UpstreamTimeout ? 504 : 502, 'The TSA gave no response.');
  }

  /** @param closings the count of the snapshot that `before` is from */
  #judge(request: Uint8Array, response: Reply, before: Open, closings: number, respond: Respond): void {
    const token = response.content;
    if (token.kind !== 'token') {
      respond(this.#withoutToken(token, response));
      return;
    }
    const { status: after, snapshot } = this.#shared.observe();
    const withholding: Withholding | null =
      after.open && snapshot.closings === closings
        ? this.#check.judge(token, response.body, before, after)
        : { outcome: 'closedMeanwhile' };
    if (withholding !== null) {
      const { outcome } = withholding;
      const answer = rejection(
        outcome,
        outcome === 'wrongSigner' ? SIGNER_NOT_REGISTERED : TIME_NOT_AVAILABLE,
      );
      respond(this.#withhold(token, reasonFor(withholding), answer));
    } else if (answersAnotherRequest(token, request)) {
      const reason =
        'it is for another hash or nonce than the request. Check the TSA, and any cache or proxy before it';
      respond(this.#withhold(token, reason, rejection('unreadable', SYSTEM_FAILURE)));
    } else if (snapshot.tokens?.recording)
      this.#recorder.record(tokenEntryOf(token, before), (refusal) =>
        respond(
          refusal === null
            ? passed('granted', response)
            : this.#withhold(token, `it cannot be recorded (${refusal})`, notRecorded(refusal)),
        ),
      );
    else respond(passed('granted', response));
  }

  #withoutToken(found: Exclude<TsaResponse, Token>, response: UpstreamResponse): Answer {
    if (response.status >= 500) return passed('tsaFailed', response);
    // An HTTP error may ask for a password, and no client takes a token from it.
    if (found.kind === 'rejection' || response.status >= 400) return passed('rejectedByTsa', response);
    const message = `a response of the TSA was withheld, because it cannot be checked: ${found.why}`;
    this.#log({ severity: 'alarm', code: 'RESPONSE_UNREADABLE', message });
    return rejection('unreadable', SYSTEM_FAILURE);
  }

  /** @param answer what the client gets instead */
  #withhold({ serial, genTime }: Token, reason: string, answer: Answer): Answer {
    const message = `the token with serial number 0x${hexOf(serial)} and genTime ${genTime} was withheld: ${reason}`;
    // This log line is never throttled, because the TSA has signed each of these tokens, and must be able to account for it.
    this.#logAlways(
      answer.outcome === 'wrongTime'
        ? { severity: 'alarm', code: 'TOKEN_TIME_WRONG', message }
        : { severity: 'warning', code: 'TOKEN_WITHHELD', message },
    );
    return answer;
  }
}

function reasonFor(withholding: Withholding): string {
  switch (withholding.outcome) {
    case 'closedMeanwhile':
      return 'the agent closed while the TSA made it';
    case 'wrongTime':
      return `it is ${formatOffset(withholding.offset)}. Check that the TSA reads the clock that the agent has audited`;
    case 'cached':
      return 'it is an old copy of an earlier token. Switch off the cache between the gate and the TSA';
    case 'wrongSigner':
      return `its signer is ${withholding.verdict}, so it would get no Yes. See taa-agent check`;
  }
}

/** Only time-stamp requests pass: the TSA's server may also have pages for its administrators, which trust loopback. */
function refusalOf({ method, url = '', headers }: IncomingMessage): Answer | null {
  if (method !== 'POST')
    return httpError('refused', 405, 'Send an RFC 3161 request by POST.', 'Allow', 'POST');
  if (!/^\/[!-~]*$/.test(url)) return httpError('refused', 400, 'The target of a request must be a path.');
  if (!/^application\/timestamp-(query|request)\s*(;|$)/i.test(headers['content-type'] ?? ''))
    return httpError('refused', 415, 'Send the header Content-Type: application/timestamp-query.');
  // These authenticate a connection, and the gate uses each of its connections to the TSA for many clients.
  if (/^(NTLM|Negotiate)\b/i.test(headers.authorization ?? ''))
    return httpError('refused', 501, 'NTLM and Negotiate cannot pass this proxy.');
  return null;
}
