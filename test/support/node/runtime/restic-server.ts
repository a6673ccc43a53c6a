/** Imitates off-site backup storage: serves a directory by restic's REST protocol on loopback. restic can also open the directory itself. */

import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

function listOf(directory: string): Buffer {
  const names = existsSync(directory) ? readdirSync(directory, { recursive: true, encoding: 'utf8' }) : [];
  const files = names.flatMap((name) => {
    const found = statSync(join(directory, name));
    return found.isFile() ? { name: basename(name), size: found.size } : [];
  });
  return Buffer.from(JSON.stringify(files));
}

export interface Fault {
  /** The answer, such as 401, to a request that is then not carried out. With `drop`, the connection ends instead. */
  status: number | 'drop' | null;
  delayMs: number;
  /** Which requests are affected, matched against lines such as `DELETE /data/3f…`. */
  requests: RegExp;
}

export async function serveRepository(directory: string) {
  const sent = { bytes: 0 };
  const fault: Fault = { status: null, requests: /^/, delayMs: 0 };

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { url = '', method, headers } = request;
    const received = await buffer(request);
    if (fault.requests.test(`${method} ${url}`)) {
      if (fault.delayMs > 0) await sleep(fault.delayMs);
      if (fault.status === 'drop') return response.destroy();
      if (fault.status !== null) return response.writeHead(fault.status).end();
    }
    if (url.includes('?create')) return response.end();
    // On disk, packs are sorted into folders by their first two digits.
    const path = join(directory, url.replace(/^\/data\/(..)/, '/data/$1/$1'));
    if (method === 'POST') {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, received);
      return response.end();
    }
    const isList = url.endsWith('/');
    if (!isList && !existsSync(path)) return response.writeHead(404).end();
    if (method === 'DELETE') return response.end(rmSync(path));
    const whole = isList ? listOf(path) : readFileSync(path);
    const [range, first = '0', last] = /(\d+)-(\d+)?/.exec(headers.range ?? '') ?? [];
    const body = whole.subarray(Number(first), last === undefined ? undefined : Number(last) + 1);
    if (method === 'GET') sent.bytes += body.length;
    response.writeHead(range === undefined ? 200 : 206, {
      'Content-Length': body.length,
      'Content-Type': isList ? 'application/vnd.x.restic.rest.v2' : 'application/octet-stream',
    });
    return response.end(body);
  }

  const server = createServer(
    (request, response) => void answer(request, response).catch(() => response.destroy()),
  );
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return { sent, fault, address: `rest:http://127.0.0.1:${(server.address() as AddressInfo).port}/` };
}
