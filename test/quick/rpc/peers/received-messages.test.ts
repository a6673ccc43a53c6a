/**
 * Tests that a node refuses compressed messages from a peer, and too many messages at once, without decoding them. Decoding a few such
 * kilobytes could block the node for 0.1 s.
 */

import { once } from 'node:events';
import { connect, constants, type IncomingHttpHeaders } from 'node:http2';
import test, { type ExecutionContext } from 'ava';
import { secureContextOptions } from '#platform/pki/tls.js';
import { cluster, startFake } from '../../../support/rpc/fake-node.js';

const INVALID_ARGUMENT = '3';
const RESOURCE_EXHAUSTED = '8';

/** The end of a GetTime whose request is these octets. */
async function answerTo(t: ExecutionContext, port: number, body: Buffer): Promise<IncomingHttpHeaders> {
  const session = connect(`https://127.0.0.1:${port}`, {
    ...secureContextOptions(cluster.material('client', 'tsa')),
    checkServerIdentity: () => undefined,
  });
  t.teardown(() => session.destroy());
  const stream = session.request({
    [constants.HTTP2_HEADER_METHOD]: 'POST',
    [constants.HTTP2_HEADER_PATH]: '/taa.v1.TimeService/GetTime',
    'content-type': 'application/grpc',
    'grpc-encoding': 'gzip',
    te: 'trailers',
  });
  stream.resume();
  const headers = new Promise<IncomingHttpHeaders>((resolve) => stream.on('response', resolve));
  const trailers = new Promise<IncomingHttpHeaders>((resolve) => stream.on('trailers', resolve));
  stream.end(body);
  await once(stream, 'close');
  // An answer without a message has everything in its first headers.
  const first = await headers;
  return first['grpc-status'] === undefined ? trailers : first;
}

test('one message is answered; many at once, and compressed ones, are refused before they are read', async (t) => {
  const { servers } = await startFake(t);
  const empty = Buffer.alloc(5);
  const compressed = Buffer.from([1, 0, 0, 0, 0]);
  const { clients } = servers.ports;
  t.is(
    (await answerTo(t, clients, empty))['grpc-status'],
    INVALID_ARGUMENT,
    'it is read: the nonce is missing',
  );
  const flood = await answerTo(t, clients, Buffer.concat(Array.from({ length: 3000 }, () => empty)));
  t.like(flood, { 'grpc-status': RESOURCE_EXHAUSTED, 'grpc-message': '3000%20messages%20at%20once' });
  const packed = await answerTo(t, clients, compressed);
  t.is(packed['grpc-status'], RESOURCE_EXHAUSTED);
  t.regex(String(packed['grpc-message']), /compressed/);
});
