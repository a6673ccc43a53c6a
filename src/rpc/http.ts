/**
 * The plain HTTP listener for operations: /livez (the process answers), /readyz (the node can do its work, or why not) and
 * /metrics. It has no authentication, and therefore serves neither secrets nor client data.
 */

import type { IncomingMessage, ServerResponse } from 'node:http';
import { listenOn, tolerateAcceptErrors, type AcceptErrorListener } from './connections.js';
import { ListenError } from './listen-error.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { closeAll, openEachAddress } from '#platform/wire/listen-addresses.js';

// An import would evaluate all the module's exports, and so load a WebSocket client: a thirtieth of a node's start time.
const { createServer } = process.getBuiltinModule('node:http');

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
}

/** @throws ListenError */
export async function startOperationsListener(options: OperationsOptions): Promise<OperationsListener> {
  const ports = await openEachAddress(options.listen, (address) => serveAt(address, options)).catch(
    (error: unknown) => Promise.reject(new ListenError('metrics', options.listen, error as Error)),
  );
  return { port: ports[0].port, close: () => closeAll(ports) };
}

async function serveAt(address: HostPort, options: OperationsOptions): Promise<OperationsListener> {
  const server = createServer({ requestTimeout: 10_000, headersTimeout: 5_000, maxHeaderSize: 8_192 });
  server.maxConnections = 64;
  server.on('request', (request, response) => {
    answer(options, request, response).catch(() => {
      response.destroy(); // so that the scraper sees an error, not a truncated answer
    });
  });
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

async function answer(
  { metrics, unready, unreadyDetails = () => [] }: OperationsOptions,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const reply = (status: number, body: string, type = 'text/plain; charset=utf-8'): void => {
    response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD');
    reply(405, 'use GET\n');
    return;
  }
  switch (request.url?.split('?', 1)[0]) {
    case '/livez':
      reply(200, 'ok\n');
      return;
    case '/readyz': {
      const reasons = unready();
      const details = unreadyDetails();
      const below = details.length === 0 ? [] : ['', ...details];
      if (reasons.length === 0) reply(200, 'ok\n');
      else reply(503, [...reasons, ...below, ''].join('\n'));
      return;
    }
    case '/metrics':
      reply(200, await metrics.render(), metrics.contentType);
      return;
    default:
      reply(404, 'there are /livez, /readyz and /metrics\n');
  }
}
