/**
 * Runs a TSA in a process that a test can kill or freeze: `node tsa-main.js PORT FOLDER`. It signs one request after the other, and answers HTTP
 * status 500 to the path /bad. The folder holds its unit, so that a restart keeps the unit. Once it listens, it sends its parent a message.
 * The parent can send the milliseconds that each token takes, and the TSA then refuses requests beyond a queue of four.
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
