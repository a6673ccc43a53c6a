/** Which people a node lets in: replicated state decides, at the moment of asking. */

import test from 'ava';
import { admissionRefusal } from '#node/core/sessions/admission.js';
import { Cluster, clusterId, keyOf } from '../../../../support/state-machine/cluster.js';
import { appoint, personKey, raised } from '../../../../support/state-machine/people-story.js';

const caller = (role: string, name: string, spki: Uint8Array) => ({
  identity: `taa://${clusterId}/${role}/${name}`,
  role,
  spki,
});

test('a registered person connects only with the registered role and key; an unregistered one may read by certificate', (t) => {
  const { stateMachine } = new Cluster();
  t.is(admissionRefusal(stateMachine, caller('admin', 'ada', keyOf('ada'))), null);
  t.is(admissionRefusal(stateMachine, caller('auditor', 'guest', keyOf('guest'))), null);
  for (const other of [
    caller('admin', 'ada', keyOf('stolen')),
    caller('admin', 'olga', keyOf('olga')),
    caller('operator', 'ada', keyOf('ada')),
  ]) {
    t.is(admissionRefusal(stateMachine, other)?.reason, 'CREDENTIAL_NOT_REGISTERED', other.identity);
  }
});

test('a suspension and a new key count from the moment that they are applied', (t) => {
  const cluster = raised();
  const olga = caller('operator', 'olga', keyOf('olga'));
  cluster.order('ada', { command: 'suspendPerson', name: 'olga', reason: 'left' });
  t.is(admissionRefusal(cluster.stateMachine, olga)?.reason, 'CREDENTIAL_SUSPENDED');
  cluster.order('ada', { command: 'restorePerson', name: 'olga', reason: 'is back' });
  t.is(admissionRefusal(cluster.stateMachine, olga), null);
  cluster.order('ada', appoint('olaf', 'operator'));
  const rotation = {
    command: 'rotatePerson',
    name: 'olaf',
    spki: personKey('second'),
    reason: 'lost',
  } as const;
  cluster.order('ada', rotation);
  const olaf = (key: string) =>
    admissionRefusal(cluster.stateMachine, caller('operator', 'olaf', personKey(key)));
  t.is(olaf('olaf')?.reason, 'CREDENTIAL_NOT_REGISTERED');
  t.is(olaf('second'), null);
});

test('a person whose suspension awaits a second signature can still connect to read and vote', (t) => {
  const cluster = new Cluster();
  for (const name of ['bob', 'eve']) cluster.order('ada', appoint(name, 'admin'));
  const permits = { signatures: 2, roles: ['admin'] } as const;
  cluster.order('ada', {
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { permits } },
  });
  const suspend = { command: 'suspendPerson', name: 'eve', reason: 'stolen key' } as const;
  const eve = caller('admin', 'eve', personKey('eve'));
  t.true(cluster.order('ada', suspend).accepted);
  t.is(admissionRefusal(cluster.stateMachine, eve, false), null);
  t.is(admissionRefusal(cluster.stateMachine, eve, true)?.reason, 'CREDENTIAL_SUSPENDED');
  const waiting = cluster.order('ada', suspend).records[0]?.get('waiting') as Uint8Array;
  t.true(cluster.order('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') }).accepted);
  t.is(admissionRefusal(cluster.stateMachine, eve, false)?.reason, 'CREDENTIAL_SUSPENDED');
});

test('a suspended key of a device is refused as suspended, not as unregistered', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const spki = keyOf('tsa1');
  t.is(admissionRefusal(cluster.stateMachine, caller('client', 'tsa1', spki)), null);
  cluster.order('sven', { command: 'suspendCredential', device, spki, reason: 'lost' });
  t.is(
    admissionRefusal(cluster.stateMachine, caller('client', 'tsa1', spki))?.reason,
    'CREDENTIAL_SUSPENDED',
  );
  const other = caller('client', 'tsa1', keyOf('other'));
  t.is(admissionRefusal(cluster.stateMachine, other)?.reason, 'CREDENTIAL_NOT_REGISTERED');
});
