/** Tests, in a simulated cluster, that an alarm is raised if a leader changes the voters without an order. */

import test from 'ava';
import type { NodeCore } from '#node/core/node.js';
import { S, SmallCluster } from '../../../../support/node/core/small-cluster.js';

test('the leader and its follower raise an alarm when a voter is dropped without an order', (t) => {
  const cluster = new SmallCluster(61);
  cluster.begin();
  const alarms = (): string[] => cluster.notices.filter((notice) => notice.includes(' MEMBERSHIP_ANOMALY '));
  t.deepEqual(alarms(), []);

  const { raft } = cluster.leader?.core as NodeCore;
  const dropped = cluster.nodes.find((node) => node !== cluster.leader)?.id;
  const { membership } = raft.membership();
  const voters = membership.voters.filter(({ id }) => id !== dropped);
  raft.changeMembership({ ...membership, voters }, () => undefined);
  cluster.run(5n * S);
  for (const { id } of voters)
    t.true(
      alarms().some((alarm) => alarm.startsWith(`${id} `)),
      cluster.notices.join('\n'),
    );
});
