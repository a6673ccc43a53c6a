/**
 * Runs a TSA in a process that a test can kill or freeze: `node tsa-main.js PORT FOLDER`. The TSA signs one request at a time, and responds
 * to the path /bad with HTTP status 500. FOLDER keeps the TSA's unit across restarts. The process sends its parent a message once it
 * listens. The parent can reply with a delay in milliseconds for each token, after which the TSA queues at most four requests and refuses
 * the rest.
 */

import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readWall } from '#platform/files/wall-clock.js';
import { timeStampListener } from '#lab/rfc3161/server.js';

const [port, folder = ''] = process.argv.slice(2);
const read = (name: string): Buffer => readFileSync(join(folder, name));
const unit = {
  root: read('root.crt'),
  certificate: read('unit.crt'),
  key: createPrivateKey(read('unit.key')),
};
const settings = { unit, now: readWall, offsetNs: 0n };
const sign = timeStampListener(() => settings);
const queue = { signingMs: 0, length: 0, last: Promise.resolve() };

process.on('message', (ms: number) => (queue.signingMs = ms)).on('disconnect', () => process.exit());
createServer((request, response) => {
  if (request.url === '/bad') response.writeHead(500).end();
  else if (queue.signingMs === 0) sign(request, response);
  else if (queue.length >= 4) response.writeHead(503).end();
  else {
    queue.length += 1;
    queue.last = queue.last.then(async () => {
      await sleep(queue.signingMs);
      queue.length -= 1;
      sign(request, response);
    });
  }
}).listen(Number(port), '127.0.0.1', () => process.send?.('listening'));
