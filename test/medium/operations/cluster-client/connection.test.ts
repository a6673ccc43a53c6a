/** Tests how a `Connection` chooses among several nodes, and which error the operator sees when no node can serve a call. */

import { EventEmitter, once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import test from 'ava';
import { followLog } from '#operations/cluster-client/log/follow.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S } from '#base/time/types.js';
import { decode, type CborMap } from '#base/cbor.js';
import { metadataOf } from '#platform/wire/consistency.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { clusterId, testCluster } from '../../../support/platform/pki/material.js';

type Done = (error: RpcError | null, value?: object) => void;

/** Replaces a method of a gRPC client. @param headers those of each answer */
const answering = (answer: (done: Done) => void, headers = metadataOf('current')): never =>
  ((...args: readonly unknown[]) => {
    const call = new EventEmitter();
    queueMicrotask(() => {
      call.emit('metadata', headers);
      answer(args.at(-1) as Done);
    });
    return call;
  }) as never;

test('only the first call waits for a lost node; later calls go to the node that answered', async (t) => {
  const endpoints = ['n0', 'n1', 'n2'].map((node) => ({ node, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  const lost = new Set(['n0']);
  const asked: string[] = [];
  for (const { endpoint, log } of connection.nodes) {
    log.GetEntries = answering((done) => {
      asked.push(endpoint.node);
      if (lost.has(endpoint.node)) done(new RpcError('DEADLINE_EXCEEDED'));
      else done(null, { leaves: [Buffer.of(1)], size: '2' });
    });
    log.Tail = (() => {
      asked.push(`${endpoint.node} tail`);
      return Object.assign(Readable.from([]), { cancel: () => undefined });
    }) as never;
  }
  const reader = openLog(connection);
  for await (const { index } of reader.leaves(0, 2)) t.true(index < 2);
  await followLog(connection, 2, new AbortController().signal, () => undefined);
  t.deepEqual(asked.splice(0), ['n0', 'n1', 'n1', 'n1 tail']);
  lost.add('n1').delete('n0');
  await reader.page(0, 1);
  t.deepEqual(asked, ['n1', 'n0']);
});

test('several questions to all nodes wait only once for a site that never answers', async (t) => {
  const sockets: Socket[] = [];
  const silent = createServer((socket) => sockets.push(socket)).listen(0, '127.0.0.1');
  await once(silent, 'listening');
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const connection = new Connection({ cluster: clusterId, endpoints: [{ node: 'n0', address }], tls });
  t.teardown(() => connection.close());
  const failure = async (deadlineMs: number): Promise<RpcError | undefined> => {
    const [answer] = await connection.callAll('GetStatus', {}, deadlineMs);
    return answer !== undefined && 'error' in answer ? answer.error : undefined;
  };
  const [first] = await Promise.all([failure(50), once(silent, 'connection')]);
  t.is(first?.reason, 'DEADLINE_EXCEEDED');
  t.is(await failure(50), first);
  t.not(await failure(60), first, 'a question with more time is asked');

  silent.close();
  for (const socket of sockets) socket.destroy();
  await t.throwsAsync(connection.call('GetStatus', {}, 60_000));
  t.is((await failure(60))?.reason, 'UNREACHABLE', 'the node is asked again once its connection has changed');
});

test('a log is followed from a record that the first node is still fetching', async (t) => {
  const endpoints = ['n0', 'n1'].map((node) => ({ node, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  const answers = [new RpcError('CATCHING_UP'), { index: '7', leaf: Buffer.of(1) }];
  for (const { log } of connection.nodes) {
    const answer = answers.shift();
    const stream = new Readable({ objectMode: true, read: () => undefined });
    if (answer instanceof RpcError) stream.destroy(answer);
    else for (const message of [answer, null]) stream.push(message);
    log.Tail = (() => Object.assign(stream, { cancel: () => undefined })) as never;
  }
  const followed: number[] = [];
  await followLog(connection, 7, new AbortController().signal, ({ index }) => followed.push(index));
  t.deepEqual(followed, [7]);
});

test('the reading of a log goes on after a lost answer', async (t) => {
  const endpoints = [{ node: 'n0', address: '127.0.0.1:1' }];
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  const answers = [null, new RpcError('DEADLINE_EXCEEDED'), null, new RpcError('NOT_FOUND')];
  for (const { log } of connection.nodes)
    log.GetEntries = answering((done) => {
      done(answers.shift() ?? null, { leaves: [Buffer.of(1)], size: '3' });
    });
  const read: number[] = [];
  const reading = async (): Promise<void> => {
    for await (const { index } of openLog(connection).leaves(0, 3)) read.push(index);
  };
  await t.throwsAsync(reading, { code: 'NOT_FOUND' });
  t.deepEqual(read, [0, 1]);
  answers.push(new RpcError('DEADLINE_EXCEEDED'));
  await t.throwsAsync(reading, { code: 'DEADLINE_EXCEEDED' }, 'whoever never answered is not waited for');
});

test('a read without the header taa-read is refused by name, and another node is asked', async (t) => {
  const endpoints = ['old', 'new'].map((node) => ({ node, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  for (const { endpoint, admin } of connection.nodes) {
    const headers = metadataOf(endpoint.node === 'old' ? null : 'current');
    admin.GetPolicy = answering((done) => done(null, {}), headers);
    admin.SubmitCommand = answering((done) => done(null, { leafIndex: '7' }), headers);
  }
  t.like(
    await connection.call('SubmitCommand', {}),
    { node: 'old' },
    'an order that has acted is no failure',
  );
  t.like(await connection.call('GetPolicy', {}), { node: 'new' });
  connection.setEndpoints(endpoints.slice(0, 1));
  await t.throwsAsync(connection.call('GetPolicy', {}), {
    code: 'NODE_TOO_OLD',
    message: /old does not say/,
  });
});

test('bodies are fetched within the node’s rate limit', async (t) => {
  const connection = new Connection({
    cluster: clusterId,
    endpoints: [{ node: 'n0', address: '127.0.0.1:1' }],
    tls,
  });
  t.teardown(() => connection.close());
  const answers = [new RpcError('RATE_LIMITED'), null, new RpcError('NOT_FOUND')];
  for (const { log } of connection.nodes)
    log.GetBody = answering((done) => {
      done(answers.shift() ?? null, { salt: Buffer.of(1), body: Buffer.of(2) });
    });
  const reader = openLog(connection);
  t.deepEqual(await reader.body(new Uint8Array(32)), { salt: Uint8Array.of(1), body: Uint8Array.of(2) });
  await t.throwsAsync(reader.body(new Uint8Array(32)), { code: 'NOT_FOUND' });
});

const refused = new RpcError('UNREACHABLE', 'No connection established. Last error: connect ECONNREFUSED');
const administrator = { name: 'admin', signer: softwareSigner(generateKey('ecdsa-p256')) };
const tls = testCluster().material('admin', 'admin');

/** What an order comes to when each endpoint fails like this, in this order. */
async function orderWhere(...failures: readonly RpcError[]): Promise<string> {
  const endpoints = failures.map((_, i) => ({ node: `n${i}`, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  connection.nodes.forEach(({ admin }, i) => {
    admin.GetStatus = answering((done) => done(null, { clusterTimeTaiNs: '0' }));
    admin.SubmitCommand = ((...args: readonly unknown[]) =>
      (args.at(-1) as (error?: RpcError) => void)(failures[i])) as never;
  });
  const order = signAndSubmit(connection, administrator, {
    command: 'stopClient',
    device: 'd-0',
    reason: 'x',
  });
  const failed = await order.then(
    () => 'committed',
    (error: unknown) => RpcError.from(error).reason,
  );
  connection.close();
  return failed;
}

test('an order that one node may have taken has an unknown outcome, whatever the others say after it', async (t) => {
  const unknown = new RpcError('OUTCOME_UNKNOWN');
  t.is(await orderWhere(unknown, refused, refused), 'OUTCOME_UNKNOWN');
  t.is(await orderWhere(refused, unknown, refused), 'OUTCOME_UNKNOWN');
  t.is(await orderWhere(new RpcError('DEADLINE_EXCEEDED'), refused), 'OUTCOME_UNKNOWN');
  t.is(await orderWhere(new RpcError('UNREACHABLE', 'Connection dropped'), refused), 'OUTCOME_UNKNOWN');
  t.is(await orderWhere(refused, new RpcError('NO_QUORUM')), 'NO_QUORUM');
  t.is(await orderWhere(refused, refused), 'UNREACHABLE');
  t.is(await orderWhere(unknown, new RpcError('COMMAND_REFUSED')), 'COMMAND_REFUSED');
  const suspended = new RpcError('CREDENTIAL_SUSPENDED');
  t.is(await orderWhere(unknown, suspended), 'OUTCOME_UNKNOWN', 'the order may have been the suspension');
  t.is(await orderWhere(refused, suspended), 'CREDENTIAL_SUSPENDED');
});

test('an order whose outcome is unknown is sent again, unchanged, and its result is reported', async (t) => {
  const connection = new Connection({
    cluster: clusterId,
    endpoints: [{ node: 'n0', address: '127.0.0.1:1' }],
    tls,
  });
  t.teardown(() => connection.close());
  const sent: unknown[] = [];
  for (const { admin } of connection.nodes) {
    admin.GetStatus = answering((done) => done(null, { clusterTimeTaiNs: '0' }));
    admin.SubmitCommand = ((request: unknown, ...args: readonly unknown[]) => {
      const done = args.at(-1) as (error: RpcError | null, value?: object) => void;
      done(sent.push(request) < 3 ? new RpcError('OUTCOME_UNKNOWN') : null, { leafIndex: '7' });
    }) as never;
  }
  const order = { command: 'stopClient', device: 'd-0', reason: 'x' } as const;
  t.like(await signAndSubmit(connection, administrator, order), { leaf: 7 });
  t.deepEqual(sent, [sent[0], sent[0], sent[0]]);
});

test('an order is sent again through a slow election, although the leader has died under it', async (t) => {
  const endpoints = ['n0', 'n1'].map((node) => ({ node, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  const failures = [
    new RpcError('UNREACHABLE', 'Connection dropped'),
    new RpcError('OUTCOME_UNKNOWN'),
    new RpcError('UNREACHABLE', 'No connection established'),
  ];
  for (const { admin } of connection.nodes)
    admin.SubmitCommand = ((...args: readonly unknown[]) => {
      const done = args.at(-1) as (error: RpcError | null, value?: object) => void;
      done(failures.shift() ?? null, { leafIndex: '7' });
    }) as never;
  t.like(await connection.call('SubmitCommand', {}), { node: 'n1', value: { leafIndex: 7n } });
});

/** How often an order is sent to endpoints that always fail like this, each after 5 ms. */
async function sendsWhere(deadlineMs: number, ...failures: readonly RpcError[]): Promise<number> {
  const endpoints = failures.map((_, i) => ({ node: `n${i}`, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  let sends = 0;
  connection.nodes.forEach(({ admin }, i) => {
    admin.SubmitCommand = ((...args: readonly unknown[]) => {
      sends += 1;
      // Blocks, so that the answer comes before the call's own timer on any machine.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
      (args.at(-1) as (error?: RpcError) => void)(failures[i]);
    }) as never;
  });
  await connection.call('SubmitCommand', {}, deadlineMs).catch(() => {});
  connection.close();
  return sends;
}

test('an order gets further rounds only if some node does not know its outcome', async (t) => {
  const unknown = new RpcError('OUTCOME_UNKNOWN');
  const noQuorum = new RpcError('NO_QUORUM');
  t.is(await sendsWhere(600_000, noQuorum, unknown), 8, 'four rounds');
  t.is(await sendsWhere(600_000, refused, noQuorum), 2);
  t.is(await sendsWhere(600_000, refused, refused), 2);
});

test('an order gets no further round after its deadline', async (t) => {
  t.is(await sendsWhere(1, new RpcError('OUTCOME_UNKNOWN'), refused), 2);
});

test('an order does not expire at once when cluster time has stood still for a day', async (t) => {
  const now = taiFromPosixNs(BigInt(Date.now()) * 1_000_000n, builtinLeapTable);
  const day = 86_400n * NS_PER_S;
  const times = [now - 3n * day, now - NS_PER_S, now - 2n * NS_PER_S];
  const endpoints = times.map((_, i) => ({ node: `n${i}`, address: '127.0.0.1:1' }));
  const connection = new Connection({ cluster: clusterId, endpoints, tls });
  t.teardown(() => connection.close());
  let expires = 0n;
  connection.nodes.forEach(({ admin }, i) => {
    admin.GetStatus = answering((done) =>
      done(null, {
        clusterTimeTaiNs: String(times[i]),
      }),
    );
    admin.SubmitCommand = (({ statement }: { statement: Uint8Array }, ...args: readonly unknown[]) => {
      expires = (decode(statement) as CborMap).get('expires') as bigint;
      (args.at(-1) as (error: null, value: object) => void)(null, { leafIndex: '1', raftIndex: '1' });
    }) as never;
  });
  await signAndSubmit(connection, administrator, { command: 'stopClient', device: 'd-0', reason: 'x' });
  t.true(expires > now && expires < now + day, `${expires - now} ns from now`);
});
