/** Tests that a caller's linearizable read waits through a change of the Raft leader, and fails only without a quorum. */

import test from 'ava';
import { doorsOf } from '../../../../support/node/core/served.js';
import { S, SmallCluster } from '../../../../support/node/core/small-cluster.js';

test('a linearizable read waits through a failover, and fails only without a quorum', async (t) => {
  const cluster = new SmallCluster(49);
  cluster.until(
    () => cluster.nodes.every((node) => node.ready && node.core?.impairments().length === 0),
    60n * S,
    'all are well',
  );
  const { leader } = cluster;
  if (leader === undefined) throw new Error('a leader was expected');
  const others = cluster.nodes.filter((node) => node !== leader);
  const told: string[] = [];
  const read = (who: string, [node] = others): void => {
    if (node === undefined) throw new Error('a node was expected');
    doorsOf(node)
      .log.current()
      .then(
        () => told.push(`${who} ready`),
        (error: unknown) => told.push(`${who} ${String(error).slice(10, 19)}`),
      );
  };
  const settled = () => new Promise((resolve) => setImmediate(resolve));

  cluster.kill(leader);
  read('before it is noticed');
  // An election takes a few milliseconds, so a look every ten could miss it.
  while (others[0]?.core?.raft.status().leader === leader.id) cluster.scheduler.step(Infinity);
  t.is(others[0]?.core?.raft.status().leader, null);
  read('without a leader');
  await settled();
  t.deepEqual(told, [], 'both wait');
  cluster.run(3n * S);
  await settled();
  t.deepEqual([...told].sort(), ['before it is noticed ready', 'without a leader ready']);

  const [last, gone] = others;
  if (gone !== undefined) cluster.kill(gone);
  told.length = 0;
  read('alone', last === undefined ? [] : [last]);
  cluster.run(6n * S);
  await settled();
  t.deepEqual(told, ['alone NO_QUORUM'], 'and not for ever');
});
