/** Tests that a stop order which a node enforced before it could be committed is recorded late, exactly once, and cannot be replayed. */

import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { S, type Cluster } from '../../../support/state-machine/cluster.js';
import { raised } from '../../../support/state-machine/people-story.js';

const DAY = 86_400n * S;

function stage() {
  const cluster = raised();
  const device = cluster.device('tsa1');
  const act: Order = { command: 'stopClient', device, reason: 'its clock was tampered with' };
  // It expires after a minute; the node acted on it at once.
  const happened = { earliest: taiNs(cluster.now - S), latest: taiNs(cluster.now + S) };
  return { cluster, device, act, order: cluster.signed('olga', act), happened };
}

const release = (cluster: Cluster, device: string): void =>
  void cluster.order('ada', { command: 'releaseClient', device, reason: 'repaired' });

test('a stop that a node applied in time is recorded up to a day after it expired, with the time of applying', (t) => {
  const { cluster, device, order, happened } = stage();
  cluster.now += DAY;
  t.is(cluster.propose('n1', order).reason, 'EXPIRED', 'without the node’s word');
  const late = cluster.propose('n1', order, happened);
  t.true(late.accepted);
  t.is(late.records[0]?.get('delayed'), true);
  t.truthy(cluster.stateMachine.device(device)?.stop);
});

test('a late stop order that was carried out cannot be replayed, even after its nonce is forgotten', (t) => {
  const { cluster, device, order, happened } = stage();
  const first = cluster.propose('n1', order, happened);
  release(cluster, device);
  cluster.now += DAY;
  // What has expired is forgotten with the first entry of a minute.
  cluster.propose('n1', { kind: 'checkpoint' });
  cluster.restart();
  t.is(cluster.propose('n2', order, happened).leaf, first.leaf, 'the answer of before');
  t.is(cluster.stateMachine.device(device)?.stop, null);
  cluster.now += 61n * S;
  cluster.propose('n1', { kind: 'checkpoint' });
  t.is(cluster.propose('n2', order, happened).reason, 'EXPIRED');
  t.is(cluster.stateMachine.device(device)?.stop, null);
});

test('only a stop order may be recorded late, and no node may act on an expired order', (t) => {
  const { cluster, device, act, happened } = stage();
  const other = cluster.signed('ada', { command: 'setDevicePolicy', device, policy: {} });
  t.is(cluster.propose('n1', other, happened).reason, 'MALFORMED');
  const old = cluster.signed('olga', act, { expires: cluster.now - 2n * S });
  t.is(cluster.propose('n1', old, happened).reason, 'EXPIRED');
});
