/** Tests interruptions of the service: they are announced, begin and end by cluster time, and can skip the advance notice only in an emergency. */

import test from 'ava';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { taiNs } from '#base/time/types.js';
import { Cluster, MS, S, factsOf, registration } from '../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import type { ServiceScope } from '#state-machine/subscribers/interruption-state.js';

const HOUR = 3_600n * S;
const DAY = 24n * HOUR;
const everything: ServiceScope = { of: 'all', name: '' };
const newCluster = (): Cluster => new Cluster();

const types = ({ records }: { readonly records: readonly ReadonlyMap<string, unknown>[] }): unknown[] =>
  records.map((record) => record.get('type'));

function suspension(cluster: Cluster, scope: ServiceScope, begins: bigint, ends: bigint | null = null) {
  return {
    command: 'suspendService',
    scope,
    from: taiNs(cluster.now + begins),
    until: ends === null ? null : taiNs(cluster.now + ends),
    reason: 'power',
  } as const;
}

/** Anything: time alone changes the rest. */
const tick = (cluster: Cluster) => cluster.propose('n1', { kind: 'checkpoint' });

test('a planned interruption is announced, stops devices when it begins, and lets them go when it ends', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const early = cluster.order('ada', suspension(cluster, everything, 6n * DAY));
  t.is(early.reason, 'NOTICE_TOO_SHORT', 'a week, unless the policy says otherwise');

  const planned = cluster.order('ada', suspension(cluster, everything, 8n * DAY, 9n * DAY));
  t.deepEqual(types(planned), ['serviceSuspended', 'notice']);
  t.is(cluster.stateMachine.device(device)?.stop, null);
  t.is(cluster.stateMachine.nextDeadline(), taiNs(cluster.now + 8n * DAY), 'a node sees to an entry then');

  cluster.now += 8n * DAY;
  t.deepEqual(types(tick(cluster)), ['doubtRoot', 'interruption', 'stopOrder']);
  cluster.restart();
  t.is(cluster.stateMachine.device(device)?.stop?.service, planned.leaf ?? undefined);
  const measured = cluster.measure('n1', factsOf(device, 'tsa1', 0, 0n));
  t.is(measured.records[0]?.get('type'), 'measurement');
  t.is(cluster.stateMachine.audit(device, 1)?.judgement.reason, 'CLIENT_STOPPED');

  cluster.now += DAY;
  t.deepEqual(types(tick(cluster)), ['doubtRoot', 'interruption', 'stopRelease', 'notice']);
  t.is(cluster.stateMachine.device(device)?.stop, null);
  t.deepEqual(cluster.stateMachine.interruptions(), []);
});

test('an emergency begins at once, opens an incident, and voids what was measured', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const other = cluster.device('tsa2');
  cluster.measure('n1', factsOf(device, 'tsa1', 0, 0n));
  const order = { ...suspension(cluster, { of: 'device', name: device }, 0n), from: null };
  const emergency = cluster.order('olga', order);
  t.true(emergency.accepted, emergency.reason);
  t.is(cluster.stateMachine.audit(device, 1)?.outcome?.kind, 'voided');
  t.true(types(emergency).includes('incident'));
  t.is(cluster.stateMachine.device(other)?.stop, null);

  const back = { command: 'resumeService', service: emergency.leaf ?? 0, reason: 'repaired' } as const;
  t.is(cluster.order('olga', back).reason, 'ROLE_NOT_ALLOWED');
  t.true(cluster.order('ada', back).accepted);
  t.is(cluster.stateMachine.device(device)?.stop, null);
  t.is(cluster.order('ada', back).reason, 'NOT_INTERRUPTED');
});

test('stopping a healthy device opens an incident', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const failing = cluster.device('tsa2');
  cluster.measure('n1', factsOf(device, 'tsa1', 0, 0n));
  cluster.confirm(cluster.audit(device, 1));
  cluster.issue(cluster.audit(device, 1));
  cluster.measure('n1', factsOf(failing, 'tsa2', 0, S));
  const stop = (id: string) => cluster.order('olga', { command: 'stopClient', device: id, reason: 'x' });
  t.true(types(stop(device)).includes('incident'));
  t.false(types(stop(failing)).includes('incident'));
});

test('a device stays stopped after an interruption if it has its own stop or a second interruption', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const other = cluster.device('tsa2');
  const emergency = (scope: ServiceScope): number =>
    cluster.order('ada', { ...suspension(cluster, scope, 0n), from: null }).leaf ?? -1;
  const all = emergency(everything);
  const one = emergency({ of: 'device', name: other });
  t.true(cluster.order('olga', { command: 'stopClient', device, reason: 'a stolen key' }).accepted);
  cluster.order('ada', { command: 'resumeService', service: all, reason: 'over' });
  t.is(cluster.stateMachine.device(device)?.stop?.reason, 'a stolen key');
  t.is(cluster.stateMachine.device(other)?.stop?.service, one);
  cluster.order('ada', { command: 'resumeService', service: one, reason: 'over' });
  t.is(cluster.stateMachine.device(other)?.stop, null);
});

test('a release lifts no interruption', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const release = () => cluster.order('ada', { command: 'releaseClient', device, reason: 'repaired' });
  cluster.order('olga', { command: 'stopClient', device, reason: 'a wrong clock' });
  const all = cluster.order('ada', { ...suspension(cluster, everything, 0n), from: null }).leaf ?? -1;
  t.true(release().accepted);
  t.is(cluster.stateMachine.device(device)?.stop?.service, all);
  t.is(release().reason, 'NOT_STOPPED');
});

test('one person cannot exhaust the limit of interruptions for the others', (t) => {
  const cluster = newCluster();
  cluster.device('tsa1');
  const again = (scope: ServiceScope) =>
    cluster.order('olga', { ...suspension(cluster, scope, 0n), from: null }).reason;
  for (let i = 0; i < 4; i++) t.is(again(everything), '');
  t.is(again(everything), 'TOO_MANY_INTERRUPTIONS');
  t.is(again({ of: 'subscriber', name: 's-1' }), '');
});

test('a device that is registered during an interruption starts stopped', (t) => {
  const cluster = newCluster();
  cluster.device('tsa1');
  cluster.order('ada', { ...suspension(cluster, { of: 'subscriber', name: 's-1' }, 0n), from: null });
  cluster.order('ada', registration('tsa2'));
  t.not(cluster.stateMachine.deviceByIdentity('taa://taa.test/client/tsa2')?.stop, null);
  cluster.order('ada', { ...registration('tsa3'), subscriber: 's-2' });
  t.is(cluster.stateMachine.deviceByIdentity('taa://taa.test/client/tsa3')?.stop, null);
});

test('an interrupted site measures nothing, and the last site cannot be interrupted', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const site = (name: string) =>
    cluster.order('ada', { ...suspension(cluster, { of: 'site', name }, 0n), from: null });
  t.is(site('nagoya').reason, 'SCOPE_NOT_ALLOWED');
  t.true(site('tokyo').accepted);
  t.is(cluster.measure('n1', factsOf(device, 'tsa1', 0, 0n)).reason, 'SERVICE_SUSPENDED');
  t.true(cluster.measure('n2', factsOf(device, 'tsa1', 0, MS, 'n2')).accepted);
  t.is(site('osaka').reason, 'SCOPE_NOT_ALLOWED', 'suspend everything instead');
});

test('a termination can be cancelled only before it takes effect', (t) => {
  const cluster = newCluster();
  const device = cluster.device('tsa1');
  const ends = { command: 'terminateService', scope: everything, reason: 'closed' } as const;
  t.is(cluster.order('ada', { ...ends, from: taiNs(cluster.now + 90n * DAY) }).reason, 'NOTICE_TOO_SHORT');
  const order = () => cluster.order('ada', { ...ends, from: taiNs(cluster.now + 92n * DAY) }).leaf ?? -1;
  const resume = (service: number) =>
    cluster.order('ada', { command: 'resumeService', service, reason: 'no' });
  t.true(resume(order()).accepted);
  const final = order();
  cluster.now += 92n * DAY;
  tick(cluster);
  t.not(cluster.stateMachine.device(device)?.stop, null);
  t.is(resume(final).reason, 'SERVICE_TERMINATED');
});

test('an auditor asks for the order behind every stop', (t) => {
  const { genesis, cluster, order } = keyedCluster(6);
  order(registration('tsa1'));
  order(suspension(cluster, everything, 8n * DAY, 9n * DAY));
  cluster.now += 8n * DAY;
  const began = tick(cluster);
  cluster.now += DAY;
  tick(cluster);
  const findings = (leaves: readonly Uint8Array[]): readonly string[] => {
    const checks = new RecordChecks(genesis);
    return leaves.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []);
  };
  t.deepEqual(findings(cluster.leaves), []);
  const released = cluster.steps.at(-1)?.leaves.at(-1) as Uint8Array;
  t.regex(findings([...cluster.leaves, released]).join(), /stopRelease rests on an interruption/);
  const first = cluster.leaves.indexOf(began.leaves[0] as Uint8Array);
  const early = [...cluster.leaves.slice(0, first), ...began.leaves.slice(1)];
  t.regex(findings(early).join(), /stopOrder rests on an interruption/);
});
