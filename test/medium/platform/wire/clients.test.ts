import { createServer } from 'node:net';
import type { AddressInfo, Server } from 'node:net';
import { credentials } from '@grpc/grpc-js';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { openClient } from '#platform/wire/clients.js';

/** A listener that says nothing; it counts who comes. */
async function listen(
  t: ExecutionContext,
  port: number,
): Promise<{ port: number; connections: () => number; server: Server }> {
  let count = 0;
  const server = createServer((socket) => {
    count += 1;
    socket.on('error', () => undefined).resume();
    t.teardown(() => socket.destroy());
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  t.teardown(() => server.close());
  return { port: (server.address() as AddressInfo).port, connections: () => count, server };
}

const freePort = async (): Promise<number> => (await freePorts(1))[0] as number;

const open = (port: number) =>
  openClient('grpc.health.v1.Health', `127.0.0.1:${port}`, credentials.createSsl(), {
    'grpc.ssl_target_name_override': 'nobody.test',
    'grpc.initial_reconnect_backoff_ms': 100,
    'grpc.max_reconnect_backoff_ms': 100,
  });

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

test('a client that was closed after a failed dial does not dial again when somebody listens there', async (t) => {
  const port = await freePort();
  const client = open(port);
  await new Promise<void>((resolve) => {
    client.Check({}, () => resolve());
  });
  client.close();
  const { connections } = await listen(t, port);
  await pause(700);
  t.is(connections(), 0);
});

test('a client that is not closed does dial again, which shows that the test above can fail', async (t) => {
  const port = await freePort();
  const client = open(port);
  t.teardown(() => client.close());
  await new Promise<void>((resolve) => {
    client.Check({}, () => resolve());
  });
  const { connections } = await listen(t, port);
  while (connections() === 0) await pause(20);
  t.true(connections() > 0);
});

test('a client that is closed before its address is known dials nobody', async (t) => {
  const { port, connections } = await listen(t, 0);
  const client = open(port);
  const answered = new Promise<void>((resolve) => {
    client.Check({}, () => resolve());
  });
  client.close();
  await answered;
  await pause(300);
  t.is(connections(), 0);
});

test('a client that is closed during a handshake leaves no connection behind', async (t) => {
  const { port, connections, server } = await listen(t, 0);
  const client = open(port);
  const answered = new Promise<void>((resolve) => {
    client.Check({}, () => resolve());
  });
  while (connections() === 0) await pause(5);
  client.close();
  await answered;
  // The listener is silent: without the break the handshake would wait for ever.
  t.is(await new Promise((resolve) => server.close(resolve)), undefined);
});
