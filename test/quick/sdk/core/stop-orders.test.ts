/** Tests that the SDK obeys a stop order at once, stores the stop before acknowledging it, and lifts it only when a node knows of its release. */

import test from 'ava';
import { NS_PER_MS } from '#base/time/types.js';
import { rarelyAudited, scene } from '../../../support/sdk/scene.js';
import { MS, S, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';

test('a stop that only a node without quorum knows is not lifted by switching nodes', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  const node = cluster.node('n1');
  node.certified = false;
  // While an audit is under way that cannot end.
  run(cluster, 1_100n * MS);
  node.broadcast({ kind: 'stopOrder', order: 0, reason: 'contract suspended' });
  for (let i = 0; i < 20; i += 1) {
    run(cluster, S);
    t.is(tsa.state, 'STOPPED');
  }
  t.deepEqual(cluster.node('n2').heard, []);
  node.certified = true;
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, S);
  t.is(cluster.acknowledged.at(-1), 71);
  cluster.release();
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
});

test('a stop that only its node knows of stands while that node is silent', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  const node = cluster.node('n1');
  node.certified = false;
  node.broadcast({ kind: 'stopOrder', order: 0, reason: 'contract suspended' });
  run(cluster, 500n * MS);
  node.state = 'frozen';
  run(cluster, 8n * S);
  node.state = 'up';
  run(cluster, 8n * S);
  t.is(tsa.state, 'STOPPED');
  t.deepEqual(cluster.node('n2').heard, []);
  node.certified = true;
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, 3n * S);
  t.is(tsa.state, 'STOPPED');
  t.is(cluster.acknowledged.at(-1), 71);
});

test('a stop that has the number of a lost one replaces it on disk', (t) => {
  const { cluster, tsa } = scene();
  for (const reason of ['contract suspended', 'entered again']) {
    cluster.order({ order: 71, reason });
    run(cluster, 2n * S);
    t.deepEqual(tsa.disk, { kind: 'stop', stop: { order: 71, reason } });
  }
});

/** A TSA whose session ends while it obeys a stop, which no node names afterwards. */
function stopVanishes(namesReleases: boolean) {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, S);
  Object.assign(cluster, { stop: null, namesReleases });
  cluster.node('n1').broadcast({ kind: 'goingAway', reason: 'SHUTTING_DOWN' });
  run(cluster, 5n * S);
  return { cluster, tsa };
}

test('a stop is reported in Hello, and ends when Welcome names it as released', (t) => {
  t.is(stopVanishes(true).tsa.state, 'open');
});

test('a stop stands, and the node is left, if Welcome names neither the stop nor its release', (t) => {
  const { cluster, tsa } = stopVanishes(false);
  t.is(tsa.state, 'STOPPED');
  t.deepEqual(tsa.disk, { kind: 'stop', stop: { order: 71, reason: 'contract suspended' } });
  t.true(tsa.errors().includes('STOP_NOT_ON_RECORD'));
  for (const name of ['n2', 'n3'])
    t.deepEqual(new Set(cluster.node(name).heard.map(({ kind }) => kind)), new Set(['hello']), name);
  cluster.order({ order: 40, reason: 'entered again' });
  run(cluster, 10n * S);
  cluster.release();
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
});

test('a lease from before a recovery ends when the TSA hears that it is held', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 3n * S);
  t.is(tsa.state, 'open');
  tsa.handle({
    kind: 'linkLost',
    link: 1,
    failure: { code: 'CLIENT_HELD', message: 'held', retryable: false },
  });
  t.is(tsa.state, 'STOPPED');
  // `taactl client release` cannot end a hold.
  t.throws(() => tsa.session.interlock.assertMayIssue(tsa.clocks()), {
    message: /\(taactl recovery release\)$/,
  });
  run(cluster, 3n * S);
  t.is(tsa.state, 'open', 'after the next Welcome and a new audit');
});

test('a stop order closes at once, is stored, then acknowledged; its release and a new pass open', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, MS + NS_PER_MS / 2n);
  t.is(tsa.state, 'STOPPED');
  t.deepEqual(tsa.disk, { kind: 'none' });
  t.deepEqual(cluster.acknowledged, []);
  run(cluster, 20n * MS);
  t.deepEqual(tsa.disk, { kind: 'stop', stop: { order: 71, reason: 'contract suspended' } });
  t.deepEqual(cluster.acknowledged, [71]);
  run(cluster, 5n * S);
  t.is(tsa.state, 'STOPPED');
  cluster.release();
  run(cluster, 5n * MS);
  t.is(tsa.state, 'NOT_YET_AUDITED');
  t.deepEqual(tsa.disk, { kind: 'none' });
  run(cluster, S);
  t.is(tsa.state, 'open');
});

test('a stop that cannot be stored closes all the same, and is acknowledged only when it is', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  tsa.diskFails = true;
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, 3n * S);
  t.is(tsa.state, 'STOPPED');
  t.true(tsa.errors().includes('STOP_NOT_STORED'));
  t.deepEqual(cluster.acknowledged, []);
  tsa.diskFails = false;
  run(cluster, 2n * S);
  t.deepEqual(cluster.acknowledged, [71]);
});

test('a stop survives a restart, also while no node can be reached', (t) => {
  const { cluster, tsa } = scene();
  run(cluster, 2n * S);
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, 50n * MS);
  tsa.crash();
  for (const node of cluster.nodes.values()) node.kill();
  const second = new VirtualTsa(cluster, { stored: tsa.disk, seed: 2 });
  t.is(second.state, 'STOPPED');
  run(cluster, 5n * S);
  t.is(second.state, 'STOPPED');
  for (const node of cluster.nodes.values()) node.state = 'up';
  run(cluster, 4n * S);
  t.is(second.state, 'STOPPED', 'the cluster says that it stands');
  t.true(cluster.acknowledged.length >= 2, 'the acknowledgement is repeated in the new session');
  second.crash();
  cluster.release();
  const third = new VirtualTsa(cluster, { stored: second.disk, seed: 3 });
  t.is(third.state, 'STOPPED');
  run(cluster, 2n * S);
  t.is(third.state, 'open', 'released while it was away: seen at Welcome');
  t.deepEqual(third.disk, { kind: 'none' });
});

test('a stop whose release is first seen in a new session is followed by an audit at once', (t) => {
  const { cluster, tsa } = scene();
  cluster.policy = rarelyAudited;
  run(cluster, 2n * S);
  cluster.order({ order: 71, reason: 'contract suspended' });
  run(cluster, S);
  for (const node of cluster.nodes.values()) node.kill();
  cluster.release();
  for (const node of cluster.nodes.values()) node.state = 'up';
  run(cluster, 2n * S);
  t.is(tsa.state, 'open');
});
