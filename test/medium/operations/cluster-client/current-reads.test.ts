/** Tests that reads prefer a node whose state is current. The tests use real gRPC, and control how current each node is. */

import test, { type ExecutionContext } from 'ava';
import { Connection } from '#operations/cluster-client/connection.js';
import type { PossiblyOld } from '#operations/cluster-client/possibly-old.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { OldState } from '#platform/wire/consistency.js';
import { cluster, clusterId, startFake, type FakeNode } from '../../../support/rpc/fake-node.js';

const old = (logSize: number, isWorthRetrying = false): OldState => ({
  logSize,
  ageSeconds: 90,
  isWorthRetrying,
});
const suspended = { reason: 'CREDENTIAL_SUSPENDED', detail: '' } as const;

/** @param states for each node, what its reads come to, one after the other; the last one stays */
async function connect(t: ExecutionContext, ...states: ('current' | OldState)[][]) {
  const nodes = [] as FakeNode[];
  const waits = [] as boolean[];
  const warnings = [] as PossiblyOld[];
  const endpoints = [];
  for (const [at, own] of states.entries()) {
    const { node, servers } = await startFake(t, { name: `n${at + 1}` });
    node.freshness = (needsCheckpoint) => {
      waits.push(needsCheckpoint);
      return Promise.resolve((own.length > 1 ? own.shift() : own[0]) ?? 'current');
    };
    nodes.push(node);
    endpoints.push({ node: `n${at + 1}`, address: `127.0.0.1:${servers.ports.administration}` });
  }
  const tls = cluster.material('auditor', 'eve');
  const connection = new Connection({
    cluster: clusterId,
    endpoints,
    tls,
    onPossiblyOld: (one) => warnings.push(one),
  });
  t.teardown(() => connection.close());
  const read = async (through = connection): Promise<string> => (await through.call('ListPeople', {})).node;
  return { connection, nodes: nodes as [FakeNode, FakeNode], waits, warnings, read };
}

test.serial('a current node answers, although another node has a longer log', async (t) => {
  const { read, warnings } = await connect(t, [old(9)], ['current']);
  t.deepEqual([await read(), warnings], ['n2', []]);
});

test.serial('without a current node, the longest log answers, with one warning for each task', async (t) => {
  const { connection, read, warnings } = await connect(t, [old(7)], [old(9)], [old(8)]);
  t.deepEqual([await read(), await read()], ['n2', 'n2']);
  t.deepEqual(warnings, [{ node: 'n2', ageSeconds: 90 }]);
  t.is(connection.forTask().possiblyOld, null);
});

test.serial('an election causes no warning', async (t) => {
  const { read, warnings } = await connect(t, [old(7, true), old(7, true), 'current']);
  t.deepEqual([await read(), warnings], ['n1', []]);
});

test.serial('"not found" from an old state is marked like any other answer', async (t) => {
  const { connection } = await connect(t, [old(7)]);
  await t.throwsAsync(connection.call('ListClients', { device: 'd-new' }), { code: 'NOT_FOUND' });
  t.like(connection.possiblyOld, { node: 'n1' });
});

test.serial(
  'a suspended person does not read through a node that is cut off, if another node is in reach',
  async (t) => {
    const { read, nodes } = await connect(t, [old(7)], ['current']);
    nodes[1].refuse = () => suspended;
    await t.throwsAsync(read(), { code: 'CREDENTIAL_SUSPENDED' });
  },
);

test.serial('a person is admitted or refused by the state that the node has waited for', async (t) => {
  const {
    read,
    nodes: [node],
  } = await connect(t, ['current']);
  const applyWhileWaiting = (refuse: FakeNode['refuse']): void => {
    node.freshness = () => {
      node.refuse = refuse;
      return Promise.resolve('current');
    };
  };
  applyWhileWaiting(() => suspended);
  await t.throwsAsync(read(), { code: 'CREDENTIAL_SUSPENDED' });
  applyWhileWaiting(() => null);
  t.is(await read(), 'n1');
});

test.serial(
  'status, old records, comparisons of nodes and a local connection wait for nothing',
  async (t) => {
    const { connection, read, waits } = await connect(t, ['current'], ['current']);
    const log = openLog(connection);
    await Promise.all([
      connection.call('GetStatus', {}),
      log.page(0, 3),
      connection.callAll('ListPeople', {}),
      read(connection.forTask({ isLocal: true })),
    ]);
    t.deepEqual(waits, []);
    await log.size();
    await log.page(0, 4);
    await log.checkpoint();
    t.deepEqual(waits, [false, false, true], 'the size, a range beyond the log, and a checkpoint');
  },
);

test.serial('a late answer of the first node does not undo the choice of another', async (t) => {
  const { connection, read } = await connect(t, ['current'], ['current']);
  const late = read();
  connection.preferNode('n2');
  t.deepEqual([await late, await read()], ['n1', 'n2']);
});
