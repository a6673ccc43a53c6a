/**
 * Tests how a gRPC call fails when its node stops during the call. The error texts come from the real grpc-js, so a version that rewords them
 * fails here.
 */

import { once } from 'node:events';
import { constants, createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { credentials } from '@grpc/grpc-js';
import test from 'ava';
import { openClient } from '#platform/wire/clients.js';
import { unaryCall } from '#platform/wire/unary-call.js';

const ends: Readonly<Record<string, (stream: ServerHttp2Stream) => void>> = {
  'ends without a status': (stream) => stream.close(constants.NGHTTP2_NO_ERROR),
  'is cancelled by the node': (stream) => stream.close(constants.NGHTTP2_CANCEL),
  'is reset with an error': (stream) => stream.close(constants.NGHTTP2_INTERNAL_ERROR),
  'is refused': (stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM),
  'loses its session': (stream) => stream.session?.destroy(),
  'loses its session by an error': (stream) => stream.session?.destroy(new Error('stopped')),
};

for (const [how, end] of Object.entries(ends))
  test(`a call that ${how} may be repeated at another node`, async (t) => {
    const server = createServer().on('sessionError', () => undefined);
    server.on('stream', (stream: ServerHttp2Stream) => end(stream.on('error', () => undefined)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = openClient('taa.v1.AdminService', address, credentials.createInsecure());
    t.teardown(() => {
      client.close();
      server.close();
    });
    const failure = await t.throwsAsync(unaryCall(client, 60_000, (done) => client.GetStatus({}, done)));
    t.like(failure, { reason: 'UNREACHABLE', retryable: true });
  });
