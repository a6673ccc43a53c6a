/**
 * HTTP helpers for tests in which a TSA moves to another TAA: a load balancer, its clients, and an outside time-stamping service that signs
 * with ML-DSA.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { post } from '../agent/setup.js';

/** @returns its URL */
export async function serveTokens(
  t: ExecutionContext,
  answer: (query: Uint8Array) => Uint8Array | Promise<Uint8Array>,
): Promise<string> {
  const server = createServer((request, response) => {
    response.setHeader('content-type', 'application/timestamp-reply');
    void buffer(request)
      .then(answer)
      .then(
        (body) => response.end(body),
        () => response.writeHead(502).end(),
      );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** A reverse proxy whose `upstream` can be changed while it runs. */
export async function startBalancer(t: ExecutionContext, upstream: string) {
  const balancer = { upstream, url: '' };
  balancer.url = await serveTokens(t, (query) => post(balancer.upstream, query));
  return balancer;
}

export const queryFor = (text: string): Uint8Array =>
  encodeTimeStampRequest({ digest: sha256(Buffer.from(text)), nonce: 1n, wantsCertificate: true });

/** Asks for tokens without a pause while `work` runs. */
export async function countAnswers(url: string, work: () => Promise<void>) {
  const counts = { granted: 0, refused: 0 };
  const state = { isDone: false };
  const asking = (async () => {
    for (; !state.isDone; await sleep(50)) {
      const response = await post(url, queryFor(String(counts.granted)));
      counts[readTimeStampResponse(response)?.status === 'granted' ? 'granted' : 'refused'] += 1;
    }
  })();
  await work().finally(() => (state.isDone = true));
  await asking;
  return counts;
}
