/** Serves a restic repository for reading, by restic's REST protocol on loopback, and counts the bytes that leave it. */

import { once } from 'node:events';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

export async function serveRepository(directory: string) {
  const sent = { bytes: 0 };
  const server = createServer(({ url = '', method, headers }, response) => {
    // On disk, packs are sorted into folders by their first two digits.
    const path = join(directory, url.replace(/^\/data\/(..)/, '/data/$1/$1'));
    const isList = url.endsWith('/');
    const whole = isList
      ? Buffer.from(
          JSON.stringify(readdirSync(path).map((name) => ({ name, size: statSync(join(path, name)).size }))),
        )
      : readFileSync(path);
    const [range, first = '0', last] = /(\d+)-(\d+)?/.exec(headers.range ?? '') ?? [];
    const body = whole.subarray(Number(first), last === undefined ? undefined : Number(last) + 1);
    if (method === 'GET') sent.bytes += body.length;
    response.writeHead(range === undefined ? 200 : 206, {
      'Content-Length': body.length,
      'Content-Type': isList ? 'application/vnd.x.restic.rest.v2' : 'application/octet-stream',
    });
    response.end(body);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { sent, address: `rest:http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
}
