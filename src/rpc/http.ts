/**
 * A node's plain HTTP listener, for supervisors and Prometheus. /livez says that the process answers. /readyz says that the node can do
 * its work, or why not. /metrics has the metrics. The listener has no authentication, and therefore serves neither secrets nor data of
 * clients.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { listenOn, tolerateAcceptErrors, type AcceptErrorListener } from './connections.js';
import { ListenError } from './listen-error.js';
import { limitConnections } from '#platform/wire/http/connection-limit.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { closeAll, openEachAddress } from '#platform/wire/listen-addresses.js';

// An `import` of node:http would also load its WebSocket client, which costs a thirtieth of a node's start time.
const { createServer } = process.getBuiltinModule('node:http');

const MAX_CONNECTIONS = 64;
const HTTP_LIMITS = {
  requestTimeout: 10_000,
  headersTimeout: 5_000,
  // How often Node applies the two timeouts above. Its default is 30 s.
  connectionsCheckingInterval: 2_500,
  maxHeaderSize: 8_192,
};

export interface OperationsListener {
  readonly port: number;
  close(): Promise<void>;
}

/** What a scrape gets. */
export interface MetricsPage {
  readonly contentType: string;
  render(): Promise<string>;
}

export interface OperationsOptions {
  readonly listen: HostPort;
  readonly metrics: MetricsPage;
  /** The reasons, from a fixed list, why the node is not ready; empty when it is. */
  readonly unready: () => readonly string[];
  /** Findings and remedies, one sentence for each reason that has one. They are shown after an empty line. */
  readonly unreadyDetails?: () => readonly string[];
  readonly onAcceptError?: AcceptErrorListener;
  /** A bug has kept the listener from answering a request for this path. The caller gets the status 500. */
  readonly onAnswerError?: (path: string, error: unknown) => void;
}

/** @throws ListenError */
export async function startOperationsListener(options: OperationsOptions): Promise<OperationsListener> {
  const ports = await openEachAddress(options.listen, (address) => serveAt(address, options)).catch(
    (error: unknown) => Promise.reject(new ListenError('metrics', options.listen, error as Error)),
  );
  return { port: ports[0].port, close: () => closeAll(ports) };
}

async function serveAt(address: HostPort, options: OperationsOptions): Promise<OperationsListener> {
  const server = createServer(HTTP_LIMITS);
  // A port scanner that connects and says nothing must not keep a supervisor from /readyz.
  limitConnections(server, { maxConnections: MAX_CONNECTIONS, isSilentIdle: true });
  server.on('request', (request, response) => void answer(options, request, response));
  const port = await listenOn(server, address);
  tolerateAcceptErrors(server, (error) => options.onAcceptError?.('metrics', error));
  return {
    port,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

interface Page {
  readonly status: number;
  readonly body: string;
  /** Plain text unless stated. */
  readonly contentType?: string;
}

async function answer(
  options: OperationsOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const reply = ({ status, body, contentType = 'text/plain; charset=utf-8' }: Page): void => {
    response.writeHead(status, { 'content-type': contentType, 'cache-control': 'no-store' });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD');
    reply({ status: 405, body: 'use GET\n' });
    return;
  }
  const [path = ''] = (request.url ?? '').split('?', 1);
  try {
    reply(await renderPage(path, options));
  } catch (error) {
    // The text of the error stays out of the response, which anybody may read.
    reply({ status: 500, body: 'the node has met a bug; its journal has the details\n' });
    options.onAnswerError?.(path, error);
  }
}

async function renderPage(
  path: string,
  { metrics, unready, unreadyDetails = () => [] }: OperationsOptions,
): Promise<Page> {
  switch (path) {
    case '/livez':
      return { status: 200, body: 'ok\n' };
    case '/readyz': {
      const reasons = unready();
      if (reasons.length === 0) return { status: 200, body: 'ok\n' };
      const details = unreadyDetails();
      const below = details.length === 0 ? [] : ['', ...details];
      return { status: 503, body: [...reasons, ...below, ''].join('\n') };
    }
    case '/metrics':
      return { status: 200, body: await metrics.render(), contentType: metrics.contentType };
    default:
      return { status: 404, body: 'there are /livez, /readyz and /metrics\n' };
  }
}
