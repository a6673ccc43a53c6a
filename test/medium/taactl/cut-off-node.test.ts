/** Tests streaming and listing commands when the first endpoint of `taactl` is a node that still responds but is partitioned from its peers. */

import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { Connection } from '#operations/cluster-client/connection.js';
import { followLog } from '#operations/cluster-client/log/follow.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { cluster, clusterId, startFake, type FakeNode } from '../../support/rpc/fake-node.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

const cutOff = (node: FakeNode): void => {
  node.freshness = () =>
    Promise.resolve({ logSize: node.backend.log.size(), ageSeconds: 60, isWorthRetrying: false });
};

/** Both nodes begin with three records. */
async function following(t: ExecutionContext) {
  const nodes = [await startFake(t, { name: 'n1' }), await startFake(t, { name: 'n2' })] as const;
  const endpoints = nodes.map(({ servers }, i) => ({
    node: `n${i + 1}`,
    address: `127.0.0.1:${servers.ports.administration}`,
  }));
  const connection = new Connection({
    cluster: clusterId,
    endpoints,
    tls: cluster.material('admin', 'admin'),
  });
  const taken = [] as number[];
  const warnings = [] as string[];
  const ended = new AbortController();
  const done = followLog(connection, 1, ended.signal, ({ index }) => taken.push(index), {
    warn: (text) => warnings.push(text),
    checkEveryMs: 20,
  });
  const end = (): Promise<void> => (ended.abort(), done);
  t.teardown(() =>
    end()
      .finally(() => connection.close())
      .catch(() => undefined),
  );
  await until('the first records', () => taken.length === 2);
  return { nodes, first: nodes[0].node, second: nodes[1].node, taken, warnings, done, end };
}

test('a stream goes on at a current node, without a gap or a repetition', async (t) => {
  const { first, second, taken, warnings, end } = await following(t);
  for (const node of [first, second]) node.append(Uint8Array.of(3));
  cutOff(first);
  for (const leaf of [4, 5]) second.append(Uint8Array.of(leaf));
  await until('the records of the majority', () => taken.includes(5));
  await end();
  t.deepEqual([taken, warnings], [[1, 2, 3, 4, 5], []]);
});

test('a stream goes on at another node if its own stops', async (t) => {
  const { nodes, second, taken, done } = await following(t);
  await nodes[0].servers.close(0);
  second.append(Uint8Array.of(3));
  await Promise.race([done, until('the next record', () => taken.includes(3))]);
  t.deepEqual(taken, [1, 2, 3]);
});

test('a stream warns once while no node is current, and says when one is again', async (t) => {
  const { first, second, taken, warnings } = await following(t);
  for (const node of [first, second]) cutOff(node);
  await until('the warning', () => warnings.length > 0);
  second.freshness = () => Promise.resolve('current');
  second.append(Uint8Array.of(3));
  await until('the next record', () => taken.includes(3));
  t.regex(warnings.join('\n'), /^this may be out of date: n\d cannot prove.*\nn2 is current[^\n]*$/);
});

test('a stream ends with an error when no node answers any more', async (t) => {
  const { nodes, done } = await following(t);
  const failure = t.throwsAsync(done, { code: 'UNREACHABLE' });
  await Promise.all(nodes.map(({ servers }) => servers.close(0)));
  await failure;
});

test('node list shows the members of a current node, although a deposed leader comes first', async (t) => {
  const { first, second, ask } = await twoNodes(t);
  const status = first.backend.admin.status();
  first.backend.admin.status = () => ({
    ...status,
    role: 'RAFT_ROLE_LEADER',
    term: '4',
    membershipVersion: '1',
  });
  second.backend.admin.status = () => ({
    ...status,
    node: 'n2',
    role: 'RAFT_ROLE_FOLLOWER',
    term: '5',
    membershipVersion: '2',
  });
  cutOff(first);
  const listed = await ask('node', 'list', '-o', 'json');
  t.like(listed.json(), { seenBy: 'n2', membership: { version: '2' } });
  t.notRegex(listed.err, /out of date/);
});

test('every list warns if no node can prove that it is current', async (t) => {
  const { first, second, ask } = await twoNodes(t);
  for (const node of [first, second]) cutOff(node);
  const lists = [
    'approval',
    'client',
    'document',
    'doubt',
    'node',
    'notice',
    'person',
    'practice',
    'register',
    'report',
    'service',
    'subscriber',
  ];
  for (const command of [
    ...lists.map((group) => `${group} list`),
    'audit tail',
    `clock diagram --svg ${join(directoryFor(t), 'clocks.svg')}`,
    'clock leap',
    'expiry',
    'policy show',
  ])
    t.regex(
      (await ask(...command.split(' '))).err,
      /this may be out of date.*taactl status says why/,
      command,
    );
});
