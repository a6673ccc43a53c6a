/** Tests, in a simulated cluster, that leadership moves to the preferred site and returns there, but never to a node whose clock serves no time. */

import test from 'ava';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

/** A cluster in which the site of a node that follows was just preferred, and that node. */
function preferring(
  seed: number,
  options: ConstructorParameters<typeof SmallCluster>[1] = {},
): { readonly cluster: SmallCluster; readonly preferred: SmallNode } {
  const cluster = new SmallCluster(seed, options);
  cluster.begin();
  const preferred = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.order({ command: 'preferSite', site: `site${preferred.id.slice(1)}` }, 5);
  return { cluster, preferred };
}

test('leadership moves to the preferred site, and returns there when its node is back', (t) => {
  const { cluster, preferred } = preferring(51);
  const leads = (): boolean => cluster.leader === preferred;
  cluster.until(leads, 30n * S, 'the preferred node leads');
  cluster.kill(preferred);
  cluster.until(() => cluster.leader !== undefined, 10n * S, 'another one leads');
  cluster.boot(preferred);
  cluster.until(leads, 60n * S, 'the preferred node leads again');

  cluster.order({ command: 'preferSite', site: null }, 6);
  cluster.run(5n * S);
  const priorities = preferred.core?.raft.membership().membership.voters.map(({ priority }) => priority);
  t.deepEqual(priorities, [0, 0, 0]);
  t.true(leads(), 'it has no reason to go');
});

test('a preferred node does not become leader while its clock serves no time', (t) => {
  const { cluster, preferred } = preferring(52);
  cluster.kill(preferred);
  preferred.host.reachable = false;
  cluster.boot(preferred);
  for (let second = 0; second < 90; second++) {
    cluster.run(S);
    t.not(cluster.leader?.id, preferred.id);
  }
  preferred.host.reachable = true;
  cluster.until(() => cluster.leader === preferred, 90n * S, 'it leads once its clock serves');
});

test('a preferred node is handed leadership only when its ledger is whole, as a learner is made a voter only then', (t) => {
  const { cluster, preferred } = preferring(53, { pullRate: 4000 });
  cluster.kill(preferred);
  const reached = preferred.disk.durableEntries.length;
  cluster.append(1200, 40);
  const others = cluster.nodes.filter((node) => node !== preferred);
  cluster.until(
    () => {
      cluster.append(5, 1);
      return others.every(({ core }) => (core?.raft.status().firstIndex ?? 0) > reached);
    },
    60n * S,
    'the others trim their logs',
  );
  cluster.boot(preferred);
  const isWhole = (): boolean => preferred.core?.catchUp.ledgerComplete === true;
  const hasSnapshot = (): boolean => preferred.ready && preferred.core?.catchUp.behind === false;
  cluster.until(() => hasSnapshot() && !isWhole(), 120n * S, 'it has a snapshot, and lacks records');
  let seconds = 0;
  for (; !isWhole(); seconds++) {
    t.not(cluster.leader?.id, preferred.id);
    cluster.run(S);
  }
  t.true(seconds > 20, `${seconds} s: long enough to be handed leadership`);
  cluster.until(() => cluster.leader === preferred, 90n * S, 'it leads once its ledger is whole');
});
