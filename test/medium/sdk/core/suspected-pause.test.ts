/**
 * Tests that, when the SDK suspects that its machine was paused, it stores that suspicion on disk at once, unless all its units record
 * their tokens. The clock readings that could prove the pause later would be lost in a restart.
 */

import test from 'ava';
import { rarelyAudited } from '../../../support/sdk/scene.js';
import { S, VirtualCluster, VirtualTsa, run } from '../../../support/sdk/virtual-cluster.js';

const UNIT = Uint8Array.of(1);
const PAUSE = 8n * S;

/** The host reaches no node, is paused, issues for two seconds with a clock that is behind, and then has that clock corrected. */
function correctedAfterPause(recordingUnits: readonly Uint8Array[]) {
  const cluster = new VirtualCluster(['n1', 'n2', 'n3']);
  cluster.policy = rarelyAudited;
  const tokenLog = { rate: 100, burst: 100, units: recordingUnits };
  for (const node of cluster.nodes.values())
    node.deviceState = { takesWrongTokens: true, registered: [UNIT], tokenLog };
  const tsa = new VirtualTsa(cluster, { ownOffset: 0n });
  run(cluster, 25n * S);
  for (const node of cluster.nodes.values()) node.state = 'frozen';
  const firstWrongTime = cluster.truth;
  tsa.pause(PAUSE);
  tsa.ownOffset = -PAUSE;
  run(cluster, 2n * S);
  const lastWrongTime = cluster.truth - PAUSE;
  const before = { state: tsa.state, faults: tsa.storedFaults };
  tsa.ownOffset = 0n;
  run(cluster, S);
  return { cluster, tsa, before, firstWrongTime, lastWrongTime };
}

test('a paused host that reaches no node and has its clock corrected reports its wrong times after a restart', (t) => {
  const { cluster, tsa, before, firstWrongTime, lastWrongTime } = correctedAfterPause([]);
  t.deepEqual(before, { state: 'open', faults: [] }, 'nothing shows the pause before the correction');
  tsa.crash();
  for (const node of cluster.nodes.values()) node.state = 'up';
  const restarted = new VirtualTsa(cluster, { ownOffset: 0n, seed: 2 });
  for (const fault of tsa.storedFaults) restarted.handle({ kind: 'tokenFault', fault });
  run(cluster, 5n * S);
  const fault = cluster.reports.find((report) => report.report === 'tokenFault');
  t.true(fault !== undefined && fault.from <= firstWrongTime && lastWrongTime <= fault.until);
});

test('a paused host whose units all record their tokens stores no suspicion', (t) => {
  t.deepEqual(correctedAfterPause([UNIT]).tsa.storedFaults, []);
});
