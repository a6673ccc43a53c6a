/**
 * Tests that a real node refuses bad input from the network with a reason, records denied access, and keeps serving other clients.
 * test/quick/rpc shows that every method and role is covered.
 */
import { createPrivateKey, randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeClientConstructor, type Client } from '@grpc/grpc-js';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { LabCluster, type RegisteredClient } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { openAuthority } from '#platform/pki/ca.js';
import { pemContents } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import type { CborMap } from '#base/cbor.js';
import { openClient } from '#platform/wire/clients.js';
import type { SessionResponse__Output } from '#platform/wire/gen/taa/v1/SessionResponse.js';
import type { SessionRequest, SessionResponse } from '#platform/wire/messages.js';
import type { ErrorReason } from '#platform/wire/reasons.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { clockOf, recordsOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { requestToProto, responseFromProto } from '#platform/wire/mapping/session.js';

const NODE = 'tokyo';
const directory = mkdtempSync(join(tmpdir(), 'taa-bad-input-'));
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
const bytes = (value: Buffer): Buffer => value;

let cluster: LabCluster;
let tsa: RegisteredClient;

test.before(async () => {
  cluster = await LabCluster.start({ directory, sites: [NODE], policy: LAB_POLICY });
  tsa = await cluster.register('tsa-1');
  // A node that is ready has a leader, but its clock may still be collecting samples, and serves no time until it has enough.
  await synchronised();
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

// ---- requests to the node ------------------------------------------------------------------------------------------

const server = () => ({ clusterId: cluster.files.plan.clusterId, role: 'node' as const, name: NODE });
type Listener = 'peers' | 'clients' | 'administration';
const addressOf = (listener: Listener): string => `127.0.0.1:${cluster.ports.get(NODE)?.[listener] ?? 0}`;

/** A client with a valid certificate that sends raw bytes. */
function rawClient(t: ExecutionContext, listener: Listener, tls: TlsMaterial): Client {
  const Raw = makeClientConstructor({}, 'Raw');
  const client = new Raw(addressOf(listener), clientCredentials(tls, server()), channelOptions(server()));
  t.teardown(() => client.close());
  return client;
}

function unary(client: Client, method: string, message: Buffer): Promise<Buffer | RpcError> {
  return new Promise((resolve) => {
    client.makeUnaryRequest(
      method,
      bytes,
      bytes,
      message,
      { deadline: Date.now() + 60_000 } as never,
      (error: Error | null, value?: Buffer) => resolve(error ? RpcError.from(error) : (value as Buffer)),
    );
  });
}

/** How a stream ended: null for OK. */
function endOf(stream: NodeJS.EventEmitter): Promise<RpcError | null> {
  return new Promise((resolve) => {
    stream.on('error', (error) => resolve(RpcError.from(error)));
    stream.on('end', () => setTimeout(() => resolve(null), 100));
    stream.on('data', () => undefined);
  });
}

const GET_TIME = '/taa.v1.TimeService/GetTime';
const aQuestion = Buffer.from([0x0a, 0x08, 1, 2, 3, 4, 5, 6, 7, 8]);

/** An honest client is still served. On a busy host the clock may first have to synchronise again. */
async function stillServes(t: ExecutionContext): Promise<void> {
  await synchronised();
  const answer = await unary(rawClient(t, 'clients', tsa.tls), GET_TIME, aQuestion);
  t.false(answer instanceof RpcError, String(answer));
  t.true(cluster.process(NODE).running);
  t.notRegex(readFileSync(cluster.logFile(NODE), 'utf8'), /"stack"|\n\s+at /);
}

function refusedAs(t: ExecutionContext, answer: unknown, reason: ErrorReason, says: RegExp): void {
  t.true(answer instanceof RpcError, String(answer));
  if (!(answer instanceof RpcError)) return;
  t.is(answer.reason, reason, answer.message);
  t.regex(answer.message, says);
}

/** Waits for a record that fits, and returns the first. */
async function recordWhere(what: string, fits: (record: CborMap) => boolean): Promise<CborMap> {
  let found: CborMap | undefined;
  await until(`the record of ${what}`, async () => {
    found = (await recordsOf(cluster, NODE)).find(fits);
    return found !== undefined;
  });
  return found as CborMap;
}

const denialOf = (identity: string, reason: string) =>
  recordWhere(
    `the denial ${reason}`,
    (record) =>
      record.get('type') === 'accessDenied' &&
      record.get('identity') === identity &&
      record.get('reason') === reason,
  );

// ---- messages ------------------------------------------------------------------------------------------------------

test.serial(
  'malformed protobuf with a valid certificate is named as such, on a call and in a session',
  async (t) => {
    const client = rawClient(t, 'clients', tsa.tls);
    refusedAs(t, await unary(client, GET_TIME, Buffer.from([0x0a, 0x7f, 0x01])), 'MALFORMED_MESSAGE', /./);
    const session = client.makeBidiStreamRequest('/taa.v1.TimeService/Session', bytes, bytes);
    session.write(Buffer.alloc(12, 0xff));
    refusedAs(t, await endOf(session), 'MALFORMED_MESSAGE', /./);
    await stillServes(t);
  },
);

test.serial('an oversized message is refused with the limit', async (t) => {
  const client = rawClient(t, 'clients', tsa.tls);
  refusedAs(t, await unary(client, GET_TIME, Buffer.alloc(131_073)), 'MESSAGE_TOO_LARGE', /at most 131072/);
  refusedAs(t, await unary(client, GET_TIME, Buffer.alloc(16 << 20)), 'MESSAGE_TOO_LARGE', /./);
  await stillServes(t);
});

test.serial('a stream that says nothing is ended after five seconds', async (t) => {
  const client = rawClient(t, 'clients', tsa.tls);
  const session = client.makeBidiStreamRequest('/taa.v1.TimeService/Session', bytes, bytes);
  const begun = performance.now();
  refusedAs(t, await endOf(session), 'SESSION_STALLED', /Hello/);
  t.true(performance.now() - begun > 4_900, 'not before');
  await stillServes(t);
});

test.serial(
  'a client that stalls in the middle of an audit is not measured, and may try again',
  async (t) => {
    const client = openClient(
      'taa.v1.TimeService',
      addressOf('clients'),
      clientCredentials(tsa.tls, server()),
      channelOptions(server()),
    );
    t.teardown(() => client.close());
    const stream = client.Session();
    const heard: SessionResponse[] = [];
    stream.on('data', (proto: SessionResponse__Output) => heard.push(responseFromProto(proto)));
    stream.on('error', () => undefined);
    const say = (message: SessionRequest): void => {
      stream.write(requestToProto(message));
    };
    const hear = async <K extends SessionResponse['kind']>(
      kind: K,
    ): Promise<Extract<SessionResponse, { kind: K }>> => {
      const at = (): number => heard.findIndex((message) => message.kind === kind);
      await until(kind, () => at() >= 0);
      return heard.splice(at(), 1)[0] as Extract<SessionResponse, { kind: K }>;
    };
    say({
      kind: 'hello',
      session: new Uint8Array(randomBytes(16)),
      software: 'stalls',
      stopReport: { stop: null },
    });
    await hear('welcome');
    say({ kind: 'auditRequest', request: 1 });
    await hear('probe');
    const outcome = await hear('outcome');
    t.is(outcome.verdict, 'inconclusive');
    t.is(outcome.reason, 'PROBE_TIMEOUT');
    say({ kind: 'auditRequest', request: 2 });
    await hear('probe');
    stream.cancel();
    await stillServes(t);
  },
);

// ---- access --------------------------------------------------------------------------------------------------------

test.serial(
  'a client certificate opens neither administration nor consensus, and each attempt is on record',
  async (t) => {
    for (const [listener, method] of [
      ['administration', '/taa.v1.AdminService/GetStatus'],
      ['peers', '/taa.v1.ConsensusService/Subscribe'],
    ] as const) {
      const answer = await unary(rawClient(t, listener, tsa.tls), method, Buffer.alloc(0));
      refusedAs(
        t,
        answer,
        'ROLE_NOT_ALLOWED',
        new RegExp(`client may not call .* on the ${listener} listener`),
      );
    }
    const record = await denialOf(tsa.identity, 'ROLE_NOT_ALLOWED');
    t.regex(record.get('address') as string, /127\.0\.0\.1:\d+/, 'from where');
    await stillServes(t);
  },
);

test.serial('an auditor may read but not order, and the attempt is on record', async (t) => {
  const auditor = cluster.files.enrol('auditor', 'anna');
  const connection = cluster.connect(auditor);
  t.teardown(() => connection.close());
  const order = signAndSubmit(connection, auditor, {
    command: 'stopClient',
    device: tsa.device,
    reason: 'because',
  });
  const error = await t.throwsAsync(order, { instanceOf: RpcError });
  t.regex(error.message, /SIGNER_UNKNOWN|ROLE_NOT_ALLOWED/);
  t.truthy(
    await recordWhere(
      'the refused order',
      (record) => record.get('type') === 'refused' && record.get('reason') === 'SIGNER_UNKNOWN',
    ),
  );
  t.is((await connection.call('GetStatus', {})).node, NODE);
});

test.serial('a client that is not registered gets PERMISSION_DENIED and a record', async (t) => {
  const stranger = cluster.files.enrol('client', 'tsa-nobody-knows');
  const client = rawClient(t, 'clients', stranger.tls);
  const answer = await unary(client, GET_TIME, aQuestion);
  refusedAs(t, answer, 'CLIENT_NOT_REGISTERED', /tsa-nobody-knows is not registered/);
  t.is((answer as RpcError).status, 7);
  const session = client.makeBidiStreamRequest('/taa.v1.TimeService/Session', bytes, bytes);
  refusedAs(t, await endOf(session), 'CLIENT_NOT_REGISTERED', /register/i);
  t.truthy(await denialOf(stranger.identity, 'CLIENT_NOT_REGISTERED'));
  await stillServes(t);
});

test.serial('a key that was never registered for a known identity is refused, and on record', async (t) => {
  const impostor = certified({ role: 'client', name: tsa.name }, 3600);
  const answer = await unary(rawClient(t, 'clients', impostor), GET_TIME, aQuestion);
  refusedAs(t, answer, 'CREDENTIAL_NOT_REGISTERED', /not registered/);
  t.truthy(await denialOf(tsa.identity, 'CREDENTIAL_NOT_REGISTERED'));
});

/** A new certificate from the cluster's authority, valid for `lifeSeconds` from now. */
function certified(
  holder: { readonly role: 'client' | 'node'; readonly name: string },
  lifeSeconds: number,
  key = generateKey('ecdsa-p256'),
): TlsMaterial {
  const { plan, authorityFile } = cluster.files;
  const root = pemContents(readFileSync(authorityFile, 'utf8'), 'CERTIFICATE')[0] as Uint8Array;
  const authority = openAuthority(
    root,
    softwareSigner(createPrivateKey(readFileSync(join(plan.directory, 'ca.key'), 'utf8'))),
  );
  const now = Math.floor(Date.now() / 1000);
  const chain = [
    authority.issue({
      identity: { clusterId: plan.clusterId, ...holder },
      purpose: 'tls',
      spki: spkiOf(key),
      ipAddresses: ['127.0.0.1'],
      notBefore: now - 1800,
      notAfter: now + lifeSeconds,
    }),
  ];
  return {
    chain,
    key: encodePem('PRIVATE KEY', key.export({ type: 'pkcs8', format: 'der' })),
    trustAnchors: [root],
  };
}

test.serial('an expired client certificate does not get past the handshake', async (t) => {
  const expired = certified({ role: 'client', name: tsa.name }, -60);
  const answer = await unary(rawClient(t, 'clients', expired), GET_TIME, aQuestion);
  refusedAs(t, answer, 'UNREACHABLE', /Check .* that both certificates are valid/);
  await stillServes(t);
});

// ---- garbage at the clock ------------------------------------------------------------------------------------------

const synchronised = (): Promise<void> =>
  until('a synchronised clock', async () => (await clockOf(cluster, NODE)).state === 'synchronised');

async function bound(): Promise<Socket> {
  const socket = createSocket('udp4').unref();
  socket.bind(0, '127.0.0.1');
  await once(socket, 'listening');
  return socket;
}

/** A proxy between node and reference, which sends garbage from the reference's own address before it passes each answer on. */
async function babbler(referencePort: number): Promise<{ readonly port: number; close(): void }> {
  const front = await bound();
  let open = true;
  front.on('message', (question, node) => {
    const behind = createSocket('udp4').unref();
    behind.once('message', (answer) => {
      behind.close();
      if (!open) return;
      for (const length of [0, 48, 1400]) front.send(randomBytes(length), node.port, node.address);
      front.send(answer, node.port, node.address);
    });
    behind.send(question, referencePort, '127.0.0.1');
  });
  return {
    port: front.address().port,
    close: () => {
      open = false;
      front.close();
    },
  };
}

test.serial('garbage UDP at the reference and at the node’s own questions disturbs neither', async (t) => {
  const { reference } = cluster;
  const between = await babbler(reference.port);
  const config = cluster.files.configurations.get(NODE) as string;
  const text = readFileSync(config, 'utf8');
  t.teardown(() => {
    between.close();
    // The node is started again later, and then needs a reference that answers.
    writeFileSync(config, text);
  });
  await cluster.process(NODE).stop();
  writeFileSync(config, text.replace(`127.0.0.1:${reference.port}`, `127.0.0.1:${between.port}`));
  await cluster.startNode(NODE);
  const flood = await bound();
  t.teardown(() => flood.close());
  for (let i = 0; i < 2_000; i += 1) flood.send(randomBytes(i % 100), reference.port, '127.0.0.1');
  await synchronised();
  const before = await clockOf(cluster, NODE);
  let after = before;
  // Late answers put the clock into holdover for a while, which is no disruption.
  await until('a synchronised clock with more samples', async () => {
    after = await clockOf(cluster, NODE);
    const hasMore = Number(after.acceptedSamples) > Number(before.acceptedSamples) + 2;
    return hasMore && after.state === 'synchronised';
  });
  t.is(after.epoch, before.epoch, 'no disruption');
  // The counters are up to a second old.
  await until(
    'rejected packets',
    async () => Number((await clockOf(cluster, NODE)).sources[0]?.rejected) > 0,
  );
  await stillServes(t);
});

// ---- the last story: the node is not needed afterwards -------------------------------------------------------------

test.serial('a server certificate that expires while the node runs is refused by clients', async (t) => {
  const file = join(directory, 'nodes', NODE, 'tls.crt');
  const key = createPrivateKey(readFileSync(join(directory, 'nodes', NODE, 'keys', 'tls.key'), 'utf8'));
  /** On a busy host the start may take longer than the certificate is valid: then it is tried with a longer validity. */
  const startWithLife = async (seconds: number): Promise<number> => {
    await cluster.process(NODE).stop();
    const issued = performance.now();
    const [certificate] = certified({ role: 'node', name: NODE }, seconds, key).chain;
    writeFileSync(file, encodePem('CERTIFICATE', certificate as Uint8Array));
    const started = await cluster.startNode(NODE).then(
      () => true,
      () => false,
    );
    return started ? issued + seconds * 1000 : startWithLife(2 * seconds);
  };
  const expires = await startWithLife(6);
  await sleep(Math.max(0, expires + 1_000 - performance.now()));
  refusedAs(t, await unary(rawClient(t, 'clients', tsa.tls), GET_TIME, aQuestion), 'UNREACHABLE', /expired/i);
});
