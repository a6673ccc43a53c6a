/** The line between two nodes of a laboratory. */

import { connect, createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { LinkProxy } from '#lab/link-proxy.js';

test('data that is sent just before a connection ends arrives, whatever the delay of the link', async (t) => {
  const server = createServer((socket) => socket.end('the last words'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const proxy = await LinkProxy.start(() => (server.address() as AddressInfo).port);
  proxy.delay(50);
  t.is(await text(connect(proxy.port, '127.0.0.1')), 'the last words');
  await proxy.close();
  await new Promise((resolve) => server.close(resolve));
});
