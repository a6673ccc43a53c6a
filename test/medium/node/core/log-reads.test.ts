/** Tests, in a simulated cluster, that a person's read of other people's data is recorded in the log, even if the node cannot commit at that time. */

import test from 'ava';
import { S, SmallCluster } from '../../../support/node/core/small-cluster.js';

const eve = { identity: 'taa://taa.test/auditor/eve', address: '192.0.2.7:4711' };

const countsIn = (cluster: SmallCluster): readonly number[] =>
  cluster.records('logRead').map((record) => Number(record.get('count')));

test('the first of many reads is recorded at once, and only once', (t) => {
  const cluster = new SmallCluster(5);
  cluster.begin();
  for (let read = 0; read < 3; read += 1) cluster.node('n3').core?.logRead(eve);
  cluster.run(5n * S);
  t.deepEqual(countsIn(cluster), [1]);
  cluster.run(90n * S);
  t.deepEqual(countsIn(cluster), [1]);
});

test('a read at a node that is cut off for minutes is recorded when the node is back', (t) => {
  const cluster = new SmallCluster(5);
  cluster.begin();
  const links = ['n1>n3', 'n3>n1', 'n2>n3', 'n3>n2'];
  cluster.network.cut(links);
  cluster.node('n3').core?.logRead(eve);
  cluster.run(150n * S);
  cluster.network.mend(links);
  cluster.run(30n * S);
  t.deepEqual(countsIn(cluster), [1]);
});
