/** Tests when simulated nodes report a loss of service, which they judge by whether their TSAs get leases. */

import test from 'ava';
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

test('TSAs that their owners shut down are notes and no loss of service, also after a restart of the node', (t) => {
  const { cluster, leader, reporting } = served();
  for (const site of cluster.sites) cluster.shutDown(site);
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), NONE);
  t.like(
    leader.board.shown,
    cluster.sites.map(() => ({ subject: 'TSA_SHUT_DOWN', isNote: true })),
  );
  const shutDownTimes = () => [...leader.shutDownTimes.values()].filter((at) => at !== null);
  const times = shutDownTimes();
  t.is(times.length, 3);
  leader.restartServiceMonitor();
  cluster.run(40);
  t.false(leader.reportsLostService);
  t.deepEqual(shutDownTimes(), times);
  cluster.heal();
  cluster.run(20);
  t.deepEqual(leader.board.shown, []);
  t.deepEqual(shutDownTimes(), []);
  for (const site of cluster.sites) site.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), ALL, 'an earlier shutdown hides no later loss');
});

test('a firewall before the last TSA that runs is a loss of service, although the others were shut down', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [one, other]) cluster.shutDown(site);
  leader.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
  t.deepEqual(reporting(), ALL);
});

/** Long enough for a lease to end, and for the nodes to report that. */
const SETTLED_S = LEASE_S + 40;

test('the nightly shutdown of the last TSA is no loss of service if the others had gone before, also after a restart', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [one, other]) {
    cluster.switchedOff.add(site);
    cluster.run(LEASE_S + 5);
  }
  for (const night of ['first', 'second']) {
    cluster.shutDown(leader);
    cluster.run(SETTLED_S);
    t.deepEqual(reporting(), NONE, `in the ${night} night`);
    one.restartServiceMonitor();
    cluster.run(40);
    t.deepEqual(reporting(), NONE);
    t.deepEqual(one.shutDowns, { tsas: [leader.node.id], othersEndedBefore: true });
    cluster.switchedOff.delete(leader);
    cluster.run(20);
    t.deepEqual(one.shutDowns, { tsas: [], othersEndedBefore: false });
  }
  cluster.switchedOff.add(leader);
  cluster.run(SETTLED_S);
  t.deepEqual(reporting(), ALL, 'the last TSA has gone without a word');
});

test('a TSA that has vanished with a lease that still ran at the last shutdown is a loss of service', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  cluster.switchedOff.add(one);
  for (const site of [leader, other]) cluster.shutDown(site);
  cluster.run(SETTLED_S);
  t.deepEqual(reporting(), ALL);
  t.false(leader.shutDowns.othersEndedBefore);
});

test('the shutdown of the last TSA does not end a loss of service that stands', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [one, other]) cluster.switchedOff.add(site);
  cluster.run(SETTLED_S);
  cluster.shutDown(leader);
  cluster.run(20);
  t.deepEqual(reporting(), ALL);
});

test('the note of a shutdown outlasts a suspension of the service and a restart of the nodes', (t) => {
  const { cluster, reporting } = served();
  for (const site of cluster.sites) cluster.shutDown(site);
  cluster.run(10);
  cluster.suspendService();
  cluster.run(10);
  for (const site of cluster.sites) site.restartServiceMonitor();
  cluster.resumeService();
  cluster.run(SETTLED_S);
  t.deepEqual(reporting(), NONE);
});

test('a TSA that stays away after a resume is a loss of service, although the others were shut down after its lease had ended', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  cluster.suspendService();
  cluster.run(LEASE_S + 5);
  cluster.switchedOff.add(one);
  for (const site of [leader, other]) cluster.shutDown(site);
  cluster.resumeService();
  cluster.run(40);
  t.deepEqual(reporting(), ALL);
});

test('a TSA that stays away after its release is a loss of service, although the last TSA was shut down during its stop', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  const { device } = registrationOf(one.node.id);
  const order = (command: 'stopClient' | 'releaseClient'): void =>
    leader.node.core?.submitSigned(
      orderCommand({ command, device, reason: 'a drill' }, new Uint8Array(16).fill(command.length)),
      () => undefined,
    );
  order('stopClient');
  cluster.switchedOff.add(one);
  cluster.run(LEASE_S + 5);
  for (const site of [leader, other]) cluster.shutDown(site);
  cluster.run(SETTLED_S);
  t.deepEqual(reporting(), NONE);
  order('releaseClient');
  cluster.run(40);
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

test('every node knows of a closed TSA until that TSA opens or its session ends, and no lease or finding changes', (t) => {
  const { cluster, leader, one } = served();
  const known = () => cluster.sites.map((site) => [...site.closures]);
  const everywhere = (code: string) => cluster.sites.map(() => [[registrationOf(one.node.id).device, code]]);
  const nowhere = [[], [], []];
  cluster.closures.set(one, 'CHRONY_SLEW');
  cluster.run(LEASE_S + 40);
  t.deepEqual(known(), everywhere('CHRONY_SLEW'));
  t.like(leader.service, { expected: 3, leased: 3 });
  t.deepEqual(cluster.findings, []);

  cluster.closures.delete(one);
  cluster.run(11);
  t.deepEqual(known(), nowhere);

  cluster.closures.set(one, 'down\nreach: n1 0 99');
  cluster.run(11);
  t.deepEqual(known(), everywhere('OTHER'), 'a text that is no code goes no further');

  cluster.switchedOff.add(one);
  cluster.run(30);
  t.deepEqual(known(), nowhere);
});

test('the closed TSAs of a node that is cut off are forgotten by its peers', (t) => {
  const { cluster, leader, one } = served();
  cluster.closures.set(one, 'TSA_DOWN');
  cluster.run(11);
  t.is(leader.closures.size, 1);
  one.cutTowards.add(leader.node.id);
  cluster.run(11);
  t.is(leader.closures.size, 0);
});
