/** Tests the HTTP/2 flow-control windows of nodes and clients, which decide how many bytes may travel in one round trip. */

import { once } from 'node:events';
import { connect, constants, createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import test from 'ava';
import { channelOptions, clientCredentials, secureContextOptions } from '#platform/pki/tls.js';
import { openClient } from '#platform/wire/clients.js';
import { cluster, serverIdentity, startFake, until } from '../../support/rpc/fake-node.js';

const person = cluster.material('auditor', 'auditor');

for (const [service, kiB] of [
  ['LogService', 4096],
  ['AdminService', 256],
  ['ReportService', 256],
  ['TimeService', 64],
] as const)
  test(`a client of ${service} takes ${kiB} KiB in one round trip`, async (t) => {
    const server = createSecureServer(secureContextOptions(cluster.material('node', 'n1')));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = openClient(
      `taa.v1.${service}`,
      address,
      clientCredentials(person, serverIdentity),
      channelOptions(serverIdentity),
    );
    client.makeUnaryRequest(
      '/any/Call',
      () => Buffer.alloc(0),
      () => null,
      null,
      () => undefined,
    );
    const [{ session }] = (await once(server, 'stream')) as [ServerHttp2Stream];
    t.teardown(() => {
      session?.destroy();
      client.close();
      server.close();
    });
    t.is(Math.round((session?.remoteSettings.initialWindowSize ?? 0) / 1024), kiB);
  });

test('a node takes 256 KiB of a document in one round trip', async (t) => {
  const { servers } = await startFake(t);
  const session = connect(`https://127.0.0.1:${servers.ports.administration}`, {
    ...secureContextOptions(person),
    checkServerIdentity: () => undefined,
  });
  t.teardown(() => session.destroy());
  const headers = {
    ':method': 'POST',
    ':path': '/taa.v1.AdminService/PutDocument',
    'content-type': 'application/grpc',
  };
  session.request(headers).on('error', () => undefined);
  await until(() => session.state.remoteWindowSize === 256 * 1024, 'the window of the connection');
  t.is(session.remoteSettings.initialWindowSize, 256 * 1024);
});

test('a node holds one page for a reader that has stopped reading, and serves other readers meanwhile', async (t) => {
  const { node, servers } = await startFake(t);
  let pagesRead = 0;
  node.backend.log.entries = () => {
    pagesRead += 1;
    return Promise.resolve([new Uint8Array(1e6)]);
  };
  const reader = () => {
    const session = connect(`https://127.0.0.1:${servers.ports.administration}`, {
      ...secureContextOptions(person),
      checkServerIdentity: () => undefined,
    });
    t.teardown(() => session.destroy());
    const headers = {
      ':method': 'POST',
      ':path': '/taa.v1.LogService/GetEntries',
      'content-type': 'application/grpc',
    };
    // One message of two bytes, which says `count: 1`.
    return () => session.request(headers).end(Uint8Array.of(0, 0, 0, 0, 2, 0x10, 1));
  };
  const frozen = reader();
  const first = frozen();
  const cancelled = frozen();
  const rest = [frozen(), frozen()] as const;
  await Promise.all([first, cancelled, ...rest].map((call) => once(call, 'response')));
  cancelled.close(constants.NGHTTP2_CANCEL);
  t.true((await buffer(reader()())).length > 1e6);
  t.is(pagesRead, 2);
  for (const call of [first, ...rest]) t.true((await buffer(call)).length > 1e6);
  t.is(pagesRead, 4, 'no page is read for a cancelled call');
});
