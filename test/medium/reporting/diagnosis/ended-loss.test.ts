/**
 * Tests that `taactl doctor` ignores an outdated finding SERVICE_LOST. A node that is cut off from its peers cannot see that the TSAs have
 * leases again, and so goes on reporting that finding.
 */

import test from 'ava';
import type { SurveyedNode } from '#operations/cluster-client/survey.js';
import { summarise, type Summary } from '#operations/operator/doctor/summary.js';
import { names, seen } from '../../../support/console/surveyed.js';
import { LEASE_S, MonitoredCluster } from '../../../support/simulation/health/cluster.js';
import type { Site } from '../../../support/simulation/health/site.js';

/** What the site's node answers about the service and about its own readiness. */
function answerOf(site: Site, node: string): SurveyedNode {
  const { expected, leased } = site.service;
  const warnings = site.board.shown.filter(({ isNote }) => !isNote);
  return seen(node, {
    service: { expected, leased },
    impairments: [...site.unready],
    warnings: warnings.map(({ message }) => message),
    warningSubjects: warnings.map(({ subject }) => subject),
  });
}

/** A firewall has kept all TSAs away. One follower was then cut off from its peers, and the firewall was opened. */
function afterLoss({ staysClosed }: { readonly staysClosed: boolean }) {
  const cluster = new MonitoredCluster(1);
  cluster.startTsas();
  cluster.run(4);
  for (const site of cluster.sites) site.isClientPortClosed = true;
  cluster.run(LEASE_S + 40);

  const leader = cluster.leader as Site;
  const [cutOff, follower] = cluster.sites.filter((site) => site !== leader) as [Site, Site];
  for (const site of [leader, follower]) {
    site.cutTowards.add(cutOff.node.id);
    cutOff.cutTowards.add(site.node.id);
  }
  cluster.run(10);
  leader.isClientPortClosed = false;
  follower.isClientPortClosed = staysClosed;
  cluster.run(30);

  const answers = {
    fukuoka: answerOf(cutOff, 'fukuoka'),
    osaka: answerOf(follower, 'osaka'),
    tokyo: answerOf(leader, 'tokyo'),
  };
  return { leader, cutOff, answers };
}

const summaryOf = (answers: readonly SurveyedNode[]): Summary =>
  summarise({
    statuses: answers.map(({ node, status }) => ({ node, value: status })),
    clocks: answers.map(({ node, clock }) => ({ node, value: clock })),
    devices: [],
    expiry: [],
    interruptions: [],
  });

const nodesWith = ({ findings }: Summary, wanted: string): readonly (string | null)[] =>
  findings.filter(({ code }) => code === wanted).map(({ node }) => node);

test('a loss of service is over once the leader counts the leases again, although a node that is cut off still reports it', (t) => {
  const { leader, cutOff, answers } = afterLoss({ staysClosed: false });
  t.like(leader.service, { expected: 3, leased: 2 });
  t.true(cutOff.reportsLostService);

  const summary = summaryOf(Object.values(answers));
  t.is(summary.verdict, 'attention');
  t.deepEqual(nodesWith(summary, 'SERVICE_LOST'), []);
  t.deepEqual(nodesWith(summary, 'NO_QUORUM'), ['fukuoka']);

  const withoutLeader = summaryOf([answers.osaka, answers.fukuoka]);
  t.deepEqual(nodesWith(withoutLeader, 'SERVICE_LOST'), ['fukuoka'], 'only the leader can refute the report');
});

test('a loss of service stands while most TSAs have no lease, even if only a node that is cut off reports it', (t) => {
  const { leader, answers } = afterLoss({ staysClosed: true });
  t.like(leader.service, { expected: 3, leased: 1 });
  t.deepEqual(nodesWith(summaryOf(Object.values(answers)), 'SERVICE_LOST'), names);

  // A node reports a loss only after half a minute, so the leader's silence proves nothing.
  for (const service of [
    { expected: 3, leased: 1 },
    { expected: 0, leased: 0 },
  ]) {
    const silentLeader = seen('tokyo', { service });
    t.is(summaryOf([answers.fukuoka, seen('osaka'), silentLeader]).verdict, 'notServed');
  }
});
