/** What simulated nodes report of the service as their TSAs see it. */

import test from 'ava';
import type { NodeCore } from '#node/core/node.js';
import { SHUT_DOWN } from '#state-machine/audits/sessions.js';
import { orderCommand, registrationOf } from '../../../../support/simulation/genesis.js';
import { LEASE_S, MonitoredCluster } from '../../../../support/simulation/health/cluster.js';
import type { Site } from '../../../../support/simulation/health/site.js';

function served() {
  const cluster = new MonitoredCluster(1);
  cluster.startTsas();
  cluster.run(4);
  const leader = cluster.leader as Site;
  const [one, other] = cluster.sites.filter((site) => site !== leader) as [Site, Site];
  const reporting = () => cluster.sites.map((site) => site.reportsLostService);
  return { cluster, leader, one, other, reporting };
}

const ALL = [true, true, true];
const NONE = [false, false, false];

test('a firewall before every client port is a loss of service until the TSAs are back, and every node stays ready', (t) => {
  const { cluster, leader, reporting } = served();
  t.like(leader.service, { expected: 3, leased: 3 });
  for (const site of cluster.sites) site.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
  t.like(leader.service, { expected: 3, leased: 0 });
  t.deepEqual(reporting(), ALL);
  t.regex(leader.board.active('SERVICE_LOST')[0]?.message ?? '', /^3 of 3 TSAs have lost their leases/);
  t.deepEqual(
    cluster.sites.flatMap(({ unready }) => unready),
    [],
  );
  for (const site of cluster.sites) site.startServiceMonitor();
  cluster.run(6);
  t.deepEqual(reporting(), ALL);
  cluster.heal();
  cluster.run(20);
  t.deepEqual(cluster.findings, []);
});

test('a dismissed loss of service stays a note beyond a restart, until the TSAs are back', (t) => {
  const { cluster, leader } = served();
  for (const site of cluster.sites) cluster.switchedOff.add(site);
  cluster.run(LEASE_S + 40);
  leader.board.dismiss(leader.board.dismissible('SERVICE_LOST'), 'an operator', 'the TSAs have moved');
  leader.startServiceMonitor();
  cluster.run(40);
  t.like(leader.board.shown, [{ subject: 'SERVICE_LOSS_DISMISSED', isNote: true }]);
  t.false(leader.reportsLostService);
  cluster.heal();
  cluster.run(20);
  t.deepEqual(leader.board.shown, []);
});

/** The TSA of this site is switched off, and its node records that the TSA said so. */
function shutDown(cluster: MonitoredCluster, site: Site): void {
  cluster.switchedOff.add(site);
  cluster.run(1);
  site.node.core?.nodeCommands.sessionClose(
    registrationOf(site.node.id).device,
    new Uint8Array(16),
    SHUT_DOWN,
  );
}

test('TSAs that their owners shut down are notes and no loss of service, also after a restart of the node', (t) => {
  const { cluster, leader, reporting } = served();
  for (const site of cluster.sites) shutDown(cluster, site);
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), NONE);
  t.like(
    leader.board.shown,
    cluster.sites.map(() => ({ subject: 'TSA_SHUT_DOWN', isNote: true })),
  );
  // A new process knows only what the board has kept.
  ((leader.node.core as NodeCore).shutDowns as Map<string, unknown>).clear();
  leader.startServiceMonitor();
  cluster.run(40);
  t.false(leader.reportsLostService);
  cluster.heal();
  cluster.run(20);
  t.deepEqual(leader.board.shown, []);
  for (const site of cluster.sites) site.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), ALL, 'an earlier shutdown hides no later loss');
});

test('a firewall before the last TSA that runs is a loss of service, although the others were shut down', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [one, other]) shutDown(cluster, site);
  leader.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), ALL);
});

test('the one site that TSAs can reach is critical', (t) => {
  const { cluster, leader, one, other } = served();
  for (const site of [leader, other]) site.isClientPortClosed = true;
  cluster.run(25);
  t.deepEqual(leader.criticalSites, [one.node.core?.site]);
  cluster.heal();
  cluster.run(15);
  t.deepEqual(leader.criticalSites, []);
});

test('TSAs that go one at a time raise no finding until the last has gone', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const [site, leased] of [
    [one, 2],
    [other, 1],
  ] as const) {
    cluster.switchedOff.add(site);
    for (let second = 0; second < LEASE_S + 36; second += 1) {
      cluster.run(1);
      t.deepEqual(cluster.findings, []);
    }
    t.like(leader.service, { expected: 3, leased });
  }
  cluster.switchedOff.add(leader);
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), ALL);
});

test('certificates that too few nodes cosign are no leases', (t) => {
  const { cluster, leader, one, other } = served();
  for (const site of [one, other]) site.hungFiles.add('witness');
  cluster.run(LEASE_S + 2);
  const before = leader.node.core?.ledger.size ?? 0;
  for (let second = 0; second < 150; second += 1) {
    cluster.run(1);
    t.like(leader.service, { expected: 3, leased: 0 }, `after ${second} s`);
  }
  t.true((leader.node.core?.ledger.size ?? 0) > before + 16, 'the audits went on');
  t.true(leader.reportsLostService);
  cluster.heal();
  cluster.run(20);
  t.like(leader.service, { expected: 3, leased: 3 });
});

test('a leader that cannot cosign still counts the leases that the other nodes publish', (t) => {
  const { cluster, leader } = served();
  leader.hungFiles.add('witness');
  cluster.run(LEASE_S + 15);
  const held = [...cluster.certifiedAt.values()].filter((at) => cluster.now - at < LEASE_S / 2);
  t.true(held.length >= 2);
  t.true(leader.service.leased >= held.length);
});

test('a node that is cut off does not report a loss of the service that the other nodes give', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [leader, other]) {
    site.cutTowards.add(one.node.id);
    one.cutTowards.add(site.node.id);
  }
  cluster.run(LEASE_S + 45);
  t.like(leader.service, { leased: 2 });
  t.deepEqual(reporting(), NONE);
});

test('TSAs that people have stopped are not expected to have a lease', (t) => {
  const { cluster, leader, reporting } = served();
  for (const [at, { node }] of cluster.sites.entries()) {
    const { device } = registrationOf(node.id);
    const stop = orderCommand(
      { command: 'stopClient', device, reason: 'a drill' },
      new Uint8Array(16).fill(at),
    );
    leader.node.core?.submitSigned(stop, () => undefined);
  }
  cluster.run(LEASE_S + 40);
  t.like(leader.service, { expected: 0, leased: 0 });
  t.deepEqual(reporting(), NONE);
});
