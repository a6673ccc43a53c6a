/** Tests with real processes that a TSA gets audit certificates, also after the leader is killed and after all nodes restart. */

import { join } from 'node:path';
import test from 'ava';
import { auditDirectory } from '#operations/auditor/offline/audit.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { leaderOf, timeOf, wholeLog } from '../../support/cluster/one-node.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

test('a TSA gets certificates through a failover and a restart, and an auditor accepts the log', async (t) => {
  const directory = join(directoryFor(t, 'failover-'), 'cluster');
  const cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
  t.teardown(() => cluster.close());
  const holder = await cluster.register('tsa');
  const tsa = cluster.connectTsa(holder);
  t.teardown(() => tsa.close());
  let certificates = 0;
  tsa.on('certificate', () => certificates++);
  tsa.on('error', () => undefined);
  /** Two, because one may have been under way already. */
  const moreCertificates = async (when: string): Promise<void> => {
    const wanted = certificates + 2;
    await until(`certificates ${when}`, () => certificates >= wanted);
  };
  await moreCertificates('from three nodes');

  const killed = await leaderOf(cluster);
  await cluster.process(killed).kill();
  await moreCertificates('without the first leader');
  const successor = await leaderOf(cluster);
  t.not(successor, killed);
  const acknowledged = await wholeLog(cluster, successor);

  const last = cluster.names.find((name) => name !== killed && name !== successor) ?? '';
  const isUncertified = async (): Promise<boolean> => (await timeOf(cluster, last, holder)).uncertified;
  await until('certified time from two nodes', async () => !(await isUncertified()));
  await cluster.process(successor).kill();
  await until('uncertified time from the last node', isUncertified);
  await cluster.process(last).kill();
  await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
  await moreCertificates('after the restart');
  await until('the first leader to catch up', async () => {
    return (await wholeLog(cluster, killed)).length > acknowledged.length;
  });
  const hex = (leaves: readonly Uint8Array[]): string[] =>
    leaves.map((leaf) => Buffer.from(leaf).toString('hex'));
  t.deepEqual(hex(await wholeLog(cluster, killed)).slice(0, acknowledged.length), hex(acknowledged));

  await cluster.process(killed).stop();
  t.deepEqual((await auditDirectory({ path: cluster.dataDirectory(killed), genesis: null })).findings, []);
});
