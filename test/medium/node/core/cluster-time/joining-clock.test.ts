/** Tests, in a simulated cluster, that a member which was added by an order but has not joined yet does not count in the comparison of clocks. */

import test from 'ava';
import { makeGenesis, memberNamed } from '../../../../support/simulation/genesis.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

test('a node that is alone still tells the time after a restart while another one has yet to join', (t) => {
  const cluster = new SmallCluster(61, {}, makeGenesis(1, 'reference', 5));
  const [alone] = cluster.nodes as [SmallNode];
  const behind = (): bigint => {
    cluster.append(1, 1);
    return (alone.clock?.reading().earliest ?? 0n) - (alone.core?.clusterTimeNow ?? 0n);
  };
  cluster.until(() => behind() < S, 90n * S, 'it tells the time');
  cluster.order({ command: 'addNode', member: memberNamed('n2') }, 1);
  cluster.kill(alone);
  cluster.scheduler.after(Number(60n * S), () => cluster.boot(alone));
  cluster.run(180n * S);
  t.true(behind() < S);
});
