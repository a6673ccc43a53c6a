/** Tests that a subscriber's staff are registered like other people, but cannot give or approve orders. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Order } from '#state-machine/orders/index.js';
import { changePeople, MAX_PEOPLE, personNamed, type Person } from '#evidence/members/people.js';
import { bornAt, registration, typesOf } from '../../../support/state-machine/cluster.js';
import { appoint, personKey } from '../../../support/state-machine/people-story.js';

const admit = (name: string, subscriber = 's-1') =>
  ({ command: 'registerSubscriberPerson', name, subscriber, spki: personKey(name) }) as const;

function withReader(version = SUPPORTED_VERSION) {
  const cluster = bornAt(version);
  cluster.order('ada', registration('tsa'));
  return { cluster, step: cluster.order('ada', admit('s-1-a')) };
}

test('a person of a subscriber stays with it through suspension, a new key and a restart', (t) => {
  const { cluster, step } = withReader();
  t.is(step.records[0]?.get('subscriber'), 's-1');
  const name = 's-1-a';
  const reason = 'a successor';
  const orders: readonly Order[] = [
    { command: 'suspendPerson', name, reason },
    { command: 'rotatePerson', name, spki: personKey('next'), reason },
    { command: 'restorePerson', name, reason },
  ];
  for (const order of orders) t.true(cluster.order('ada', order).accepted);
  cluster.restart();
  t.like(personNamed(cluster.stateMachine.people(), name), {
    role: 'subscriber',
    subscriber: 's-1',
    suspended: false,
  });
});

test('only an administrator registers one, for a subscriber that is known, from version 6 on', (t) => {
  const { cluster } = withReader();
  t.is(cluster.order('olga', admit('s-1-b')).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('ada', admit('s-1-b', 's1')).reason, 'SUBSCRIBER_UNKNOWN');
  t.is(cluster.order('ada', admit('olga')).reason, 'PERSON_EXISTS');
  t.is(withReader(5).step.reason, 'MALFORMED');
});

test('a subscriber’s person cannot give orders, approve them, or be responsible for an entry', (t) => {
  const { cluster } = withReader();
  const responsible: Order = {
    command: 'openEntry',
    entries: [{ kind: 'fire-resistance', fields: { responsible: 's-1-a' } }],
  };
  t.is(cluster.order('ada', responsible).reason, 'ENTRY_NOT_ALLOWED');
  cluster.order('ada', appoint('bob', 'admin'));
  const approvals = { permits: { signatures: 2, roles: ['admin' as const] } };
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const proposed = cluster.order('ada', admit('s-1-b'));
  t.deepEqual(typesOf(proposed), ['orderProposed']);
  t.deepEqual(cluster.stateMachine.waitingOrders()[0]?.approvers, ['bob']);
  const orders: readonly Order[] = [
    { command: 'approveOrder', waiting: proposed.records[0]?.get('waiting') as Uint8Array },
    { command: 'stopClient', device: cluster.device('tsa'), reason: 'ours' },
    { command: 'rotatePerson', name: 's-1-a', spki: personKey('next'), reason: 'mine' },
  ];
  for (const order of orders)
    t.is(cluster.order('s-1-a', order, { key: personKey('s-1-a') }).reason, 'ROLE_NOT_ALLOWED');
});

test('however many people subscribers have, there is room for an administrator', (t) => {
  const person = (name: string, role: Person['role']): Person => ({
    name,
    role,
    spki: personKey(name),
    suspended: false,
    formerKeys: [],
  });
  const ada = person('ada', 'admin');
  const many = (role: Person['role']) => [
    ada,
    ...Array.from({ length: MAX_PEOPLE }, (_, i) => person(`p${i}`, role)),
  ];
  const bob = { command: 'registerPerson', name: 'bob', role: 'admin', spki: personKey('bob') } as const;
  t.true(changePeople(many('subscriber'), bob, ada).ok);
  t.like(changePeople(many('operator'), bob, ada), { fault: 'TOO_MANY_PEOPLE' });
  t.true(changePeople(many('operator'), admit('s-1-a'), ada).ok);
});
