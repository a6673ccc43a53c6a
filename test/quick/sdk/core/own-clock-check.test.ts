/** Tests how the SDK compares the TSA's own clock with the time that the nodes distribute, between two audits. */

import test from 'ava';
import { durNs } from '#base/time/types.js';
import { rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualCluster, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';

test("a TSA's own clock that is 700 ms off never opens, and the interlock says by how much", (t) => {
  const cluster = new VirtualCluster();
  cluster.verdict = () => ({ verdict: 'fail', reason: 'OFFSET_OUTSIDE_LIMIT', receipt: new Uint8Array(0) });
  const tsa = new VirtualTsa(cluster, { ownOffset: 700n * MS });
  run(cluster, 5n * S);
  t.is(tsa.state, 'CLOCK_DISAGREES');
  const status = tsa.session.interlock.status(tsa.clocks());
  t.true(!status.open && /69\d ms/.test(status.reason), status.open ? '' : status.reason);
  t.deepEqual(tsa.issued, []);
});

test('a clock that moves away between two audits closes before the next audit is due', (t) => {
  const { cluster, tsa } = scene({ ownOffset: 0n });
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
  tsa.ownOffset = -800n * MS;
  run(cluster, 400n * MS);
  t.is(tsa.state, 'CLOCK_DISAGREES');
  tsa.ownOffset = 0n;
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
});

test('a clock that was off for a moment is audited as soon as it agrees again, not when an audit is planned', (t) => {
  const { cluster, tsa } = scene({ ownOffset: 0n });
  cluster.policy = rarelyAudited;
  run(cluster, 2n * S);
  tsa.ownOffset = S;
  run(cluster, 6n * S);
  t.is(tsa.state, 'CLOCK_DISAGREES');
  tsa.ownOffset = 0n;
  run(cluster, 5n * S);
  t.is(tsa.state, 'open');
});

test('two nodes whose times exclude each other close the interlock', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.node('n2').clockError = 300n * MS;
  cluster.node('n1').kill();
  run(cluster, 150n * MS);
  const closed = tsa.notices.some(
    ({ notice }) =>
      notice.kind === 'interlock' && !notice.status.open && notice.status.code === 'CLOCK_DISAGREES',
  );
  t.true(closed);
});

test('in a cluster of one site, a right node is believed within seconds after one that was ten seconds ahead', (t) => {
  const { cluster, tsa } = scene();
  for (const node of cluster.nodes.values()) node.site = 'tokyo';
  run(cluster, 2n * S);
  const right = cluster.node('n1');
  const ahead = cluster.node('n2');
  ahead.clockError = 10n * S;
  right.kill();
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
  t.true((tsa.servedError ?? 0n) > 9n * S);
  right.state = 'up';
  cluster.node('n3').kill();
  ahead.kill();
  let wasUnsynchronised = false;
  let wasClosed = false;
  for (let i = 0; i < 3_000; i += 1) {
    run(cluster, MS);
    const error = tsa.servedError;
    wasUnsynchronised ||= error === null;
    wasClosed ||= tsa.state === 'CLOCK_DISAGREES';
    if (error === null) t.not(tsa.state, 'open');
    else t.is(error > S, !wasUnsynchronised, 'only what is told anew is served after it');
    if (error !== null && error < S) t.true(wasClosed, 'closed before the clock goes back');
  }
  t.is(tsa.state, 'open');
});

test('a clock that can no longer be read closes the interlock at once', (t) => {
  const { cluster, tsa } = scene({ ownOffset: 0n });
  cluster.policy = { ...rarelyAudited, lease: durNs(60n * S) };
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
  t.notThrows(() => tsa.session.assertMayIssue());
  tsa.ownClockFails = true;
  t.throws(() => tsa.session.assertMayIssue(), { code: 'CLOCK_UNREADABLE' }, 'before any timer has run');
  const before = cluster.sequence;
  tsa.ownClockFails = false;
  t.throws(() => tsa.session.assertMayIssue(), { code: 'CLOCK_UNREADABLE' }, 'it may be another time now');
  run(cluster, 2n * S);
  t.is(tsa.state, 'open', 'after a new audit');
  t.is(cluster.sequence, before + 1);
  tsa.ownClockFails = true;
  run(cluster, 250n * MS);
  t.is(tsa.state, 'CLOCK_UNREADABLE', 'also when the program does not ask');
});
