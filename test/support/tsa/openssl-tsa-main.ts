/**
 * Serves `openssl ts -reply` behind HTTP on loopback. It runs in the folder of a unit, prints its port, and ends when its standard input is
 * closed. It is a process of its own, so that it answers while a test waits for a shell.
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

const REPLY = 'ts -reply -config unit.cnf -queryfile request.tsq -signer unit.pem -inkey unit.key';

const server = createServer((request, response) => {
  void buffer(request).then((query) => {
    writeFileSync('request.tsq', query);
    const reply = execFileSync('openssl', REPLY.split(' '), { stdio: 'pipe' });
    response.writeHead(200, { 'content-type': 'application/timestamp-reply' }).end(reply);
  });
});

server.listen(0, '127.0.0.1', () => process.stdout.write(`${(server.address() as AddressInfo).port}\n`));
process.stdin.resume().on('end', () => process.exit());
