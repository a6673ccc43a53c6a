/** Starts HTTP servers on loopback: one that responds as the test says, and a proxy that tunnels to loopback only. */

import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type RequestListener,
  type Server,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import type { ExecutionContext } from 'ava';
import type { ServerIdentity } from './private-ca.js';

export interface ReceivedRequest {
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export type Answer = readonly [status: number, headers?: Record<string, string>, body?: string];

export async function listen(
  t: ExecutionContext,
  tls: ServerIdentity | undefined,
  listener?: RequestListener,
) {
  const server: Server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { server, port, origin: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}` };
}

export async function httpServer(
  t: ExecutionContext,
  answer: (request: ReceivedRequest) => Answer,
  tls?: ServerIdentity,
) {
  const requests: ReceivedRequest[] = [];
  const listening = await listen(t, tls, (request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const received = { url: request.url ?? '', headers: request.headers, body: Buffer.concat(parts) };
      requests.push(received);
      const [status, headers, body] = answer(received);
      response.writeHead(status, headers).end(body);
    });
  });
  return { ...listening, requests };
}

export interface ProxyOptions {
  /** `user:password` that the proxy demands. */
  readonly account?: string;
  /** Its answer to every CONNECT. */
  readonly status?: number;
  readonly tls?: ServerIdentity;
}

/** Connects to 127.0.0.1, whatever host the client names. */
export async function proxyServer(t: ExecutionContext, { account, status = 200, tls }: ProxyOptions = {}) {
  const tunnels: string[] = [];
  const { server, ...address } = await listen(t, tls);
  server.on('connect', ({ url = '', headers }: IncomingMessage, client: Duplex) => {
    tunnels.push(url);
    client.on('error', () => client.destroy());
    const expected = account === undefined ? undefined : `Basic ${Buffer.from(account).toString('base64')}`;
    const answer = headers['proxy-authorization'] === expected ? status : 407;
    if (answer !== 200) {
      client.end(`HTTP/1.1 ${answer} Refused\r\nContent-Length: 0\r\n\r\n`);
      return;
    }
    const target = connect(Number(url.split(':').at(-1)), '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      client.pipe(target).pipe(client);
    });
    target.on('error', () => client.destroy());
    client.on('close', () => target.destroy());
  });
  return { ...address, tunnels };
}
