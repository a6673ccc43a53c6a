/** Tests when simulated nodes report a loss of service, which they judge by whether their TSAs get leases. */

import test from 'ava';
import { orderCommand, registrationOf } from '../../../../support/simulation/genesis.js';
import { LEASE_S } from '../../../../support/simulation/health/cluster.js';
import { ALL, NONE, served, SETTLED_S } from '../../../../support/simulation/health/served.js';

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

test('a shutdown just before an orderly power-off of all nodes is no loss of service afterwards', (t) => {
  const { cluster, reporting } = served();
  // The monitors look every five seconds, and have just done so.
  for (const site of cluster.sites) site.startServiceMonitor();
  for (const site of cluster.sites) cluster.shutDown(site);
  cluster.run(0.5);
  for (const site of cluster.sites) site.stop();
  cluster.run(10);
  cluster.start(...cluster.sites);
  cluster.run(SETTLED_S + 20);
  t.deepEqual(reporting(), NONE);
  t.deepEqual(
    cluster.sites.map(({ shutDowns }) => shutDowns.tsas.length),
    [3, 3, 3],
  );
});

test('a firewall before the last TSA that runs is a loss of service, although the others were shut down', (t) => {
  const { cluster, leader, one, other, reporting } = served();
  for (const site of [one, other]) cluster.shutDown(site);
  leader.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);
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

test('the one site that TSAs can reach is critical', (t) => {
  const { cluster, leader, one, other } = served();
  for (const site of [leader, other]) site.isClientPortClosed = true;
  cluster.run(25);
  t.deepEqual(leader.criticalSites, [one.node.core?.site]);
  cluster.heal();
  cluster.run(15);
  t.deepEqual(leader.criticalSites, []);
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
