/** Tests that `taactl` sends no call to a wrong node in a JavaScript runtime that never calls `checkServerIdentity`, such as Bun 1.3. */

import { once } from 'node:events';
import { createSecureServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import tls, { type ConnectionOptions } from 'node:tls';
import test from 'ava';
import { Connection } from '#operations/cluster-client/connection.js';
import { secureContextOptions } from '#platform/pki/tls.js';
import { clusterId, testCluster } from '../../../support/platform/pki/material.js';

test.serial('taactl sends no call to a wrong node if its runtime skips the check of the node', async (t) => {
  const cluster = testCluster();
  const tokyo = createSecureServer(secureContextOptions(cluster.material('node', 'tokyo')));
  let calls = 0;
  tokyo.on('stream', (stream: ServerHttp2Stream) => {
    calls += 1;
    stream.respond({ 'content-type': 'application/grpc', 'grpc-status': 12 }, { endStream: true });
  });
  await once(tokyo.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void tokyo.close());
  const { connect } = tls;
  t.teardown(() => Object.assign(tls, { connect }));
  Object.assign(tls, {
    connect: (given: ConnectionOptions, connected: () => void) =>
      connect({ ...given, checkServerIdentity: () => undefined }, connected),
  });

  const endpoints = [{ node: 'osaka', address: `127.0.0.1:${(tokyo.address() as AddressInfo).port}` }];
  const connection = new Connection({
    cluster: clusterId,
    endpoints,
    tls: cluster.material('admin', 'sato'),
  });
  t.teardown(() => connection.close());
  const error = await t.throwsAsync(connection.call('GetStatus', {}, 60_000));
  t.is(calls, 0);
  t.regex(error.message, /unlike Node\.js/);
});
