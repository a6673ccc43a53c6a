/** Tests the progress messages that the laboratory prints while its nodes start. */

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { obstacleOf, StartReport } from '#lab/readiness.js';
import { TaadProcess } from '#lab/taad-process.js';
import { directoryFor } from '../../support/directory-for.js';

async function portAnswering(t: ExecutionContext, status: number, body: string): Promise<number> {
  const server = createServer((_request, response) => void response.writeHead(status).end(body));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}

function nodeRunning(t: ExecutionContext, source: string, metricsPort: number): TaadProcess {
  const directory = directoryFor(t);
  const program = join(directory, 'node.js');
  const logFile = join(directory, 'log');
  writeFileSync(program, source);
  const node = new TaadProcess({ name: 'osaka', configuration: '', metricsPort, logFile, program });
  t.teardown(() => node.kill());
  return node;
}

test('a starting node is described by what it answers', async (t) => {
  const [closed = 0] = await freePorts(1);
  const unready = await portAnswering(t, 503, 'NO_QUORUM\nDISK_FULL\n\nDISK_FULL: 0 bytes are free\n');
  t.is(await obstacleOf(closed), 'has not opened its ports yet');
  t.is(await obstacleOf(unready), 'waits for a leader, and reports DISK_FULL');
  t.is(await obstacleOf(await portAnswering(t, 200, 'ok\n')), null);
});

test('a node that is not ready in time is reported with what it waits for', async (t) => {
  const node = nodeRunning(t, 'setInterval(() => {}, 1000)', await portAnswering(t, 503, 'NO_QUORUM\n'));
  await t.throwsAsync(node.ready(1), {
    message: 'osaka was not ready within 0.001 s: it waits for a leader',
  });
});

test('a node that ends while starting is reported with its last code and sentence, without JSON', async (t) => {
  const source = `console.log('{"code":"FATAL","message":"the port is taken"}'); process.exit(1)`;
  const node = nodeRunning(t, source, await portAnswering(t, 503, 'NO_QUORUM\n'));
  await t.throwsAsync(node.ready(), { message: 'osaka ended while starting: FATAL: the port is taken' });
});

test('a slow start says what it waits for at each change, and at least twice a minute', (t) => {
  const report = new StartReport();
  const lineAt = (seconds: number, obstacle: string | null) =>
    report.lineAt(seconds * 1000, [
      { name: 'tokyo', obstacle: null },
      { name: 'osaka', obstacle },
    ]);
  t.is(lineAt(3, 'waits for a leader'), null);
  t.is(lineAt(9, 'waits for a leader'), 'still starting after 9 s: osaka waits for a leader');
  t.is(lineAt(12, 'waits for a leader'), null);
  t.is(lineAt(15, 'does not answer'), 'still starting after 15 s: osaka does not answer');
  t.is(lineAt(45, 'does not answer'), 'still starting after 45 s: osaka does not answer');
  t.is(lineAt(90, null), null);
});
