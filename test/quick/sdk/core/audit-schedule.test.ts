/** Tests when the SDK schedules audits, and how long it waits for an audit's outcome before it tries another node. */

import test from 'ava';
import { AuditSchedule } from '#sdk/core/audit-schedule.js';
import { durNs, monoNs } from '#base/time/types.js';
import { S, policy as usual } from '../../../support/sdk/virtual-cluster.js';

const at = (seconds: number) => monoNs(BigInt(seconds) * S);
const statement = new Uint8Array(1);
const policy = { ...usual, lease: durNs(60n * S) };

test('after an outcome has timed out, the client waits longer at the next node', (t) => {
  const schedule = new AuditSchedule(null, at(0));
  const first = schedule.begin(0, policy, at(0));
  schedule.signed(statement, at(0));
  schedule.finished(first, 'passed', policy, at(1));

  schedule.begin(0, policy, at(10));
  schedule.signed(statement, at(10));
  t.false(schedule.stalled(policy, at(13)));
  t.true(schedule.stalled(policy, at(14)), 'three times what the last pass took');
  schedule.resumed(at(14));
  schedule.signed(statement, at(14));
  t.false(schedule.stalled(policy, at(26)));
  t.true(schedule.stalled(policy, at(27)));
  schedule.resumed(at(40));
  schedule.signed(statement, at(40));
  t.false(schedule.stalled(policy, at(70)));
  t.true(schedule.stalled(policy, at(71)), 'what comes later than half a lease is worth little');
});

test('audits are never planned so rarely that the lease ends between them, unless the policy does so', (t) => {
  const ofPolicy = { ...usual, interval: durNs(10n * S), lease: durNs(60n * S) };
  const planned = (every: bigint | null, policy = ofPolicy): bigint =>
    new AuditSchedule(every === null ? null : durNs(every), at(0)).interval(policy) / S;
  t.is(planned(null), 10n);
  t.is(planned(5n * S), 5n);
  t.is(planned(15n * S), 15n);
  t.is(planned(600n * S), 20n);
  t.is(planned(600n * S, { ...ofPolicy, lease: durNs(0n) }), 10n, 'audits that permit nothing');
});
