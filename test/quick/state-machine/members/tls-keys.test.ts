/** Tests that a person who signs orders with a smart card can register a separate key for TLS connections. */

import test from 'ava';
import type { Order } from '#state-machine/orders/index.js';
import { sha256 } from '#base/crypto.js';
import { admissionRefusal } from '#node/core/sessions/admission.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { Cluster, bornAt, clusterId, keyOf } from '../../../support/state-machine/cluster.js';

const newKey = (): Uint8Array => spkiOf(generateKey('ecdsa-p256'));
const card = newKey();
const nextCard = newKey();
const file = newKey();
const nextFile = newKey();

const tlsKey = (signingKey: Uint8Array, spki: Uint8Array, name = 'olga'): Order => ({
  command: 'setPersonTlsKey',
  name,
  signingKey: sha256(signingKey),
  spki,
  reason: '',
});
const rotation = (spki: Uint8Array, name = 'olga'): Order => ({
  command: 'rotatePerson',
  name,
  spki,
  reason: '',
});

const admission = ({ stateMachine }: Cluster, spki: Uint8Array): string =>
  admissionRefusal(stateMachine, { identity: `taa://${clusterId}/operator/olga`, role: 'operator', spki })
    ?.reason ?? 'admitted';

function withCard(): Cluster {
  const cluster = new Cluster();
  cluster.order('olga', tlsKey(card, file));
  cluster.order('olga', rotation(card));
  return cluster;
}

test('a TLS key admits only while its signing key is the registered one, also after a restart', (t) => {
  const cluster = new Cluster();
  t.true(cluster.order('olga', tlsKey(card, file)).accepted);
  t.deepEqual(
    [admission(cluster, keyOf('olga')), admission(cluster, file)],
    ['admitted', 'CREDENTIAL_NOT_REGISTERED'],
  );
  t.true(cluster.order('olga', rotation(card)).accepted);
  cluster.restart();
  t.deepEqual(
    [admission(cluster, keyOf('olga')), admission(cluster, file)],
    ['CREDENTIAL_NOT_REGISTERED', 'admitted'],
  );
  t.true(cluster.order('ada', rotation(nextCard)).accepted);
  t.is(admission(cluster, file), 'CREDENTIAL_NOT_REGISTERED');
});

test('preparing the next card leaves the present TLS key in force, and a new TLS key ends it', (t) => {
  const cluster = withCard();
  t.true(cluster.order('ada', tlsKey(nextCard, file)).accepted);
  t.is(admission(cluster, file), 'admitted');
  t.true(cluster.order('ada', tlsKey(card, nextFile)).accepted);
  t.deepEqual(
    [admission(cluster, file), admission(cluster, nextFile)],
    ['CREDENTIAL_NOT_REGISTERED', 'admitted'],
  );
  t.is(cluster.stateMachine.tlsKeys().length, 1);
});

test('a TLS key belongs to one person, never signs, and is refused once it is reported as compromised', (t) => {
  const cluster = withCard();
  t.is(admission(cluster, card), 'admitted', 'the signing key connects too');
  t.is(cluster.order('sven', tlsKey(card, nextFile)).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('ada', tlsKey(card, nextFile, 'nobody')).reason, 'PERSON_UNKNOWN');
  t.is(cluster.order('ada', tlsKey(card, card)).reason, 'PERSON_NOT_ALLOWED');
  for (const used of [file, card])
    t.is(cluster.order('sven', tlsKey(nextCard, used, 'sven')).reason, 'KEY_USED');
  for (const name of ['olga', 'sven']) t.is(cluster.order('ada', rotation(file, name)).reason, 'KEY_USED');
  t.true(cluster.order('sven', { command: 'compromiseKey', spki: file, since: null, reason: '' }).accepted);
  t.is(admission(cluster, file), 'CREDENTIAL_SUSPENDED');
  t.is(cluster.order('ada', tlsKey(nextCard, file)).reason, 'KEY_COMPROMISED');
});

test('version 6 cannot read the order that sets a TLS key', (t) => {
  const cluster = bornAt(6);
  t.false(cluster.order('olga', tlsKey(card, file)).accepted);
  t.deepEqual(cluster.stateMachine.tlsKeys(), []);
});
