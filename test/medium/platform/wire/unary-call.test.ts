/** Tests that the deadline of a gRPC call is extended while data keeps arriving. The timers are fake, and the bytes are real. */

import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { mock } from 'node:test';
import { credentials } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { openClient, socketsOf } from '#platform/wire/clients.js';
import type { RpcError } from '#platform/wire/rpc-error.js';
import { unaryCall } from '#platform/wire/unary-call.js';
import { heldName } from '../../../support/network/held-name.js';
import { mockTimers } from '../../../support/mock-timers.js';

/** A call with a deadline of 5 s that never gets its answer, and another call on its connection that gets data. */
async function hangingCall(t: ExecutionContext) {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = openClient('taa.v1.LogService', address, credentials.createInsecure());
  const nothing = () => Buffer.alloc(0);
  const ignore = () => undefined;
  client
    .makeServerStreamRequest('/other/Call', nothing, () => 1, null)
    .on('error', ignore)
    .resume();
  const [other] = (await once(server, 'stream')) as [ServerHttp2Stream];
  other.on('error', ignore).respond({ 'content-type': 'application/grpc' });
  const { session } = other;
  mockTimers(t, { apis: ['setInterval'] });
  t.teardown(() => {
    mock.timers.reset();
    session?.destroy();
    client.close();
    server.close();
  });
  let failure: RpcError | null = null;
  unaryCall(client, 5_000, (answered) => client.GetBody({}, answered)).catch(
    (error: unknown) => (failure = error as RpcError),
  );
  const [hanging] = (await once(server, 'stream')) as [ServerHttp2Stream];
  const cancelled = once(hanging, 'close');

  /** @returns the second in which the call failed; null if it still waits */
  const receive = async (bytesPerSecond: number, seconds: number): Promise<number | null> => {
    const message = Buffer.alloc(5 + bytesPerSecond);
    message.writeUInt32BE(bytesPerSecond, 1);
    for (let second = 1; second <= seconds; second++) {
      const awaited = socketsOf(client).bytes + message.length;
      other.write(message);
      while (socketsOf(client).bytes < awaited) await new Promise(setImmediate);
      mock.timers.tick(1_000);
      await new Promise(setImmediate);
      if (failure !== null) return second;
    }
    return null;
  };
  return { receive, cancelled, failure: () => failure };
}

test.serial(
  'a call waits while data arrives, and is cancelled one deadline after the data has stopped',
  async (t) => {
    const { receive, cancelled, failure } = await hangingCall(t);
    t.is(await receive(20_000, 60), null);
    t.is(await receive(0, 60), 5);
    t.like(failure(), { reason: 'DEADLINE_EXCEEDED', detail: 'The node did not answer for 5 s' });
    await cancelled;
  },
);

test.serial('a trickle of small answers hides no call that hangs', async (t) => {
  const { receive } = await hangingCall(t);
  t.is(await receive(500, 60), 6);
});

test.serial('a long transfer of another call hides a call that hangs only for 32 MiB', async (t) => {
  const { receive } = await hangingCall(t);
  t.is(await receive(4 << 20, 60), 13);
});

test.serial('a deadline says in plain words when there never was a connection', async (t) => {
  const server = createTcpServer((socket) => t.teardown(() => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = openClient('taa.v1.LogService', address, credentials.createInsecure());
  mockTimers(t, { apis: ['setInterval'] });
  t.teardown(() => {
    mock.timers.reset();
    client.close();
    server.close();
  });
  const call = unaryCall(client, 5_000, (answered) => client.GetBody({}, answered));
  await once(server, 'connection');
  mock.timers.tick(6_000);
  await t.throwsAsync(call, { message: /^DEADLINE_EXCEEDED: No connection was established in time/ });
});

/** A call with a deadline of 5 s to a name whose look-up is held. The server never answers the call. */
async function callByName(t: ExecutionContext) {
  const server = createServer().on('session', (session) => t.teardown(() => session.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const name = heldName(t);
  const address = `${name.host}:${(server.address() as AddressInfo).port}`;
  const client = openClient('taa.v1.LogService', address, credentials.createInsecure());
  mockTimers(t, { apis: ['setInterval'] });
  t.teardown(() => {
    mock.timers.reset();
    client.close();
    server.close();
  });
  let failure = '';
  unaryCall(client, 5_000, (answered) => client.GetBody({}, answered)).catch(
    (error: unknown) => (failure = (error as RpcError).detail),
  );
  await new Promise(setImmediate);
  const failureAfter = async (ms: number): Promise<string> => {
    mock.timers.tick(ms);
    await new Promise(setImmediate);
    return failure;
  };
  return { name, server, failureAfter };
}

test.serial('a deadline names the look-up, if the name server has not answered', async (t) => {
  const { failureAfter } = await callByName(t);
  t.regex(await failureAfter(5_000), /^The look-up of held\.taa\.test got no answer in time/);
});

test.serial('a node that gets the call just before the deadline has its whole time to answer', async (t) => {
  const { name, server, failureAfter } = await callByName(t);
  t.is(await failureAfter(4_750), '');
  name.answer();
  await once(server, 'stream');
  t.is(await failureAfter(4_750), '');
  t.is(await failureAfter(500), 'The node did not answer for 5 s');
});
