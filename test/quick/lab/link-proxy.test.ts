/** Tests the proxy that delays, throttles or cuts the network link between two nodes of a laboratory. */

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { LinkProxy } from '#lab/link-proxy.js';

async function proxyTo(t: ExecutionContext, serve: (socket: Socket) => void): Promise<LinkProxy> {
  const server = createServer((socket) => serve(socket.on('error', () => undefined)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy = await LinkProxy.start(() => (server.address() as AddressInfo).port);
  t.teardown(async () => {
    await proxy.close();
    await new Promise((resolve) => server.close(resolve));
  });
  return proxy;
}

const echo = (socket: Socket): void => void socket.pipe(socket);
const dial = (proxy: LinkProxy): Socket => connect(proxy.port, '127.0.0.1').on('error', () => undefined);

test('data that is sent just before a connection ends arrives, whatever the delay of the link', async (t) => {
  const proxy = await proxyTo(t, (socket) => socket.end('the last words'));
  proxy.delay(50);
  t.is(await text(dial(proxy)), 'the last words');
});

test('a link that resumes delivers what it has held, also of a connection that came during the cut', async (t) => {
  const proxy = await proxyTo(t, echo);
  proxy.cutAt(({ turn }) => turn === 2);
  const answers = [text(dial(proxy).end('before'))];
  while (!proxy.isCut) await new Promise(setImmediate);
  answers.push(text(dial(proxy).end('during')));
  while (proxy.accepted < 2) await new Promise(setImmediate);
  proxy.resume();
  t.deepEqual(await Promise.all(answers), ['before', 'during']);
});

test('a link that has forgotten a connection passes neither its bytes nor its end, and passes a new one', async (t) => {
  const served: Socket[] = [];
  const proxy = await proxyTo(t, (socket) => served.push(socket.pipe(socket)));
  const old = dial(proxy);
  old.write('heard');
  await once(old, 'data');
  proxy.forget();
  old.end('lost');
  t.is(await text(dial(proxy).end('new')), 'new');
  t.like(served[0], { bytesRead: 5, readableEnded: false, destroyed: false });
  t.false(old.destroyed);
});

test('a throttled link delivers every byte, and no faster than its speed', async (t) => {
  const proxy = await proxyTo(t, (socket) => socket.end(Buffer.alloc(50_000)));
  proxy.throttle(1_000_000);
  const began = performance.now();
  t.is((await buffer(dial(proxy))).length, 50_000);
  t.true(performance.now() - began > 100);
});
