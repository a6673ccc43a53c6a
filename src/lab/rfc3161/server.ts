/** The laboratory's small TSA: RFC 3161 over HTTP on loopback. Like most real ones, it knows nothing about the TAA. */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readWall } from '#clock/monotonic.js';
import { answerTimeStampRequest, type TokenProfile } from './responder.js';
import { createUnit, type TimeStampingUnit } from './unit.js';

/** A request is about 70 bytes long. */
const MAX_REQUEST_BYTES = 8192;
const QUERY_TYPE = 'application/timestamp-query';

export interface TimeStampSettings extends TokenProfile {
  readonly unit: TimeStampingUnit;
  /** The TSA's clock in POSIX nanoseconds, before the offset. */
  readonly now: () => bigint;
  /** Added to the clock, to make it wrong. */
  readonly offsetNs: bigint;
}

/** For any HTTP or HTTPS server. @param settings is called for each request */
export const timeStampListener =
  (settings: () => TimeStampSettings): RequestListener =>
  (request, response) => {
    const refuse = (status: number, text: string): void => {
      response.writeHead(status, { 'content-type': 'text/plain', allow: 'POST', connection: 'close' });
      response.end(`${text}\n`);
    };
    const type = request.headers['content-type']?.split(';')[0]?.trim().toLowerCase();
    if (request.method !== 'POST') refuse(405, 'Send a time-stamp request (RFC 3161) with POST.');
    else if (type !== QUERY_TYPE) refuse(415, `Send the header Content-Type: ${QUERY_TYPE}.`);
    let body = Buffer.alloc(0);
    request.on('data', (chunk: Buffer) => {
      if (response.headersSent) return;
      body = Buffer.concat([body, chunk]);
      if (body.length > MAX_REQUEST_BYTES) refuse(413, `A request has at most ${MAX_REQUEST_BYTES} bytes.`);
    });
    request.on('end', () => {
      if (response.headersSent) return;
      const { unit, now, offsetNs, ...profile } = settings();
      response.setHeader('content-type', 'application/timestamp-reply');
      response.end(answerTimeStampRequest(body, unit, now() + offsetNs, profile));
    });
  };

export interface TimeStampServer {
  /** `http://127.0.0.1:PORT/`; every path is answered. */
  readonly url: string;
  readonly port: number;
  readonly unit: TimeStampingUnit;
  /** Takes effect with the next request. */
  configure(change: Partial<TimeStampSettings>): void;
  close(): Promise<void>;
}

/** By default it takes any free port, makes a new unit, and reads the host's clock without an offset. */
export async function startTimeStampServer(
  options: Partial<TimeStampSettings> & { readonly port?: number } = {},
): Promise<TimeStampServer> {
  const unit = options.unit ?? createUnit('Laboratory TSA');
  let settings: TimeStampSettings = { now: readWall, offsetNs: 0n, ...options, unit };
  const server = createServer(timeStampListener(() => settings));
  await once(server.listen(options.port ?? 0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}/`,
    port,
    get unit() {
      return settings.unit;
    },
    configure(change) {
      settings = { ...settings, ...change };
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}
