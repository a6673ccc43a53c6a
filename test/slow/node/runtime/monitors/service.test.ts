/** Tests the report of a lost service in long stories, in which TSAs go, return and are shut down one after another. */

import test from 'ava';
import { orderCommand, registrationOf } from '../../../../support/simulation/genesis.js';
import { LEASE_S } from '../../../../support/simulation/health/cluster.js';
import { ALL, NONE, served, SETTLED_S } from '../../../../support/simulation/health/served.js';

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
