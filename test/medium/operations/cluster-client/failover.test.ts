/** Tests failover among three endpoints in every order, when one endpoint never answers. Uses real gRPC and the default deadlines. */

import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DAY } from '#base/time/types.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { Connection, type Endpoint } from '#operations/cluster-client/connection.js';
import { buildingIndex, STILL_FETCHING } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { heldName } from '../../../support/network/held-name.js';
import { cluster, clusterId, startFake } from '../../../support/rpc/fake-node.js';
import { taactl } from '../../../support/taactl/run.js';

const noIndex = new RpcError('CATCHING_UP', buildingIndex(4_096, 9_000_000), {
  missingHistory: { kind: 'indexing', read: 4_096, size: 9_000_000 },
});
const fetching = new RpcError('CATCHING_UP', STILL_FETCHING, { missingHistory: { kind: 'fetching' } });
const limited = new RpcError('RATE_LIMITED');

const everyOrder = <T>([a, b, c]: readonly [T, T, T]): readonly (readonly T[])[] => [
  [a, b, c],
  [a, c, b],
  [b, a, c],
  [b, c, a],
  [c, a, b],
  [c, b, a],
];

/** The address of a port that takes connections, and then either says nothing or hangs up. */
async function lostSite(
  t: ExecutionContext,
  manner: 'silent' | 'hangs up',
  onDial?: (socket: Socket) => void,
): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).resume();
    onDial?.(socket);
    if (manner === 'hangs up') socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A node that answers every call, except that it refuses searches of the log. */
async function refusingNode(t: ExecutionContext, name: string, refusal: RpcError): Promise<Endpoint> {
  const { node, servers } = await startFake(t, { name });
  node.backend.history.records = () => Promise.reject(refusal);
  return { node: name, address: `127.0.0.1:${servers.ports.administration}` };
}

function connect(t: ExecutionContext, endpoints: readonly Endpoint[]): Connection {
  const connection = new Connection({
    cluster: clusterId,
    endpoints,
    tls: cluster.material('auditor', 'eve'),
  });
  t.teardown(() => connection.close());
  return connection;
}

/** Counts the calls that go to a node, on any of its clients. */
function countCalls(connection: Connection, name: string): () => number {
  let calls = 0;
  for (const { admin, log } of connection.nodes.filter(({ endpoint }) => endpoint.node === name))
    for (const channel of [admin.getChannel(), log.getChannel()]) {
      const createCall = channel.createCall.bind(channel);
      channel.createCall = (...args) => {
        calls += 1;
        return createCall(...args);
      };
    }
  return () => calls;
}

const search = (connection: Connection): Promise<string> =>
  connection.call('FindEntries', { start: 0, end: 1, count: 1 }).then(
    ({ node }) => `${node} answers`,
    (error: unknown) => RpcError.from(error).message,
  );

const refusals = [
  ['both build their index', noIndex, noIndex, noIndex],
  ['one builds its index, and one still fetches records', fetching, noIndex, noIndex],
  ['one builds its index, and one limits the rate', noIndex, limited, limited],
] as const;

for (const [what, first, second, expected] of refusals)
  test.serial(`a lost site is waited for once, and hides no refusal of two nodes: ${what}`, async (t) => {
    const orders = everyOrder([
      await refusingNode(t, 'n1', first),
      await refusingNode(t, 'n2', second),
      { node: 'lost', address: await lostSite(t, 'silent') },
    ]);
    const runs = orders.map(async (endpoints) => {
      const order = endpoints.map(({ node }) => node).join();
      const connection = connect(t, endpoints);
      const callsToLost = countCalls(connection, 'lost');
      // The status and the log have a connection each.
      await connection.call('GetStatus', {});
      t.deepEqual(
        [await search(connection), await search(connection)],
        [expected.message, expected.message],
        order,
      );
      const statuses = await connection.callAll('GetStatus', {});
      t.is(statuses.filter((status) => 'value' in status).length, 2, order);
      t.is(callsToLost(), 1, order);
    });
    await Promise.all(runs);
  });

test.serial('a lost site is asked again as soon as it is back', async (t) => {
  const { node, servers } = await startFake(t, { name: 'n2' });
  node.backend.history.records = () => Promise.reject(limited);
  const link = await LinkProxy.start(() => servers.ports.administration);
  t.teardown(() => link.close());
  link.cut();
  const connection = connect(t, [
    { node: 'n2', address: `127.0.0.1:${link.port}` },
    await refusingNode(t, 'n1', noIndex),
  ]);
  t.is(await search(connection), noIndex.message);
  link.resume();
  await until('the refusal of n2', async () => (await search(connection)) === limited.message, 30_000);
});

test.serial('a lost site is waited for again if no other node is there', async (t) => {
  const connection = connect(t, [
    { node: 'lost', address: await lostSite(t, 'silent') },
    { node: 'down', address: await lostSite(t, 'hangs up') },
  ]);
  const callsToLost = countCalls(connection, 'lost');
  for (const calls of [1, 2]) {
    await t.throwsAsync(connection.call('GetStatus', {}, 200));
    t.is(callsToLost(), calls);
  }
});

/** A node without an index, and a folder with one stamped document. */
async function nodeWithoutIndex(t: ExecutionContext) {
  const folder = directoryFor(t);
  const documents = join(folder, 'in');
  const log = new LongLog();
  log.registerUnit();
  log.audits(2);
  log.stamp(documents, 'contract');
  log.audits(20);
  log.wait(3n * DAY);
  log.audits(2);
  const { backend, auditor, subscriber } = await log.listen(t, folder);
  backend.history.records = () => Promise.reject(noIndex);
  return { documents, auditor, subscriber };
}

test.serial('a token is checked without an index while two sites are lost', async (t) => {
  const { documents, auditor, subscriber } = await nodeWithoutIndex(t);
  const silent = `n2=${await lostSite(t, 'silent')}`;
  const down = `n3=${await lostSite(t, 'hangs up')}`;
  const runs = [auditor, subscriber].flatMap((flags) => {
    const at = flags.indexOf('--endpoints') + 1;
    return everyOrder([flags[at], silent, down]).map(async (endpoints) => {
      const { code, err } = await taactl(['check', documents, ...flags.with(at, endpoints.join())]);
      t.is(code, 0, `${endpoints.join()}: ${err}`);
    });
  });
  await Promise.all(runs);
});

test.serial('a site that the discovery of the nodes has found lost is not waited for again', async (t) => {
  const { documents, auditor } = await nodeWithoutIndex(t);
  const dials: Socket[] = [];
  let mostAtOnce = 0;
  const lost = await lostSite(t, 'silent', (socket) => {
    dials.push(socket);
    mostAtOnce = Math.max(mostAtOnce, dials.filter(({ destroyed }) => !destroyed).length);
  });
  const at = auditor.indexOf('--endpoints') + 1;
  const endpoints = `n2=${lost},${auditor[at]?.replace('n1=', '')}`;
  const { code, err } = await taactl(['check', documents, ...auditor.with(at, endpoints)]);
  t.is(code, 0, err);
  t.is(mostAtOnce, 1);
});

/** The node n1 behind a name whose look-up is held. */
async function namedNode(t: ExecutionContext) {
  const { host, answer } = heldName(t);
  const { servers } = await startFake(t, { name: 'n1' });
  return { named: { node: 'n1', address: `${host}:${servers.ports.administration}` }, answer };
}

test.serial('a slow look-up is waited for only if no other node answers, or all are asked', async (t) => {
  const { named, answer } = await namedNode(t);
  const other = await refusingNode(t, 'n2', noIndex);
  const down = { node: 'down', address: await lostSite(t, 'hangs up') };
  const asLast = connect(t, [named, down]).call('GetStatus', {});
  const ofAll = connect(t, [named, other]).callAll('GetStatus', {});
  t.like(await connect(t, [named, other]).call('GetStatus', {}), { node: 'n2' });
  answer();
  t.like(await asLast, { node: 'n1' });
  t.true((await ofAll).every((status) => 'value' in status));
});

test.serial('a silent name server is waited for once, and is named as the cause', async (t) => {
  const { named } = await namedNode(t);
  const connection = connect(t, [named, await refusingNode(t, 'n2', noIndex)]);
  const callsToNamed = countCalls(connection, 'n1');
  for (let round = 0; round < 2; round++) {
    const [status] = await connection.callAll('GetStatus', {});
    t.regex(status && 'error' in status ? status.error.message : '', /look-up of held\.taa\.test/);
    t.is(await search(connection), noIndex.message);
  }
  t.is(callsToNamed(), 1);
});
