/** Tests that malformed requests, and ports that cannot be opened, give an error with cause and remedy, and harm nothing else. */

import { connect as connectTls } from 'node:tls';
import { once } from 'node:events';
import { makeClientConstructor } from '@grpc/grpc-js';
import type { Client } from '@grpc/grpc-js';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { channelOptions, clientCredentials, secureContextOptions } from '#platform/pki/tls.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { startServers } from '#rpc/server.js';
import { listenerNames, type ListenerName } from '#platform/wire/methods.js';
import type { LabBackend } from '#rpc/backend.js';
import type { Role } from '#evidence/identity.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { Random } from '../../support/evidence/random.js';
import { accessOn } from '../../support/rpc/access.js';
import {
  answerOf,
  cluster,
  clusterId,
  endOf,
  fakeNode,
  serverIdentity,
  unobserved,
  startFake,
} from '../../support/rpc/fake-node.js';
import type { TestServers } from '../../support/rpc/fake-node.js';

const bytes = (value: Buffer): Buffer => value;

/** A client that sends whatever bytes it is given. */
function rawClient(
  t: ExecutionContext,
  { servers }: TestServers,
  listener: ListenerName,
  role: Role,
): Client {
  const Raw = makeClientConstructor({}, 'Raw');
  const client = new Raw(
    `127.0.0.1:${servers.ports[listener]}`,
    clientCredentials(cluster.material(role, 'raw'), serverIdentity),
    channelOptions(serverIdentity),
  );
  t.teardown(() => client.close());
  return client;
}

const unaryRaw = (client: Client, method: string, message: Buffer): Promise<Buffer | RpcError> =>
  answerOf<Buffer>((done) => client.makeUnaryRequest(method, bytes, bytes, message, done));

const getTime = '/taa.v1.TimeService/GetTime';

for (const [what, message] of [
  ['a field that is longer than the message', Buffer.from([0x0a, 0x7f, 0x01])],
  ['a number without an end', Buffer.alloc(12, 0xff)],
  ['a wire type that does not exist', Buffer.from([0x0f])],
  ['field number zero', Buffer.from([0x00, 0x00])],
] as const) {
  test.serial(`malformed protobuf is named as such: ${what}`, async (t) => {
    const fake = await startFake(t);
    const answer = await unaryRaw(rawClient(t, fake, 'clients', 'client'), getTime, message);
    t.true(answer instanceof RpcError);
    t.is((answer as RpcError).reason, 'MALFORMED_MESSAGE');
    t.is((answer as RpcError).status, 3);
    t.deepEqual(fake.node.denials, []);
  });
}

test.serial('a well-formed message with a field out of range names the field and its range', async (t) => {
  const fake = await startFake(t);
  const answer = await unaryRaw(
    rawClient(t, fake, 'clients', 'client'),
    getTime,
    Buffer.from([0x0a, 0x01, 0x00]),
  );
  t.true(answer instanceof RpcError && answer.reason === 'MALFORMED_MESSAGE');
  t.regex((answer as RpcError).message, /nonce: it has 8–32 bytes, not 1/);
});

test.serial('malformed bytes end a session, and its stream only', async (t) => {
  const fake = await startFake(t);
  const client = rawClient(t, fake, 'clients', 'client');
  const stream = client.makeBidiStreamRequest('/taa.v1.TimeService/Session', bytes, bytes);
  stream.write(Buffer.from([0x0a, 0x7f]));
  t.is((await endOf(stream))?.reason, 'MALFORMED_MESSAGE');
  const answer = await unaryRaw(client, getTime, Buffer.from([0x0a, 0x08, ...Array<number>(8).fill(1)]));
  t.false(answer instanceof RpcError);
});

/** Sends one message, whatever kind of call the method is. A stream that is accepted has no end, so its first answer is enough. */
async function refusalOfOne(client: Client, method: string, message: Buffer): Promise<RpcError | null> {
  const stream = client.makeBidiStreamRequest(method, bytes, bytes);
  stream.end(message);
  const answered = new Promise<null>((resolve) => stream.once('data', () => resolve(null)));
  const refusal = await Promise.race([answered, endOf(stream)]);
  stream.cancel();
  return refusal;
}

for (const listener of listenerNames)
  test.serial(
    `random bytes on every method for ${listener} cause no internal error, and the node keeps running`,
    async (t) => {
      const fake = await startFake(t, { lab: { append: (_records, done) => done({ firstLeaf: 0 }) } });
      const random = new Random(20261124);
      const clientFor = (method: string) =>
        rawClient(t, fake, listener, accessOn(listener).get(method)?.[0] ?? 'admin');
      for (const method of accessOn(listener).keys()) {
        const client = clientFor(method);
        for (let round = 0; round < 4; round += 1) {
          const message = Buffer.from(random.bytes(1 + random.below(64)));
          const refusal = await refusalOfOne(client, method, message);
          // Reflection is a library's, and answers as gRPC does by default. Only a laboratory serves it.
          if (method.startsWith('/grpc.reflection.')) continue;
          t.not(refusal?.reason, 'INTERNAL', `${method}: ${refusal?.message}`);
        }
        client.close();
      }
      const check = '/grpc.health.v1.Health/Check';
      t.false((await unaryRaw(clientFor(check), check, Buffer.alloc(0))) instanceof RpcError);
    },
  );

test.serial(
  'a message over 128 KiB of a client is refused with the limit; far over it, the transport refuses it',
  async (t) => {
    const fake = await startFake(t);
    const client = rawClient(t, fake, 'clients', 'client');
    const little = await unaryRaw(client, getTime, Buffer.alloc(128 * 1024 + 1));
    t.true(little instanceof RpcError && little.reason === 'MESSAGE_TOO_LARGE');
    t.regex((little as RpcError).message, /131073 bytes, at most 131072/);
    const large = await unaryRaw(client, getTime, Buffer.alloc(8 * 1024 * 1024));
    t.true(large instanceof RpcError && large.reason === 'MESSAGE_TOO_LARGE', String(large));
    t.false((large as RpcError).retryable);
  },
);

test.serial(
  'only a laboratory accepts long appends, so that they cannot fill the memory of another cluster',
  async (t) => {
    const refusalOf = async (options: { readonly lab?: LabBackend }): Promise<string> => {
      const admin = rawClient(t, await startFake(t, options), 'administration', 'admin');
      return String(await unaryRaw(admin, '/taa.v1.AdminService/GetStatus', Buffer.alloc(5 * 1024 * 1024)));
    };
    // Read whole and then refused by the service, or refused by the transport before it was read.
    t.regex(await refusalOf({ lab: { append: () => undefined } }), /5242880 bytes, at most 2359296/);
    t.regex(await refusalOf({}), /larger than max.*4718592/);
  },
);

test.serial('half of a character in a refusal does not end the node', async (t) => {
  const fake = await startFake(t);
  const client = rawClient(t, fake, 'clients', 'client');
  for (const detail of [`${'a'.repeat(599)}😀`, '\ud83d and more', 'well \ude00'])
    t.notThrows(() => encodeURI(new RpcError('NOT_FOUND', detail).message));
  const name = Buffer.from(`${'a'.repeat(599)}😀`);
  // Field 1, as a string of 603 bytes.
  const question = Buffer.concat([Buffer.from([0x0a, 0xdb, 0x04]), name]);
  for (let round = 0; round < 2; round += 1) {
    const answer = await unaryRaw(client, '/grpc.health.v1.Health/Check', question);
    t.is((answer as RpcError).reason, 'MALFORMED_MESSAGE');
  }
});

test.serial('bytes that are not HTTP/2 end their own connection only', async (t) => {
  const fake = await startFake(t);
  const socket = connectTls({
    ...secureContextOptions(cluster.material('client', 'raw')),
    host: '127.0.0.1',
    port: fake.servers.ports.clients,
    ALPNProtocols: ['h2'],
    checkServerIdentity: () => undefined,
  });
  await once(socket, 'secureConnect');
  socket.on('error', () => undefined);
  socket.resume();
  socket.write(Buffer.alloc(4_096, 'GET / HTTP/1.1\r\n'));
  await once(socket, 'close');
  const answer = await unaryRaw(
    rawClient(t, fake, 'clients', 'client'),
    '/grpc.health.v1.Health/Check',
    Buffer.alloc(0),
  );
  t.false(answer instanceof RpcError);
});

for (const listener of ['clients', 'metrics'] as const) {
  test.serial(
    `a port in use (${listener}) is told with address and remedy, and nothing stays open`,
    async (t) => {
      const running = await startFake(t);
      const taken = running.servers.ports[listener] ?? 0;
      const any = { host: '127.0.0.1', port: 0 };
      const tls = cluster.material('node', 'n1');
      const peers = createPeerNetwork({
        node: 'n1',
        clusterId,
        genesisHash: new Uint8Array(32),
        incarnation: new Uint8Array(16),
        peers: [],
        tls,
      });
      const error = await t.throwsAsync(
        startServers({
          listen: {
            peers: any,
            clients: any,
            administration: any,
            metrics: any,
            [listener]: { host: '127.0.0.1', port: taken },
          },
          clusterId,
          tls,
          backend: fakeNode().backend,
          peers,
          ...unobserved,
          unready: () => [],
        }),
        { code: 'LISTEN_FAILED' },
      );
      t.regex(
        error.message,
        new RegExp(
          `^cannot listen on 127\\.0\\.0\\.1:${taken} for ${listener}: the port is in use; .* \\(listen\\.${listener}\\)$`,
        ),
      );
    },
  );
}
