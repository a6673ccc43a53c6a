/** Starts a test CA's web server on loopback, which serves or redirects to files such as CRLs, and notes each request. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { HasTeardown } from '../teardown.js';

export interface CaServer {
  readonly address: string;
  /** By path: a file, or the address to which the server redirects. */
  readonly files: Map<string, Uint8Array | string>;
  /** Each as its method and path. */
  readonly requests: string[];
}

export async function startCaServer(t: HasTeardown): Promise<CaServer> {
  const files = new Map<string, Uint8Array | string>();
  const requests: string[] = [];
  const server = createServer(({ method, url = '' }, response) => {
    requests.push(`${method} ${url}`);
    const file = files.get(url);
    if (typeof file === 'string') response.writeHead(302, { location: file }).end();
    else response.writeHead(file === undefined ? 404 : 200).end(file);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close());
  return { address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, files, requests };
}
