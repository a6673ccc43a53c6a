import { Client, credentials as grpcCredentials } from '@grpc/grpc-js';
import test, { type ExecutionContext } from 'ava';
import { channelOptions, clientCredentials } from '#platform/pki/tls.js';
import { listenerNames, methods, type ListenerName } from '#platform/wire/methods.js';
import { roles } from '#evidence/identity.js';
import type { Role } from '#evidence/identity.js';
import { packageDefinition } from '#platform/wire/descriptor.js';
import { openClient } from '#platform/wire/clients.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { nowSeconds, testCluster } from '../../support/platform/pki/material.js';
import { accessOn } from '../../support/rpc/access.js';
import { answerOf, cluster, clusterId, serverIdentity, startFake } from '../../support/rpc/fake-node.js';
import type { TestServers } from '../../support/rpc/fake-node.js';

test('every method of the table exists, and every method of taa.v1 is on some listener', (t) => {
  const defined = Object.values(packageDefinition()).flatMap((definition) =>
    Object.values(definition).flatMap((method: unknown) =>
      typeof method === 'object' && method !== null && 'path' in method ? [String(method.path)] : [],
    ),
  );
  const served = new Set(listenerNames.flatMap((listener) => [...accessOn(listener).keys()]));
  // Reflection is a library's; reflection.test.ts calls it.
  const own = [...served].filter((method) => !method.startsWith('/grpc.reflection.'));
  t.deepEqual(own.sort(), defined.sort());
});

test("a method's name is enough to find its row", (t) => {
  const names = methods
    .filter(({ service }) => service !== 'taa.v1.SubscriberService')
    .map(({ name }) => name);
  t.deepEqual(names, [...new Set(names)]);
});

/** What is not to be forgotten, whatever else the table says. */
test('a client cannot administer, take part in consensus, or read the records of others', (t) => {
  const methodsOf = (role: Role): string[] =>
    listenerNames.flatMap((listener) =>
      [...accessOn(listener)].filter(([, who]) => who.includes(role)).map(([method]) => method),
    );
  const client = methodsOf('client');
  t.false(
    client.some((method) => /AdminService|ConsensusService|LabService|Tail|GetEntries|GetBody/.test(method)),
  );
  for (const role of roles)
    t.is(methodsOf(role).includes('/taa.v1.ConsensusService/Subscribe'), role === 'node');
  t.deepEqual(
    [...accessOn('administration')].filter(([, who]) => who.includes('node')).map(([method]) => method),
    [
      '/grpc.health.v1.Health/Check',
      '/grpc.health.v1.Health/Watch',
      '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
      '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo',
    ],
  );
});

/** Connects with a role. @returns a function that calls a method with an empty message, and gives the reason of the error or OK */
function callerOf(t: ExecutionContext, { servers }: TestServers, listener: ListenerName, role: Role) {
  const client = new Client(
    `127.0.0.1:${servers.ports[listener]}`,
    clientCredentials(cluster.material(role, 'someone'), serverIdentity),
    channelOptions(serverIdentity),
  );
  t.teardown(() => client.close());
  const bytes = (value: Buffer): Buffer => value;
  return async (method: string): Promise<string> => {
    const answer = await answerOf<Buffer>((done) =>
      client.makeUnaryRequest(method, bytes, bytes, Buffer.alloc(0), done),
    );
    return answer instanceof RpcError ? answer.reason : 'OK';
  };
}

for (const listener of listenerNames) {
  test.serial(
    `on the ${listener} listener every role is refused what is not its own, and that is on record`,
    async (t) => {
      const servers = await startFake(t);
      for (const role of roles) {
        const call = callerOf(t, servers, listener, role);
        for (const [method, allowed] of accessOn(listener)) {
          // This node is no laboratory, and serves reflection to nobody.
          if (allowed.includes(role) || method.startsWith('/grpc.reflection.')) continue;
          servers.node.denials.length = 0;
          t.is(await call(method), 'ROLE_NOT_ALLOWED', `${role} ${method}`);
          t.is(servers.node.denials.length, 1);
          t.is(servers.node.denials[0]?.identity, `taa://${clusterId}/${role}/someone`);
          t.is(servers.node.denials[0]?.reason, 'ROLE_NOT_ALLOWED');
        }
      }
    },
  );
}

test.serial('an allowed caller passes the guard', async (t) => {
  const servers = await startFake(t);
  for (const role of roles) {
    for (const listener of listenerNames) {
      const isTold = role !== 'subscriber' && (listener !== 'peers' || role !== 'client');
      const expected = isTold ? 'OK' : 'ROLE_NOT_ALLOWED';
      t.is(await callerOf(t, servers, listener, role)('/grpc.health.v1.Health/Check'), expected);
    }
  }
  t.is(await callerOf(t, servers, 'administration', 'auditor')('/taa.v1.AdminService/GetStatus'), 'OK');
  t.is(await callerOf(t, servers, 'clients', 'client')('/taa.v1.LogService/GetCheckpoint'), 'OK');
  t.deepEqual(
    servers.node.denials.map(({ identity }) => identity),
    ['client', ...listenerNames.map(() => 'subscriber')].map((role) => `taa://${clusterId}/${role}/someone`),
  );
});

test.serial('a method that the listener does not serve is unknown', async (t) => {
  const servers = await startFake(t);
  for (const method of [
    '/taa.v1.AdminService/GetStatus',
    '/taa.v1.ConsensusService/Subscribe',
    '/taa.v1.LogService/Nope',
  ]) {
    t.is(await callerOf(t, servers, 'clients', 'admin')(method), 'METHOD_UNKNOWN');
  }
});

test.serial('a suspended key is refused although its role allows the call', async (t) => {
  const { node, client } = await startFake(t);
  const admin = client('taa.v1.AdminService', 'administration', ['admin', 'alice']);
  t.false((await answerOf((done) => admin.GetStatus({}, done))) instanceof RpcError);
  node.refuse = ({ name }) =>
    name === 'alice' ? { reason: 'CREDENTIAL_SUSPENDED', detail: 'suspended at leaf 12' } : null;
  const answer = await answerOf((done) => admin.GetStatus({}, done));
  t.true(answer instanceof RpcError && answer.reason === 'CREDENTIAL_SUSPENDED');
  t.is((answer as RpcError).detail, 'suspended at leaf 12');
  t.is(node.denials[0]?.reason, 'CREDENTIAL_SUSPENDED');
});

test.serial('a node is told which calls do more than read and submit what people signed', async (t) => {
  const { node, client } = await startFake(t);
  const admin = client('taa.v1.AdminService', 'administration', ['admin', 'alice']);
  node.refuse = (_caller, acts) =>
    acts ? { reason: 'CREDENTIAL_SUSPENDED', detail: 'to be confirmed' } : null;
  const moved = await answerOf((done) => admin.TransferLeadership({}, done));
  t.true(moved instanceof RpcError && moved.reason === 'CREDENTIAL_SUSPENDED');
  t.false((await answerOf((done) => admin.GetStatus({}, done))) instanceof RpcError);
  const submitted = await answerOf((done) => admin.SubmitCommand({}, done));
  t.false(submitted instanceof RpcError && submitted.reason === 'CREDENTIAL_SUSPENDED');
});

test.serial('an identity that calls too often is slowed down, and no other', async (t) => {
  const { client } = await startFake(t, { limits: { callsPerSecond: 0.001, callBurst: 3 } });
  const alice = client('taa.v1.AdminService', 'administration', ['admin', 'alice']);
  const bob = client('taa.v1.AdminService', 'administration', ['admin', 'bob']);
  const outcomes: string[] = [];
  for (let count = 0; count < 5; count += 1) {
    const answer = await answerOf((done) => alice.GetStatus({}, done));
    outcomes.push(answer instanceof RpcError ? answer.reason : 'OK');
  }
  t.deepEqual(outcomes, ['OK', 'OK', 'OK', 'RATE_LIMITED', 'RATE_LIMITED']);
  t.false((await answerOf((done) => bob.GetStatus({}, done))) instanceof RpcError);
});

test.serial('an identity has at most 32 calls open; one that ends makes room for another', async (t) => {
  const { client } = await startFake(t, { limits: { callsPerSecond: 1e9 } });
  const tsa1 = client('taa.v1.LogService', 'clients', ['client', 'tsa-1']);
  const tsa2 = client('taa.v1.LogService', 'clients', ['client', 'tsa-2']);
  const newest = async (log: typeof tsa1): Promise<string> => {
    const answer = await answerOf((done) => log.GetCheckpoint({ minSize: 0 }, done));
    return answer instanceof RpcError ? answer.reason : 'OK';
  };
  // The fake node never publishes its third leaf.
  const waiting = Array.from({ length: 32 }, () => tsa1.GetCheckpoint({ minSize: 3 }, () => undefined));
  t.is(await newest(tsa1), 'RATE_LIMITED');
  t.is(await newest(tsa2), 'OK');
  waiting[0]?.cancel();
  const outcomes: string[] = [];
  while (outcomes.at(-1) !== 'OK' && outcomes.length < 100) outcomes.push(await newest(tsa1));
  t.is(outcomes.at(-1), 'OK');
  for (const call of waiting) call.cancel();
});

const now = nowSeconds();
for (const [what, material, reason] of [
  [
    'a certificate of another cluster under the same root',
    () =>
      cluster.material('client', 'tsa-1', {
        identity: { clusterId: 'other.test', role: 'client', name: 'tsa-1' },
      }),
    'WRONG_CLUSTER',
  ],
  [
    'a certificate that has expired',
    () => cluster.material('client', 'tsa-1', { notBefore: now - 7_200, notAfter: now - 3_600 }),
    'UNREACHABLE',
  ],
  [
    'a certificate that is not yet valid',
    () => cluster.material('client', 'tsa-1', { notBefore: now + 3_600, notAfter: now + 7_200 }),
    'UNREACHABLE',
  ],
  [
    'a certificate of a foreign root',
    () => ({ ...testCluster().material('client', 'tsa-1'), trustAnchors: [cluster.rootDer] }),
    'UNREACHABLE',
  ],
  [
    'a statement-signing certificate',
    () => cluster.material('node', 'n1', { purpose: 'statement' }),
    'UNREACHABLE',
  ],
] as const) {
  test.serial(`${what} gets nothing`, async (t) => {
    const { node, client } = await startFake(t);
    const tsa = client('taa.v1.TimeService', 'clients', material());
    const answer = await answerOf((done) => tsa.GetTime({ nonce: Buffer.alloc(16) }, done));
    t.is(answer instanceof RpcError ? answer.reason : 'OK', reason);
    if (reason === 'WRONG_CLUSTER') t.is(node.denials[0]?.identity, 'taa://other.test/client/tsa-1');
  });
}

test.serial('without TLS, or without a certificate, nothing is answered', async (t) => {
  const { servers } = await startFake(t);
  const address = `127.0.0.1:${servers.ports.clients}`;
  for (const credentials of [
    grpcCredentials.createInsecure(),
    grpcCredentials.createSsl(
      Buffer.from(
        `-----BEGIN CERTIFICATE-----\n${Buffer.from(cluster.rootDer).toString('base64')}\n-----END CERTIFICATE-----\n`,
      ),
      null,
      null,
      { checkServerIdentity: () => undefined },
    ),
  ]) {
    const client = openClient('taa.v1.TimeService', address, credentials, channelOptions(serverIdentity));
    const answer = await answerOf((done) => client.GetTime({ nonce: Buffer.alloc(16) }, done));
    t.is(answer instanceof RpcError ? answer.reason : 'OK', 'UNREACHABLE');
    client.close();
  }
});
