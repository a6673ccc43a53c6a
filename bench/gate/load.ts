/** An HTTP load generator on plain sockets: Node's HTTP client would be slower than the proxies that it measures. */

import { createHash } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { BenchError } from '../support/errors.js';

/** Calls `receive` for each HTTP message on the socket. Each must have a Content-Length. */
export function onMessages(socket: Socket, receive: (head: string, body: Buffer) => void): void {
  let pending: Buffer = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    pending = pending.length === 0 ? chunk : Buffer.concat([pending, chunk]);
    for (let end = pending.indexOf('\r\n\r\n'); end >= 0; end = pending.indexOf('\r\n\r\n')) {
      const head = pending.toString('latin1', 0, end);
      const bodyBytes = Number(/content-length: (\d+)/i.exec(head)?.[1] ?? 0);
      if (pending.length < end + 4 + bodyBytes) return;
      const body = pending.subarray(end + 4, end + 4 + bodyBytes);
      pending = pending.subarray(end + 4 + bodyBytes);
      receive(head, body);
    }
  });
}

/** A real request, because the gate reads it. It is always the same, so that the TSA can sign its answers beforehand. */
export const QUERY = encodeTimeStampRequest({
  digest: createHash('sha256').update('a document').digest(),
  nonce: 1n << 62n,
  wantsCertificate: true,
});
const HEADERS = `Host: tsa\r\nContent-Type: application/timestamp-query\r\nContent-Length: ${QUERY.length}\r\n\r\n`;
/** A rejection is far shorter. */
const SHORTEST_TOKEN = 500;

export interface Load {
  /** Of the responses with a token. */
  readonly latenciesMs: number[];
  withoutToken: number;
}

/** Each connection sends its next request as soon as it has a response. */
export async function load(
  port: number,
  path: string,
  connections: number,
  durationMs: number,
): Promise<Load> {
  const result: Load = { latenciesMs: [], withoutToken: 0 };
  const request = Buffer.concat([Buffer.from(`POST ${path} HTTP/1.1\r\n${HEADERS}`), QUERY]);
  const endMs = performance.now() + durationMs;
  const run = (): Promise<void> =>
    new Promise((resolve, reject) => {
      let sentMs = 0;
      const send = (): void => {
        sentMs = performance.now();
        socket.write(request);
      };
      const socket = connect({ port, host: '127.0.0.1', noDelay: true }, send);
      onMessages(socket, (head, body) => {
        const nowMs = performance.now();
        if (head.startsWith('HTTP/1.1 200') && body.length >= SHORTEST_TOKEN)
          result.latenciesMs.push(nowMs - sentMs);
        else result.withoutToken += 1;
        if (nowMs < endMs) send();
        else resolve(void socket.destroy());
      });
      socket.on('error', reject).on('end', () => reject(new BenchError(`port ${port} closed a connection`)));
    });
  await Promise.all(Array.from({ length: connections }, run));
  return result;
}
