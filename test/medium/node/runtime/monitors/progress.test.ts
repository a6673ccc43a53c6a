/** Tests the findings and the readiness of simulated nodes whose disks hang or are slow, so that commits stall or slow down. */

import test from 'ava';
import { MonitoredCluster } from '../../../../support/simulation/health/cluster.js';
import type { Site } from '../../../../support/simulation/health/site.js';
import { MS } from '../../../../support/simulation/units.js';

function threeSites() {
  const cluster = new MonitoredCluster(1);
  const leader = cluster.leader as Site;
  const [one, other] = cluster.sites.filter((site) => site !== leader) as [Site, Site];
  const sitesBut = (spare: Site) =>
    cluster.sites.filter((site) => site !== spare).map(({ node }) => node.core?.site);
  return { cluster, leader, one, other, sitesBut };
}

test('an idle cluster finds a frozen volume without a record, and counts on the other two sites', (t) => {
  const { cluster, leader, one, other, sitesBut } = threeSites();
  const size = leader.node.core?.ledger.size;
  one.freeze();
  cluster.run(19);
  t.deepEqual(cluster.findings, []);
  cluster.run(7);
  t.deepEqual([leader.unready, one.unready, other.unready], [[], ['DISK_STALLED'], []]);
  t.deepEqual(leader.criticalSites, sitesBut(one));
  t.is(leader.node.core?.ledger.size, size);
});

test('no node is ready while both followers are frozen, the leader stays, and no finding outlasts the fault', (t) => {
  const { cluster, leader, one, other } = threeSites();
  for (const site of [one, other]) site.freeze();
  cluster.startTsas();
  cluster.run(23);
  t.deepEqual(
    [leader.unready, one.unready, other.unready],
    [['WORK_STALLED'], ['DISK_STALLED'], ['DISK_STALLED']],
  );
  t.is(cluster.leader, leader);
  cluster.heal();
  cluster.run(5);
  t.deepEqual(cluster.findings, []);
});

for (const file of ['log', 'ledger', 'witness'] as const)
  test(`a node whose ${file} hangs on a sound volume is not ready`, (t) => {
    const { cluster, one } = threeSites();
    one.hungFiles.add(file);
    cluster.startTsas();
    cluster.run(26);
    t.true(one.unready.includes('DISK_STALLED'));
  });

test('slow disks on which commits advance make no node unready, but cannot be counted on for an election', (t) => {
  const { cluster, leader, one, other } = threeSites();
  for (const { node } of [one, other]) node.disk.faults.stall = 800 * MS;
  cluster.startTsas();
  for (let second = 0; second < 30; second += 1) {
    cluster.run(1);
    t.deepEqual(
      cluster.sites.flatMap(({ unready }) => unready),
      [],
    );
  }
  t.true(one.findings.includes('DISK_SLOW'));
  t.true(leader.criticalSites.includes(leader.node.core?.site ?? ''));
});

test('a member without its issuing key still keeps the majority, and one without its log key does not', (t) => {
  const { cluster, leader, one, sitesBut } = threeSites();
  one.brokenKeys.set('issuing', 'absent');
  cluster.run(12);
  t.deepEqual([one.unready, leader.criticalSites], [['SIGNER_UNAVAILABLE'], []]);
  one.brokenKeys.set('log', 'absent');
  cluster.run(12);
  t.deepEqual(leader.criticalSites, sitesBut(one));
});

test('no node is ready while the volumes of both followers thaw only for a moment every 12 s', (t) => {
  const { cluster, leader, one, other } = threeSites();
  cluster.startTsas();
  for (const site of [one, other]) site.stutter(12_000 * MS, 5 * MS);
  cluster.run(26);
  for (let second = 0; second < 14; second += 1) {
    cluster.run(1);
    t.deepEqual(leader.unready, ['WORK_STALLED']);
  }
  t.is(cluster.leader, leader);
  cluster.heal();
  cluster.run(15);
  t.deepEqual(cluster.findings, []);
});
