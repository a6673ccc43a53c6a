/** Tests how a node's session accepts the token lists of its device, and returns their proofs. */

import test from 'ava';
import { Outcomes } from '#node/core/sessions/outcomes.js';
import { SessionReports, type ReportsNode } from '#node/core/sessions/session-reports.js';
import type { TokenListOutcome } from '#platform/wire/messages.js';
import { clusterId, deps } from '../../../../support/state-machine/cluster.js';
import { FULL_LIST, ListingDevice } from '../../../../support/state-machine/recording.js';

function listing(leader = { hasTime: true }) {
  const device = ListingDevice.recording();
  const { cluster } = device;
  const proposals: (() => void)[] = [];
  const answers: TokenListOutcome[] = [];
  let published = 0;
  const unused = (): undefined => undefined;
  const outcomes = new Outcomes(
    { publishedSize: () => published, wanted: unused, current: unused, receipt: unused },
    'n1',
  );
  const node: ReportsNode = {
    env: { clockReading: () => ({ earliest: cluster.now }), verifier: deps.verifier } as ReportsNode['env'],
    cluster: clusterId,
    stateMachine: cluster.stateMachine,
    nodeCommands: {
      deviceReport: (_device, signed, done) =>
        proposals.push(() => done({ status: 'accepted', leaf: device.propose(signed).leaf, raftIndex: 1 })),
    },
    outcomes,
    leaderHasTime: () => leader.hasTime,
    receipts: { ofRecord: (leaf, done) => done(null, cluster.leaves[leaf]) },
  };
  const reports = new SessionReports(node, device.id, (message) => answers.push(message as TokenListOutcome));
  return {
    device,
    reports,
    answers,
    reasons: () => answers.splice(0).map(({ reason }) => reason),
    send: (lists: number) => {
      for (let i = 0; i < lists; i++) reports.received(device.signedList({ hashes: FULL_LIST }));
    },
    commit: () => proposals.splice(0).map((commit) => commit()).length,
    publish: (size = cluster.leaves.length) => {
      published = size;
      outcomes.advance();
    },
  };
}

test('a list gets its proof once a checkpoint covers it, unless its session has ended', (t) => {
  const { device, reports, answers, send, commit, publish } = listing();
  const { leaves } = device.cluster;
  send(2);
  commit();
  t.is(answers.length, 0);
  publish(leaves.length - 1);
  reports.close();
  publish();
  t.deepEqual(
    answers.map(({ proof }) => proof),
    leaves.slice(-2, -1),
  );
});

test('a session has at most sixteen lists under way', (t) => {
  const { reasons, send, commit, publish } = listing();
  send(17);
  t.deepEqual([reasons(), commit()], [['RATE_LIMITED'], 16]);
  publish();
  send(16);
  t.is(commit(), 16);
});

test('lists under way count once against the quota, so that a flood causes no refused records', (t) => {
  const { device, reasons, send, commit } = listing();
  device.cluster.order('ada', { command: 'setTokenQuota', device: device.id, rate: 4, burst: 848 });
  send(4);
  commit();
  send(7);
  t.deepEqual([reasons(), commit()], [['TOKEN_QUOTA_EXCEEDED'], 6]);
  t.true(device.cluster.steps.every(({ accepted }) => accepted));
});

test('a list is sent back while the leader has no time, and is recorded when the device sends it again', (t) => {
  const leader = { hasTime: false };
  const { reasons, send, commit, publish } = listing(leader);
  send(1);
  t.deepEqual([reasons(), commit()], [['NO_CLUSTER_TIME'], 0]);
  leader.hasTime = true;
  send(1);
  t.is(commit(), 1);
  publish();
  t.deepEqual(reasons(), ['']);
});
