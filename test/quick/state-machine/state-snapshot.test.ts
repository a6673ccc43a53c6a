/** Tests that a snapshot of the replicated state stays small, and is cheap to encode when most of the state is unchanged. */
import test from 'ava';
import type { AuditSummary } from '#state-machine/audits/summary.js';
import { decodeState, encodeState } from '#state-machine/snapshot.js';
import { bornAt, Cluster, clusterId, factsOf, genesisOf } from '../../support/state-machine/cluster.js';

test('the image of the state stays small however many audits a device has had', (t) => {
  const cluster = new Cluster({ ...genesisOf(), stateMachineVersion: 5 });
  const device = cluster.device('a');
  const sizeAfter = (requests: number): number => {
    for (let request = requests - 19; request <= requests; request++)
      cluster.measure('n1', factsOf(device, 'a', request, 1_000_000_000n));
    return cluster.stateMachine.snapshot().length;
  };
  const once = sizeAfter(20);
  const later = sizeAfter(40);
  t.true(later - once < 1_000, 'what came since took the place of what was remembered');
  t.true(later < 20_000, `${later} bytes`);
});

test('at version 7, a finished audit is encoded once, however many images follow', (t) => {
  const cluster = bornAt(7);
  const device = cluster.device('a');
  for (let request = 1; request <= 5; request++) {
    cluster.measure('n1', factsOf(device, 'a', request, 1_000_000_000n));
  }
  const state = decodeState(cluster.stateMachine.snapshot(), cluster.genesis);
  const entry = state.devices.get(device);
  if (entry === undefined) throw new Error('the device is gone');
  const read: number[] = [];
  const watched = (audit: AuditSummary): AuditSummary => ({
    ...audit,
    get leaf() {
      read.push(audit.sequence);
      return audit.leaf;
    },
  });
  entry.recent = entry.recent.map(watched);
  t.deepEqual(encodeState(state, clusterId), cluster.stateMachine.snapshot());
  t.deepEqual(read, [1, 2, 3, 4, 5]);

  cluster.measure('n1', factsOf(device, 'a', 6, 1_000_000_000n));
  entry.recent = [...entry.recent, watched(cluster.audit(device, 6))];
  encodeState(state, clusterId);
  t.deepEqual(read, [1, 2, 3, 4, 5, 6]);
});
