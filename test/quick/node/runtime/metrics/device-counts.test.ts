import test from 'ava';
import { countDevices } from '#node/runtime/metrics/device-counts.js';
import { Cluster, factsOf, MS, S } from '../../../../support/state-machine/cluster.js';
import { FULL_LIST, ListingDevice } from '../../../../support/state-machine/recording.js';

/** An audit of a clock that is `offset` off, as far as it goes. */
function audited(cluster: Cluster, name: string, device: string, request: number, offset: bigint): void {
  cluster.measure('n1', factsOf(device, name, request, offset));
  const audit = cluster.audit(device, request);
  if (audit.outcome !== null) return;
  cluster.confirm(audit);
  cluster.issue(cluster.audit(device, request));
}

test('TSAs are counted by whether they may issue', (t) => {
  const cluster = new Cluster();
  const [right, wrong, stopped, keyless] = ['right', 'wrong', 'stopped', 'keyless'].map((name) =>
    cluster.device(name),
  ) as [string, string, string, string];
  cluster.device('never');
  t.deepEqual(countDevices(cluster.stateMachine, cluster.now), {
    states: { certified: 0, closed: 0, expired: 0, failed: 0, stopped: 0, new: 5 },
    shutDown: 0,
    recordedTokens: {},
    oldestCertificate: null,
  });

  audited(cluster, 'right', right, 1, 0n);
  audited(cluster, 'wrong', wrong, 1, 0n);
  audited(cluster, 'wrong', wrong, 2, 700n * MS);
  audited(cluster, 'stopped', stopped, 1, 0n);
  cluster.order('ada', { command: 'stopClient', device: stopped, reason: 'maintenance' });
  const { spki } = cluster.stateMachine.device(keyless)?.credentials[0] ?? { spki: new Uint8Array(0) };
  cluster.order('ada', { command: 'suspendCredential', device: keyless, spki, reason: 'stolen' });
  // One that is under way says nothing yet.
  cluster.measure('n1', factsOf(right, 'right', 2, 0n));

  const { lease } = cluster.audit(right, 1).policy;
  t.deepEqual(countDevices(cluster.stateMachine, cluster.now + 61n * S), {
    states: { certified: 1, closed: 0, expired: 0, failed: 1, stopped: 2, new: 1 },
    shutDown: 0,
    recordedTokens: {},
    oldestCertificate: 61n * S,
  });
  t.deepEqual(countDevices(cluster.stateMachine, cluster.now + lease + 1n), {
    states: { certified: 0, closed: 0, expired: 1, failed: 1, stopped: 2, new: 1 },
    shutDown: 0,
    recordedTokens: {},
    oldestCertificate: null,
  });
});

test('a TSA counts as shut down from the end of its lease until three days after the shutdown', (t) => {
  const cluster = new Cluster();
  const [resting, lost, wrong, returned] = ['resting', 'lost', 'wrong', 'returned'].map((name) => {
    const device = cluster.device(name);
    audited(cluster, name, device, 1, name === 'wrong' ? 700n * MS : 0n);
    return device;
  }) as [string, string, string, string];
  const at = cluster.now + S;
  const times = new Map([
    [resting, at],
    [lost, null],
    [wrong, at],
    [returned, at - 3_600n * S],
  ]);
  const countsAfter = (seconds: bigint): readonly number[] => {
    const { states, shutDown } = countDevices(cluster.stateMachine, at + seconds * S, undefined, times);
    return [states.expired, shutDown];
  };
  t.deepEqual(countsAfter(0n), [0, 0]);
  t.deepEqual(countsAfter(3_600n), [3, 1]);
  t.deepEqual(countsAfter(3n * 86_400n - 1n), [3, 1]);
  t.deepEqual(countsAfter(3n * 86_400n), [3, 0]);
});

test('recorded tokens are counted for each TSA that has had a recording unit', (t) => {
  const tsa = ListingDevice.recording();
  tsa.cluster.device('other');
  tsa.list({ hashes: FULL_LIST });
  t.deepEqual(countDevices(tsa.cluster.stateMachine, tsa.cluster.now).recordedTokens, { [tsa.id]: 256 });
});

test('a TSA that says that it is closed counts as closed only while it would count as certified', (t) => {
  const cluster = new Cluster();
  const [closed, wrong] = ['closed', 'wrong', 'open'].map((name) => {
    const device = cluster.device(name);
    audited(cluster, name, device, 1, name === 'wrong' ? 700n * MS : 0n);
    return device;
  }) as [string, string];
  const closures = new Map([closed, wrong].map((device) => [device, 'CHRONY_SLEW']));
  const statesAt = (now: bigint) =>
    countDevices(cluster.stateMachine, now, undefined, undefined, closures).states;
  t.like(statesAt(cluster.now), { certified: 1, closed: 1, failed: 1 });
  t.like(statesAt(cluster.now + 3_600n * S), { closed: 0, expired: 2, failed: 1 });
});
