/** Tests how the SDK handles each outcome of an audit, and fetches from another node an outcome that was lost when a node failed. */

import test from 'ava';
import { SdkError } from '#sdk/errors.js';
import { durNs } from '#base/time/types.js';
import { gaps, rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, policy, run } from '../../../support/sdk/virtual-cluster.js';

test('an outcome that was lost with its node is fetched from another under the same number', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2_500n * MS);
  const before = cluster.sequence;
  cluster.node('n1').swallows.add('outcome');
  run(cluster, 900n * MS);
  cluster.node('n1').kill();
  run(cluster, S);
  const fetched = cluster.node('n2').heard.find((m) => m.kind === 'fetchOutcome');
  t.deepEqual(fetched, { kind: 'fetchOutcome', request: before + 1 });
  t.true(tsa.certificates.some((c) => c.sequence === before + 1));
  t.is(cluster.outcomes.size, cluster.sequence);
});

test('an outcome that the node does not know is asked for once more there, then elsewhere', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 1_500n * MS);
  const before = tsa.certificates.length;
  cluster.verdict = () => ({ verdict: 'inconclusive', reason: 'OUTCOME_UNKNOWN', sequence: 0 });
  run(cluster, 2n * S);
  t.true(cluster.node('n1').heard.some((m) => m.kind === 'fetchOutcome'));
  t.true(cluster.node('n2').heard.some((m) => m.kind === 'fetchOutcome'));
  cluster.outcomes.delete(before + 1);
  cluster.verdict = () => ({});
  run(cluster, 3n * S);
  t.true(tsa.certificates.length > before);
  t.is(tsa.state, 'open');
});

test('an inconclusive verdict does not prolong the lease and does not end it early', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  const status = tsa.session.interlock.status(tsa.clocks());
  cluster.verdict = () => ({ verdict: 'inconclusive', reason: 'DELAY_TOO_LONG', receipt: new Uint8Array(0) });
  run(cluster, 500n * MS);
  t.deepEqual(tsa.session.interlock.status(tsa.clocks()), status);
  run(cluster, 4n * S);
  t.is(tsa.state, 'LEASE_EXPIRED');
});

test('a node to which the line has become too slow for audits is left for another', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = { ...policy, interval: durNs(10n * S), lease: durNs(30n * S) };
  run(cluster, 2n * S);
  const tooSlow = { verdict: 'inconclusive', reason: 'DELAY_TOO_LONG', receipt: new Uint8Array(0) } as const;
  cluster.verdict = () => (cluster.measuredBy.at(-1) === 'n1' ? tooSlow : {});
  run(cluster, 60n * S);
  t.is(tsa.state, 'open');
  t.is(cluster.measuredBy.at(-1), 'n2');
  const states = tsa.notices.flatMap(({ notice }) =>
    notice.kind === 'interlock' ? [notice.status.open] : [],
  );
  t.is(states.lastIndexOf(false), states.indexOf(true) - 1, 'nor did it close meanwhile');
});

test('a TSA that no node can judge does not keep switching nodes', (t) => {
  const { cluster, tsa } = scene();
  cluster.verdict = () => ({
    verdict: 'inconclusive',
    reason: 'OFFSET_NOT_DECIDED',
    receipt: new Uint8Array(0),
  });
  run(cluster, 200n * S);
  const sessions = tsa.notices.filter(
    ({ notice }) => notice.kind === 'connection' && notice.connection.kind === 'connected',
  );
  t.is(sessions.length, 6, 'after 3, 6, 12 … audits');
});

test('a TSA opens through another node if the measurements of the nearest one are refused', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = { ...policy, interval: durNs(10n * S), lease: durNs(30n * S) };
  cluster.node('n1').isRefused = true;
  for (const other of ['n2', 'n3']) cluster.node(other).latency = 15n * MS;
  run(cluster, 5n * S);
  t.is(tsa.state, 'open');
  run(cluster, 1500n * S);
  const states = tsa.notices.flatMap(({ notice }) =>
    notice.kind === 'interlock' ? [notice.status.open] : [],
  );
  t.is(
    states.lastIndexOf(false),
    states.indexOf(true) - 1,
    'it goes there again, as to any nearer node, and comes back in time',
  );
});

test('a TSA whose measurement is refused is told that the client tries another node', (t) => {
  const { message, retryable } = new SdkError('COMMAND_REFUSED', 'n1 cannot audit now', { retryable: true });
  t.regex(message, /^COMMAND_REFUSED: n1 cannot audit now\. Do nothing: the client tries another node/);
  t.true(retryable);
});

test('a voided pass is no pass', (t) => {
  const cluster = new VirtualCluster();
  cluster.verdict = () => ({ voided: true, reason: 'NOT_CONFIRMED', receipt: new Uint8Array(0) });
  const tsa = new VirtualTsa(cluster);
  run(cluster, 5n * S);
  t.is(tsa.state, 'NOT_YET_AUDITED');
  t.true(cluster.sequence > 4, 'it was measured again and again');
});

test('a TSA that starts on a node whose measurements are voided opens through another', (t) => {
  const cluster = new VirtualCluster();
  const unconfirmed = { voided: true, reason: 'NOT_CONFIRMED', receipt: new Uint8Array(0) };
  cluster.verdict = () => (cluster.measuredBy.at(-1) === 'n1' ? unconfirmed : {});
  const tsa = new VirtualTsa(cluster);
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  t.deepEqual(cluster.measuredBy.slice(0, 2), ['n1', 'n2']);
});

test('a voided measurement of a device that was stopped is no reason to leave its node', (t) => {
  const cluster = new VirtualCluster();
  cluster.verdict = () => ({ voided: true, reason: 'CLIENT_STOPPED', receipt: new Uint8Array(0) });
  const tsa = new VirtualTsa(cluster);
  run(cluster, 3n * S);
  t.deepEqual(tsa.errors(), []);
});

test('a first outcome that does not come is given up before the audit is voided', (t) => {
  const { cluster, tsa } = scene();
  cluster.node('n1').swallows.add('outcome');
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
});

test('the verdict fail closes at once, and the next pass opens', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.verdict = () => ({ verdict: 'fail', reason: 'OFFSET_OUTSIDE_LIMIT', receipt: new Uint8Array(0) });
  run(cluster, 1_200n * MS);
  t.is(tsa.state, 'AUDIT_FAILED');
  cluster.verdict = () => ({});
  run(cluster, 1_500n * MS);
  t.is(tsa.state, 'open');
});

test('a clock that failed is audited again soon, and a failure that has no number yet is told without one', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  const failure = { verdict: 'fail', reason: 'OFFSET_OUTSIDE_LIMIT', receipt: new Uint8Array(0) } as const;
  cluster.verdict = () => ({ ...failure, sequence: 0 });
  run(cluster, 2n * S);
  const status = tsa.session.interlock.status(tsa.clocks());
  t.is(status.open ? '' : status.reason, 'audit failed: OFFSET_OUTSIDE_LIMIT');
  cluster.verdict = () => ({});
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  cluster.verdict = () => failure;
  run(cluster, 200n * S);
  t.true(cluster.sequence < 16, 'and not without end');
});

test('no quorum for a second only delays: the outcome comes in the same session', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  cluster.halted = true;
  run(cluster, 1_200n * MS);
  cluster.halted = false;
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
  t.true(gaps(tsa).all.every((gap) => gap < 2_500n * MS));
  t.is(cluster.outcomes.size, cluster.sequence);
});

test('readings are signed with the timescale in which they were given, also if the clock has failed since', (t) => {
  const { cluster, tsa } = scene({ ownOffset: 0n });
  tsa.before = (event) => {
    tsa.ownClockFails = event.kind === 'received' && event.message.kind === 'readingsRequest';
  };
  run(cluster, 3n * S);
  t.true(tsa.certificates.length >= 2);
});
