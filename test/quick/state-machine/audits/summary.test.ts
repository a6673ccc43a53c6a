/** Tests that, from state machine version 8 on, the state keeps only summaries of finished audits, and behaves as it did with the full audits. */

import test from 'ava';
import { isWhole } from '#state-machine/audits/summary.js';
import { REMEMBERED_AUDITS } from '#state-machine/state.js';
import { dueIn } from '#node/core/token-audits/schedule.js';
import { Cluster, bornAt, factsOf, keyOf, runOf, S } from '../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';

function certifiedDevice(cluster: Cluster, audits: number): string {
  const device = cluster.device('a');
  for (let sequence = 1; sequence <= audits; sequence++) {
    cluster.measure('n1', factsOf(device, 'a', sequence, 0n));
    cluster.confirm(cluster.audit(device, sequence));
    cluster.issue(cluster.audit(device, sequence));
  }
  return device;
}

test('raising the version to 8 leaves less than 4 kB of a device and its audits in the state', (t) => {
  const cluster = bornAt(7);
  for (const node of ['n1', 'n2', 'w1'])
    cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '1', supports: 8 });
  const before = cluster.stateMachine.snapshot().length;
  const device = certifiedDevice(cluster, REMEMBERED_AUDITS);
  const growth = (): number => cluster.stateMachine.snapshot().length - before;
  const { outcome, leaf, judgement } = cluster.audit(device, 1);
  t.true(growth() > 10_000);
  t.true(cluster.order('ada', { command: 'raiseVersion', version: 8 }).accepted);
  t.true(growth() < 4096, `${growth()} bytes`);
  const summary = cluster.stateMachine.audit(device, 1);
  t.like(summary, { outcome, leaf, judgement });
  cluster.restart();
  t.deepEqual(cluster.stateMachine.audit(device, 1), summary);
});

for (const version of [7, 8])
  test(`version ${version} accepts a repeated step of a finished audit, and refuses a different one`, (t) => {
    const cluster = bornAt(version);
    const device = certifiedDevice(cluster, 2);
    cluster.restart();
    const audit = cluster.audit(device, 1);
    t.like(cluster.measure('n1', audit.facts), { accepted: true, leaf: audit.leaf });
    t.true(cluster.issue(audit).accepted);
    t.is(cluster.measure('n1', { ...audit.facts, seed: new Uint8Array(16) }).reason, 'REQUEST_REUSED');
    t.is(cluster.measure('n2', audit.facts).reason, 'REQUEST_REUSED');
    const der = cluster.certificate(audit, keyOf('n2'));
    t.is(cluster.propose('n1', { kind: 'issue', device, sequence: 1, der }).reason, 'AUDIT_FINISHED');
    t.is(cluster.confirm(audit).reason, 'AUDIT_FINISHED');
    t.is(cluster.stateMachine.device(device)?.lastSequence, 2);
  });

test('a snapshot holds a change of a device that came after its last finished audit', (t) => {
  const cluster = new Cluster();
  const device = certifiedDevice(cluster, 1);
  cluster.measure('n1', factsOf(device, 'a', 2, 0n));
  cluster.restart();
  t.is(cluster.stateMachine.device(device)?.lastSequence, 2);
});

test('the summary of an audit by token schedules the next one as the whole audit does', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster());
  const { cluster, device } = tsa;
  tsa.audit();
  tsa.audit();
  cluster.restart();
  const whole = cluster.audit(device, 2);
  const summary = cluster.stateMachine.audit(device, 2) ?? whole;
  t.false(isWhole(summary));
  t.is(dueIn(summary, 60n * S, cluster.now), dueIn(whole, 60n * S, cluster.now));
  t.deepEqual(summary.facts.tokenAudit?.unitKey, whole.facts.tokenAudit?.unitKey);
  t.deepEqual(summary.facts.tokenAudit?.tokens, []);
  t.is(cluster.stateMachine.audit(device, 1)?.facts.tokenAudit?.unitKey, undefined);
});
