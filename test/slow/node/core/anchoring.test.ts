/** Tests that three simulated nodes get anchors for their log from outside time-stamping services, over several days of virtual time. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { decodeSnapshotMessage } from '#node/core/catch-up/snapshot-messages.js';
import { HOUR, MINUTE } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { AnchoredCluster, GOOD, OTHER, unit } from '../../../support/node/core/anchored-cluster.js';
import { S, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { registrationOf } from '../../../support/simulation/genesis.js';

test('each service is asked every six hours, also after all nodes have restarted', (t) => {
  const story = new AnchoredCluster();
  const { cluster } = story;
  const anchors = (): number => story.records('anchor', GOOD).length;
  story.name([GOOD]);
  t.is(anchors(), 1);
  story.skip(GOOD, 6n * HOUR - MINUTE);
  t.is(anchors(), 1);
  story.skip(GOOD, 6n * HOUR);
  t.is(anchors(), 2);
  for (const node of cluster.nodes) cluster.kill(node);
  for (const node of cluster.nodes) cluster.boot(node);
  cluster.run(5n * S);
  t.is(anchors(), 2);
  story.skip(GOOD, 6n * HOUR);
  t.deepEqual([anchors(), story.asked.length, story.alarms, cluster.fatal], [3, 3, [], []]);
});

test('after an outage, no token is requested until a checkpoint covers the earlier records', (t) => {
  const story = new AnchoredCluster();
  const { cluster } = story;
  story.name([GOOD]);
  for (const node of cluster.nodes) node.losesMessage = (kind) => kind === 'checkpoint';
  story.name([GOOD]);
  for (const node of cluster.nodes) cluster.kill(node);
  cluster.scheduler.after(Number(7n * HOUR), () => undefined);
  cluster.run(7n * HOUR);
  for (const node of cluster.nodes) cluster.boot(node);
  cluster.run(20n * S);
  t.is(story.asked.length, 1);
  for (const node of cluster.nodes) node.losesMessage = () => false;
  cluster.run(20n * S);
  t.deepEqual([story.asked.length, story.records('anchor', GOOD).length], [2, 2]);
  t.deepEqual(
    cluster.notices.filter((notice) => notice.includes('ANCHOR_FAILED')),
    [],
  );
});

test('a service that is down is tried hourly by another node, delays nothing, and raises the alarm after 30 hours', (t) => {
  const story = new AnchoredCluster();
  story.name([OTHER, GOOD]);
  story.other = 'refuses';
  for (const time of [6n * HOUR, HOUR, HOUR, 21n * HOUR]) story.skip(OTHER, time);
  const failures = story.records('anchorFailed', OTHER);
  t.is(new Set(failures.slice(0, 3).map((record) => record.get('node'))).size, 3);
  t.deepEqual([failures.length, story.alarms], [4, []]);
  story.skip(OTHER, HOUR);
  t.deepEqual(story.alarms.map((alarm) => alarm.split(' ', 3).join(' ')).sort(), [
    `n1 ANCHOR_OVERDUE ${OTHER}`,
    `n2 ANCHOR_OVERDUE ${OTHER}`,
    `n3 ANCHOR_OVERDUE ${OTHER}`,
  ]);
  t.is(story.records('anchor', GOOD).length, 3);
  story.other = 'answers';
  for (const time of [HOUR, HOUR]) story.skip(OTHER, time);
  t.is(story.records('anchor', OTHER).length, 2);
  t.deepEqual(
    story.alarms.slice(3).sort(),
    ['n1', 'n2', 'n3'].map((node) => `${node} ANCHOR_OVERDUE called off for ${OTHER}`),
  );
  t.is(story.asked.length, 10, 'no request is wasted, although all clocks were out of tolerance before each');
});

test('a service that has come back stamps the checkpoint of the next round with the others', (t) => {
  const story = new AnchoredCluster();
  story.other = 'refuses';
  story.name([OTHER, GOOD]);
  story.other = 'answers';
  story.skip(OTHER, HOUR);
  story.skip(GOOD, 6n * HOUR);
  const [other, good] = [OTHER, GOOD].map((url) =>
    story.records('anchor', url).map((one) => one.get('size')),
  );
  t.deepEqual([other?.length, good?.length, other?.at(-1)], [2, 2, good?.at(-1)]);
});

test('a service with anchorHours 24 is asked in every fourth round', (t) => {
  const story = new AnchoredCluster();
  story.pace = 24;
  story.name([OTHER, GOOD]);
  for (let round = 0; round < 4; round++) story.skip(GOOD, 6n * HOUR);
  t.deepEqual(
    story.asked.map(([, url]) => url),
    [OTHER, GOOD, GOOD, GOOD, GOOD, OTHER, GOOD],
  );
});

test('a cluster that was switched off for two days asks at once, and warns nobody', (t) => {
  const story = new AnchoredCluster();
  story.name([GOOD]);
  story.skip(GOOD, 50n * HOUR);
  t.deepEqual([story.records('anchor', GOOD).length, story.alarms], [2, []]);
});

test('a service that hangs keeps neither another service nor the log waiting', (t) => {
  const story = new AnchoredCluster();
  story.other = 'hangs';
  story.name([OTHER, GOOD]);
  story.cluster.append(10);
  t.deepEqual([story.records('anchor', GOOD).length, story.asked.length], [1, 2]);
});

test('an anchor is recorded once if the leader, or the node that asks, is lost during the request', (t) => {
  for (const isLeaderLost of [true, false]) {
    const story = new AnchoredCluster();
    const { cluster } = story;
    story.onRequest = (asking) => {
      const victim = (isLeaderLost ? cluster.leader : undefined) ?? asking;
      story.onRequest = () => undefined;
      cluster.scheduler.after(30e6, () => cluster.kill(victim));
    };
    story.name([GOOD]);
    cluster.run(20n * S);
    t.is(cluster.nodes.filter(({ core }) => core === null).length, 1);
    t.is(story.records('anchor', GOOD).length, 1);
  }
});

test('a TSA that the cluster audits through the SDK or the agent gives no anchor', (t) => {
  const story = new AnchoredCluster();
  const { cluster } = story;
  const { command, device } = registrationOf('honest');
  cluster.leader?.core?.submitSigned(command, () => undefined);
  const body = encodeUnits([unit.certificate]);
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  cluster.order({ command: 'registerUnits', device, replaces: null, details }, 99, { body, bodySalt });
  story.name([GOOD]);
  t.deepEqual(story.records('anchor', GOOD), []);
  t.is(story.records('anchorFailed', GOOD)[0]?.get('failure'), 'AUDITED_HERE');
});

test('a node that has not fetched the units of its devices yet does not take an audited TSA for an outside service', (t) => {
  const story = new AnchoredCluster();
  const { cluster } = story;
  const { command, device } = registrationOf('honest');
  cluster.leader?.core?.submitSigned(command, () => undefined);
  const body = encodeUnits([unit.certificate]);
  const bodySalt = new Uint8Array(16);
  const details = sha256(concat([bodySalt, body]));
  cluster.order({ command: 'registerUnits', device, replaces: null, details }, 99, { body, bodySalt });
  for (let entries = 0; entries < 300; entries += 5) {
    cluster.append(5, 1);
    cluster.run(S / 10n);
  }
  const inTurn = cluster.nodes[Number(cluster.reference.now() / HOUR) % 3] as SmallNode;
  cluster.kill(inTurn);
  inTurn.disk.loseLedger();
  let losesBodies = true;
  inTurn.losesMessage = (kind, bytes) =>
    losesBodies && kind === 'snapshot' && decodeSnapshotMessage(bytes)?.kind === 'askBodies';
  cluster.boot(inTurn);
  cluster.run(70n * S);
  story.name([GOOD]);
  t.is(story.asked.length, 0);
  losesBodies = false;
  cluster.run(70n * S);
  t.deepEqual(story.asked, [[inTurn.id, GOOD]]);
  t.is(story.records('anchorFailed', GOOD)[0]?.get('failure'), 'AUDITED_HERE');
});
