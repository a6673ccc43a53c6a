/** Tests that devices can be deregistered and that their number is capped, so that an operator's stolen key cannot fill the table of devices for good. */

import test from 'ava';
import { clusterId, factsOf, registration, typesOf } from '../../../support/state-machine/cluster.js';
import { raised } from '../../../support/state-machine/people-story.js';

test('deregistering a device frees its name', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  const withdraw = { command: 'deregisterClient', device, reason: 'typing error' } as const;
  t.is(cluster.order('olga', withdraw).reason, 'ROLE_NOT_ALLOWED', 'a stop would go with it');
  const taken = cluster.order('ada', withdraw);
  t.deepEqual(typesOf(taken), ['deregistration']);
  t.like(Object.fromEntries(taken.records[0] ?? []), { device, reason: 'typing error', signer: 'ada' });
  t.deepEqual(cluster.stateMachine.devices(), []);
  t.is(cluster.order('ada', withdraw).reason, 'DEVICE_UNKNOWN');
  cluster.restart();
  t.is(cluster.stateMachine.deviceByIdentity(`taa://${clusterId}/client/tsa1`), undefined);
  t.not(cluster.device('tsa1'), device);
});

test('a device that was measured cannot be deregistered', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  t.true(cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n)).accepted);
  const withdraw = { command: 'deregisterClient', device, reason: 'gone' } as const;
  t.is(cluster.order('ada', withdraw).reason, 'DEVICE_MEASURED');
  t.is(cluster.stateMachine.device(device)?.lastSequence, 1);
});

test('registrations are refused at the limit of 4,096 devices, until some are deregistered', (t) => {
  const cluster = raised();
  for (let i = 0; i < 4_096; i++) cluster.order('olga', registration(`flood-${i}`));
  t.is(cluster.stateMachine.devices().length, 4_096);
  t.is(cluster.order('ada', registration('tsa1')).reason, 'TOO_MANY_DEVICES');
  const device = cluster.stateMachine.devices()[0]?.id ?? '';
  cluster.order('ada', { command: 'deregisterClient', device, reason: 'registered with a stolen key' });
  t.true(cluster.order('ada', registration('tsa1')).accepted);
});
