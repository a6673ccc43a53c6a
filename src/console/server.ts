/**
 * The HTTP server of the web console, which `taactl console` and the laboratory start on the user's own
 * machine. The server listens on loopback, serves the pages' files, and answers the pages' requests through
 * that user's connection to the cluster.
 *
 * Other users of the machine can reach loopback too. Each request to the API must therefore carry a random
 * access token, which only the console's address contains (./origin-check.ts). An order is signed only after
 * the user has confirmed it in the terminal (./signing.ts).
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mayOrder, orderNames } from '#state-machine/orders/index.js';
import { readAssets, type Asset } from './assets.js';
import { isOwnOrigin, isAuthorisedRequest, securityHeaders } from './origin-check.js';
import { jsonHandler, Refusal, type ConsolePage, type Handler } from './route.js';
import { outageHandler } from './routes/outage.js';
import { OrderTracker } from './order-tracker.js';
import { signIfConfirmed, type Terminal } from './signing.js';
import { followOrder, session, SIGNED_HEADER, type Failure, type FailureKind } from './view/api.js';
import { statusCodes } from '#platform/wire/reasons.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';

const unreachable = ['UNREACHABLE', 'DEADLINE_EXCEEDED', 'NOT_LEADER', 'NO_QUORUM', 'SHUTTING_DOWN'];
const denials: readonly number[] = [statusCodes.PERMISSION_DENIED, statusCodes.UNAUTHENTICATED];

/** Converts an error into the Failure that is sent to the browser. */
function failureOf(error: unknown): Failure {
  if (!(error instanceof Error)) return { kind: 'failed', code: 'INTERNAL', message: String(error) };
  const code = 'code' in error && typeof error.code === 'string' ? error.code : 'INTERNAL';
  return { kind: kindOf(error, code), code, message: error.message.split('\n')[0] ?? '' };
}

function kindOf(error: Error, code: string): FailureKind {
  if (unreachable.includes(code)) return 'unreachable';
  if (code === 'NOT_PUBLISHED') return 'unpublished';
  const isDenied =
    code === 'ROLE_NOT_ALLOWED' || (error instanceof RpcError && denials.includes(error.status));
  return isDenied ? 'denied' : 'failed';
}

const MAX_REQUEST_BYTES = 64 * 1024;
const JSON_TYPE = 'application/json';

export interface ConsoleOptions {
  /** The user's own connection and credentials, which are the console's only access to the cluster. */
  readonly connected: ClusterAccess;
  /** Where the user confirms an order before it is signed. */
  readonly terminal: Terminal;
  /** The pages, in the order in which the navigation shows them. */
  readonly pages: readonly ConsolePage[];
  /** 0 chooses any free port. */
  readonly port: number;
}

export interface RunningConsole {
  /**
   * The URL to open. Its fragment, which browsers do not transmit, holds the access token. Whoever has this
   * URL can read everything that the user may read.
   */
  readonly address: string;
  /** Resolves when a page first presents the access token. */
  readonly visited: Promise<void>;
  /** Closes all browser connections and withdraws any terminal prompt. The caller closes the cluster connection. */
  close(): Promise<void>;
}

/** @throws Refusal if the port cannot be bound */
export async function startConsole(options: ConsoleOptions): Promise<RunningConsole> {
  const assets = readAssets();
  const server = createServer({ requestTimeout: 30_000, headersTimeout: 10_000 });
  await once(server.listen(options.port, '127.0.0.1'), 'listening').catch((error: unknown) => {
    throw new Refusal(
      'PORT_UNUSABLE',
      `the console cannot listen on port ${options.port} (${failureOf(error).code}); choose another one`,
    );
  });
  // The host as a browser writes it, which omits port 80.
  const { host } = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const token = randomBytes(32).toString('base64url');
  const orders = new OrderTracker();
  const handlers = handlersOf(options, orders);
  const visited = new Promise<void>((onVisit) => {
    const context = { ...options, host, token, assets, handlers, orders, onVisit };
    server.on('request', (request, response) => void respond(context, request, response));
  });
  return {
    address: `http://${host}/#token=${token}`,
    visited,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

/** The request handlers, keyed by URL path. */
function handlersOf(
  { pages, connected }: ConsoleOptions,
  orders: OrderTracker,
): ReadonlyMap<string, Handler> {
  const { role, name, clusterId } = connected.credentials.identity;
  const shown = pages.filter(({ isFor }) => isFor?.(role) ?? true);
  const ofSession = jsonHandler(session, () => ({
    person: name,
    role,
    cluster: clusterId,
    mayOrder: orderNames.filter((order) => mayOrder(role, order)),
    pages: shown.map(({ routes: _routes, isFor: _isFor, ...entry }) => entry),
  }));
  const ofOrder = jsonHandler(followOrder, (asked, { connection }) =>
    orders.follow(connection, asked.text('id')),
  );
  const all = [ofSession, outageHandler, ofOrder, ...shown.flatMap(({ routes }) => routes)];
  return new Map(all.map((handler) => [`/api/${handler.name}`, handler]));
}

interface ServerContext extends ConsoleOptions {
  readonly host: string;
  readonly token: string;
  readonly assets: ReadonlyMap<string, Asset>;
  readonly handlers: ReadonlyMap<string, Handler>;
  readonly orders: OrderTracker;
  readonly onVisit: () => void;
}

const stranger: Failure = { kind: 'stranger', code: 'UNAUTHENTICATED', message: '' };
const unknown: Failure = { kind: 'failed', code: 'NOT_FOUND', message: 'the console has no such page' };

async function respond(
  context: ServerContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  const onSigned = (): void =>
    response
      .writeHead(200, { ...securityHeaders, 'content-type': JSON_TYPE, [SIGNED_HEADER]: '1' })
      .flushHeaders();
  const [status, { type, bytes }] = await replyTo(context, request, gone.signal, onSigned);
  if (!response.headersSent)
    response.writeHead(status, { ...securityHeaders, 'content-type': type, 'content-length': bytes.length });
  response.end(bytes);
}

async function replyTo(
  context: ServerContext,
  request: IncomingMessage,
  gone: AbortSignal,
  onSigned: () => void,
): Promise<readonly [status: number, Asset]> {
  const { method, headers, url = '' } = request;
  if (!isOwnOrigin(headers, context.host)) return [403, json({ failure: stranger })];
  const asset = method === 'GET' ? context.assets.get(url) : undefined;
  if (asset !== undefined) return [200, asset];
  if (method !== 'POST') return [404, json({ failure: unknown })];
  if (!isAuthorisedRequest(headers, context.host, context.token)) return [403, json({ failure: stranger })];
  context.onVisit();
  const handler = context.handlers.get(url);
  if (handler === undefined) return [404, json({ failure: unknown })];
  const connection = context.connected.connection.forTask(handler);
  const connected = { ...context.connected, connection };
  // Tells the page if a node could not prove that its answer is current.
  const mark = (): object | null => connection.possiblyOld && { possiblyOld: connection.possiblyOld };
  try {
    const answer = await handler.handle(await fieldsOf(request), connected, async (proposal) => {
      const confirmed = await signIfConfirmed(connected, context.terminal, proposal, gone);
      onSigned();
      return context.orders.submit(connection, confirmed);
    });
    return [200, json({ answer: answer ?? null, ...mark() })];
  } catch (error) {
    // The status is 200, because the console itself worked even if the cluster call failed.
    return [200, json({ failure: failureOf(error), ...mark() })];
  }
}

const json = (value: object): Asset => ({
  type: JSON_TYPE,
  bytes: Buffer.from(JSON.stringify(value)),
});

/**
 * Reads the JSON object in the body of a request.
 * @throws Refusal if the body is too long, or is not such an object
 */
async function fieldsOf(request: IncomingMessage): Promise<object> {
  const malformed = new Refusal(
    'MALFORMED_MESSAGE',
    `a question is a JSON object of at most ${MAX_REQUEST_BYTES} bytes`,
  );
  if (!(Number(request.headers['content-length']) <= MAX_REQUEST_BYTES)) throw malformed;
  const text = Buffer.concat((await request.toArray()) as Buffer[]).toString();
  try {
    const fields: unknown = JSON.parse(text);
    if (typeof fields === 'object' && fields !== null) return fields;
  } catch {
    // Reported as malformed below.
  }
  throw malformed;
}
