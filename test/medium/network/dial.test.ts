/** Tests the shared code that opens outgoing connections, in the cases that ./hosts.test.ts does not cover. */

import { promises as dns } from 'node:dns';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { isIP } from 'node:net';
import { mock } from 'node:test';
import { connect } from 'node:tls';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import { freePorts } from '#lab/ports.js';
import { dial, withLateHandshake } from '#platform/wire/sockets/dial.js';
import { directoryFor } from '../../support/directory-for.js';
import { privateCa } from '../../support/node/runtime/delivery/private-ca.js';

test.serial('the families take turns, and the error names each address that has failed', async (t) => {
  const found = ['127.0.0.1', '127.0.0.2', '::1'].map((address) => ({ address, family: isIP(address) }));
  const [port = 0] = await freePorts(1);
  const lookup = mock.method(dns, 'lookup', () => Promise.resolve(found));
  const dialling = dial({ host: 'three.taa.test', port });
  lookup.mock.restore();
  const { errors } = await t.throwsAsync(dialling, { instanceOf: AggregateError, code: 'ECONNREFUSED' });
  t.deepEqual(
    (errors as { address: string }[]).map(({ address }) => address),
    ['127.0.0.1', '::1', '127.0.0.2'],
  );
});

const HTTPS_SERVER = `
  const { parentPort, workerData } = require('node:worker_threads');
  const server = require('node:https').createServer(workerData, (request, response) => response.end());
  server.listen(0, '127.0.0.1', () => parentPort.postMessage(server.address().port));`;

test.serial(
  'a request succeeds although this thread pauses between the start of TLS and the request',
  async (t) => {
    const workerData = privateCa(directoryFor(t)).issue();
    const server = new Worker(HTTPS_SERVER, { eval: true, execArgv: [], workerData });
    t.teardown(() => server.terminate());
    const [port] = (await once(server, 'message')) as [number];
    const { socket } = await dial({ host: '127.0.0.1', port });
    const secured = connect({ socket: withLateHandshake(socket), rejectUnauthorized: false });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
    const sent = request({ createConnection: () => secured }).end();
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    t.is(response.destroy().statusCode, 200);
  },
);
