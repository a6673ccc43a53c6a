/** Tests the replacement of the keys with which nodes sign audit certificates, and that a replaced or stolen key cannot be registered again. */

import test from 'ava';
import type { Order } from '#state-machine/orders/index.js';
import { concat, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import {
  Cluster,
  MS,
  bornAt,
  clusterId,
  detailOf,
  factsOf,
  keyOf,
  memberOf,
  registration,
  typesOf,
} from '../../../support/state-machine/cluster.js';

const renewal = (node: string, key: string): Order => ({
  command: 'renewIssuer',
  node,
  // In these stories a certificate is the key itself.
  certificate: keyOf(key),
});
const compromised = (key: string | Uint8Array): Order => ({
  command: 'compromiseKey',
  spki: typeof key === 'string' ? keyOf(key) : key,
  since: null,
  reason: 'the safe was open',
});

/** An audit of n1 that waits for its certificate. */
function confirmedAudit(cluster: Cluster, device: string, request: number) {
  cluster.measure('n1', factsOf(device, 'tsa1', request, 3n * MS));
  const { lastSequence } = cluster.stateMachine.device(device) ?? { lastSequence: 0 };
  cluster.confirm(cluster.audit(device, lastSequence));
  return cluster.audit(device, lastSequence);
}

const issuedWith = (cluster: Cluster, device: string, request: number, key: string): string => {
  const audit = confirmedAudit(cluster, device, request);
  const { sequence } = audit;
  return cluster.propose('n1', {
    kind: 'issue',
    device,
    sequence,
    der: cluster.certificate(audit, keyOf(key)),
  }).reason;
};

test('a node gets a new issuing key by an order, and the old one signs nothing from that entry on', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const before = cluster.stateMachine.checkpointPolicy(cluster.leaves.length);
  t.is(issuedWith(cluster, device, 1, 'n1'), '');
  const renewed = cluster.order('ada', renewal('n1', 'n1 new'));
  t.deepEqual(renewed.records[0]?.get('replaces'), sha256(keyOf('n1')));
  t.is(issuedWith(cluster, device, 2, 'n1'), 'CERTIFICATE_WRONG');
  t.is(issuedWith(cluster, device, 3, 'n1 new'), '');
  cluster.restart();
  t.is(issuedWith(cluster, device, 4, 'n1 new'), '');
  t.deepEqual(
    cluster.stateMachine.checkpointPolicy(cluster.leaves.length),
    before,
    'verifiers see no change',
  );
});

test('a new issuing key must be unused, and a retired one cannot be reused', (t) => {
  const cluster = new Cluster();
  cluster.device('tsa1');
  const refusal = (order: Order): string => {
    const step = cluster.order('ada', order);
    return `${step.reason} ${step.accepted ? '' : detailOf(step)}`;
  };
  t.regex(refusal(renewal('n1', 'n2')), /NAME_OR_KEY_USED .* that of n2/);
  t.regex(refusal(renewal('n1', 'olga')), /NAME_OR_KEY_USED .* that of olga/);
  t.regex(refusal(renewal('n1', 'tsa1')), /NAME_OR_KEY_USED .* that of d-/);
  t.true(cluster.order('ada', renewal('n1', 'second')).accepted);
  t.true(cluster.order('ada', renewal('n1', 'third')).accepted);
  cluster.restart();
  for (const former of ['n1', 'second']) t.regex(refusal(renewal('n1', former)), /KEY_USED/, former);
  t.regex(refusal(renewal('n2', 'third')), /NAME_OR_KEY_USED .* that of n1/);
  const newcomer = {
    ...memberOf('n3', 'nagoya'),
    issuingKey: keyOf('third'),
    issuingCertificate: keyOf('third'),
  };
  t.regex(refusal({ command: 'addNode', member: newcomer }), /NAME_OR_KEY_USED .* that of n1/);
  t.true(cluster.order('ada', renewal('n1', 'third')).accepted, 'a new certificate for the key that it has');
});

test('a node says once that it destroyed a key that was replaced', (t) => {
  const cluster = new Cluster();
  const key = sha256(keyOf('n1'));
  const destroyed = (node: string) => typesOf(cluster.propose(node, { kind: 'keyDestroyed', key }));
  t.deepEqual(destroyed('n1'), [], 'it signs with it');
  cluster.order('ada', renewal('n1', 'second'));
  cluster.restart();
  t.deepEqual(cluster.stateMachine.keysToDestroy('n1'), [hexOf(key)]);
  t.deepEqual(destroyed('n2'), [], 'it never had it');
  t.deepEqual(destroyed('n1'), ['keyDestroyed']);
  t.deepEqual(cluster.stateMachine.keysToDestroy('n1'), []);
  t.deepEqual(destroyed('n1'), []);
  t.regex(cluster.order('ada', renewal('n1', 'n1')).reason, /KEY_USED/, 'and it still never comes back');
});

test('the destruction of a key is not recorded before version 6', (t) => {
  const step = bornAt(5).propose('n1', { kind: 'keyDestroyed', key: new Uint8Array(32) });
  t.deepEqual([step.records[0]?.get('command'), step.records[0]?.get('reason')], ['', 'MALFORMED']);
});

test('a key that was reported as compromised comes back in no role, by no order', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const { rootDer, authority, admin } = genesisFixture();
  const unit = authority.issue({
    identity: { clusterId, role: 'client', name: 'unit' },
    purpose: 'tls',
    spki: admin.spki,
    notBefore: 1_795_000_000,
    notAfter: 1_795_000_001,
  });
  t.true(cluster.order('sven', compromised('stolen')).accepted);
  t.true(cluster.order('sven', compromised(admin.spki)).accepted);
  t.is(cluster.order('sven', compromised('stolen')).reason, 'KEY_COMPROMISED', 'it was reported already');
  cluster.restart();
  const spki = keyOf('stolen');
  const member = memberOf('n3', 'nagoya');
  const orders: readonly Order[] = [
    { ...registration('tsa2'), spki },
    { command: 'addCredential', device, spki },
    { command: 'registerPerson', name: 'jun', role: 'operator', spki },
    { command: 'rotatePerson', name: 'olga', spki, reason: 'new token' },
    { command: 'addNode', member: { ...member, tlsKey: spki } },
    { command: 'addNode', member: { ...member, issuingKey: spki, issuingCertificate: spki } },
    { command: 'replaceNode', node: 'n2', member: { ...member, tlsKey: spki }, reason: 'lost' },
    renewal('n1', 'stolen'),
  ];
  for (const order of orders) t.is(cluster.order('ada', order).reason, 'KEY_COMPROMISED', order.command);
  const bodySalt = new Uint8Array(16);
  const body = encodeUnits([rootDer, unit]);
  const details = sha256(concat([bodySalt, body]));
  const units = cluster.order(
    'ada',
    { command: 'registerUnits', device, replaces: null, details },
    { body, bodySalt },
  );
  t.is(units.reason, 'KEY_COMPROMISED');
});

test('a stolen key of a device cannot be registered for a person', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const spki = keyOf('tsa1');
  t.is(cluster.order('sven', compromised('tsa1')).reason, 'CREDENTIAL_EXISTS', 'the device first');
  t.true(cluster.order('sven', { command: 'revokeCredential', device, spki, reason: 'stolen' }).accepted);
  t.is(
    cluster.order('ada', { command: 'registerPerson', name: 'jun', role: 'operator', spki }).reason,
    'KEY_COMPROMISED',
  );
  t.true(cluster.order('sven', compromised('tsa1')).accepted);
});

test('a person whose key was stolen needs a new key before being restored', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', { command: 'suspendPerson', name: 'olga', reason: 'her key was stolen' });
  cluster.order('sven', compromised('olga'));
  const restore = () => cluster.order('ada', { command: 'restorePerson', name: 'olga', reason: 'back' });
  t.is(restore().reason, 'KEY_COMPROMISED');
  const { spki } = softwareSigner(generateKey('ecdsa-p256'));
  t.is(cluster.order('ada', { command: 'rotatePerson', name: 'olga', spki, reason: 'new token' }).reason, '');
  t.is(restore().reason, '');
});

test('with a compromised issuing key nothing is certified any more, until the node has a new one', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const audit = confirmedAudit(cluster, device, 1);
  const der = cluster.certificate(audit, keyOf('n1'));
  const reported = cluster.order('sven', compromised('n1'));
  t.is(reported.records[0]?.get('holder'), 'n1');
  t.is(cluster.propose('n1', { kind: 'issue', device, sequence: 1, der }).reason, 'CERTIFICATE_WRONG');
  t.is(cluster.stateMachine.toBeSigned(audit), null);
  t.is(
    cluster.order('ada', renewal('n1', 'n1')).reason,
    'KEY_COMPROMISED',
    'a new certificate does not help',
  );
  t.true(cluster.order('ada', renewal('n1', 'n1 new')).accepted);
  t.is(issuedWith(cluster, device, 2, 'n1 new'), '');
  t.deepEqual(cluster.stateMachine.keysToDestroy('n1'), [hexOf(sha256(keyOf('n1')))]);
});

test('a node with a stolen TLS key is shut out, unless too few nodes would remain for orders', (t) => {
  const cluster = new Cluster();
  for (const [node, id, site] of [
    ['n2', 'n3', 'osaka'],
    ['w1', 'n4', 'fukuoka'],
  ] as const) {
    const order = { command: 'replaceNode', node, member: memberOf(id, site), reason: 'old' } as const;
    t.true(cluster.order('ada', order).accepted);
    cluster.configure(cluster.stateMachine.membership().target.members.map((member) => member.id));
    t.true(cluster.attest(['n1', 'w1', 'n3', 'n4']).accepted);
  }
  const step = cluster.order('sven', compromised('tls n3'));
  t.deepEqual(typesOf(step), ['keyCompromised', 'incident']);
  t.is(step.records[0]?.get('holder'), 'n3');
  t.true(cluster.stateMachine.isKeyRetired(keyOf('tls n3')));
  t.is(cluster.order('sven', compromised('tls n4')).reason, 'TOO_FEW_REMAIN');
  t.deepEqual(typesOf(cluster.order('sven', compromised('n1'))), [
    'keyCompromised',
    'incident',
    'notice',
    'notice',
    'doubtRoot',
  ]);
});

test('the log key of a member cannot be refused alone: the node is replaced', (t) => {
  const cluster = new Cluster();
  const logKey = cluster.stateMachine.membership().current.members[0]?.logKey ?? new Uint8Array(32);
  t.is(cluster.order('sven', compromised(ed25519Spki(logKey))).reason, 'NAME_OR_KEY_USED');
});

test('from version 8 a replaced key can be recorded as lost, and its node need not destroy it', (t) => {
  const loss: Order = { command: 'recordKeyLoss', key: sha256(keyOf('n1')), reason: 'burnt' };
  const old = bornAt(7);
  const cluster = bornAt(8);
  old.order('ada', renewal('n1', 'second'));
  t.false(old.order('ada', loss).accepted);
  t.regex(cluster.order('ada', loss).reason, /KEY_NOT_RETIRED/);
  cluster.order('ada', renewal('n1', 'second'));
  t.deepEqual(typesOf(cluster.order('ada', loss)), ['keyLost']);
  cluster.restart();
  t.deepEqual(cluster.stateMachine.keysToDestroy('n1'), []);
  t.deepEqual(typesOf(cluster.propose('n1', { kind: 'keyDestroyed', key: loss.key })), []);
  t.regex(cluster.order('ada', renewal('n1', 'n1')).reason, /KEY_USED/);
});
