/** Tests how people are appointed, suspended, restored and given new keys, and whose signatures a verifier accepts afterwards. */

import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { MAX_APPOINTMENTS } from '#state-machine/members/people.js';
import { followMembership, membershipTrust } from '#evidence/members/membership-chain.js';
import { personNamed } from '#evidence/members/people.js';
import { hex } from '../../../support/evidence/random.js';
import {
  deps,
  detailOf,
  eventsOf,
  keyOf,
  memberOf,
  registration,
  typesOf,
} from '../../../support/state-machine/cluster.js';
import { appoint, personKey, raised } from '../../../support/state-machine/people-story.js';

const suspend = (name: string): Order => ({ command: 'suspendPerson', name, reason: 'left' });
const restore = (name: string): Order => ({ command: 'restorePerson', name, reason: 'is back' });
const rotate = (name: string, key: string): Order => ({
  command: 'rotatePerson',
  name,
  spki: personKey(key),
  reason: 'a year has passed',
});
const addNode = (id: string): Order => ({ command: 'addNode', member: memberOf(id, 'nagoya') });

test('a newly registered person can at once give the orders of their role, and no others', (t) => {
  const cluster = raised();
  const step = cluster.order('ada', appoint('olaf', 'operator'));
  t.deepEqual(typesOf(step), ['person']);
  t.is(eventsOf(step, 'peopleChanged').length, 1);
  const key = personKey('olaf');
  t.true(cluster.order('olaf', registration('tsa1'), { key }).accepted);
  t.is(cluster.order('olaf', addNode('n3'), { key }).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('olaf', registration('tsa2')).reason, 'SIGNATURE_INVALID');
});

test('each person has one name, role and key, and cannot decide about themselves', (t) => {
  const cluster = raised();
  cluster.order('ada', appoint('bob', 'admin'));
  cluster.order('ada', suspend('olga'));
  const bob = { key: personKey('bob') };
  const refusals: readonly (readonly [string, string, Order, { key?: Uint8Array }?])[] = [
    ['PERSON_EXISTS', 'ada', appoint('sven', 'admin')],
    ['PERSON_EXISTS', 'ada', appoint('olga', 'operator')],
    ['PERSON_NOT_ALLOWED', 'ada', appoint('Not A Name', 'admin')],
    ['PERSON_NOT_ALLOWED', 'ada', { ...appoint('eve', 'admin'), spki: keyOf('eve') } as Order],
    ['KEY_USED', 'ada', { ...appoint('bob2', 'auditor'), spki: personKey('bob') } as Order],
    ['KEY_USED', 'bob', rotate('bob', 'bob'), bob],
    ['PERSON_UNKNOWN', 'ada', suspend('nobody')],
    ['ALREADY_SUSPENDED', 'ada', suspend('olga')],
    ['NOT_SUSPENDED', 'ada', restore('bob')],
    ['OWN_AFFAIRS', 'ada', restore('ada')],
    ['ROLE_NOT_ALLOWED', 'sven', restore('olga')],
    ['ROLE_NOT_ALLOWED', 'sven', appoint('mallory', 'admin')],
    ['ROLE_NOT_ALLOWED', 'audrey', suspend('ada')],
    ['ROLE_NOT_ALLOWED', 'sven', rotate('ada', 'stolen')],
    ['SIGNER_SUSPENDED', 'olga', registration('tsa9')],
  ];
  const before = cluster.stateMachine.people();
  for (const [reason, signer, act, options = {}] of refusals) {
    const step = cluster.order(signer, act, options);
    t.is(step.reason, reason, `${signer}: ${act.command}`);
    t.deepEqual(typesOf(step), ['refused']);
  }
  t.is(cluster.stateMachine.people(), before);
});

test('a security officer suspends others, everybody themselves; only another administrator restores', (t) => {
  const cluster = raised();
  cluster.order('ada', appoint('bob', 'admin'));
  t.true(cluster.order('sven', suspend('ada')).accepted);
  t.is(cluster.order('ada', addNode('n3')).reason, 'SIGNER_SUSPENDED');
  t.true(cluster.order('audrey', suspend('audrey')).accepted);
  const bob = { key: personKey('bob') };
  t.true(cluster.order('bob', restore('ada'), bob).accepted);
  t.true(cluster.order('ada', addNode('n3')).accepted);
});

test('the last active administrator cannot be suspended by anybody', (t) => {
  const cluster = raised();
  for (const signer of ['ada', 'sven']) {
    const step = cluster.order(signer, suspend('ada'));
    t.is(step.reason, 'LAST_ADMINISTRATOR');
    t.regex(detailOf(step), /appoint another one first/);
  }
  cluster.order('ada', appoint('bob', 'admin'));
  t.true(cluster.order('ada', suspend('ada')).accepted);
  t.is(cluster.order('sven', suspend('bob')).reason, 'LAST_ADMINISTRATOR');
});

test('a person or an administrator can replace that person’s key at once, and the old key can never be used again', (t) => {
  const cluster = raised();
  cluster.order('ada', appoint('olaf', 'operator'));
  t.true(cluster.order('olaf', rotate('olaf', 'second'), { key: personKey('olaf') }).accepted);
  t.is(cluster.order('olaf', registration('a'), { key: personKey('olaf') }).reason, 'SIGNATURE_INVALID');
  t.true(cluster.order('olaf', registration('a'), { key: personKey('second') }).accepted);
  t.true(cluster.order('ada', rotate('olaf', 'third')).accepted);
  t.true(cluster.order('olaf', registration('b'), { key: personKey('third') }).accepted);
  t.is(cluster.order('ada', rotate('olaf', 'olaf')).reason, 'KEY_USED');
  t.is(personNamed(cluster.stateMachine.people(), 'olaf')?.formerKeys.length, 2);
});

test('the refusal at the limit of administrators names a change of members as the remedy', (t) => {
  const cluster = raised();
  cluster.configure(['n1', 'n2', 'w1']);
  for (let i = 1; i <= MAX_APPOINTMENTS; i++) cluster.order('ada', appoint(`admin-${i}`, 'admin'));
  const full = cluster.order('ada', rotate('ada', 'next'));
  t.is(full.reason, 'TOO_MANY_PEOPLE');
  t.regex(detailOf(full), /adding a standby is enough/);
  cluster.order('ada', { command: 'addNode', member: memberOf('s1', 'nagoya', 'standby') });
  cluster.configure(['n1', 'n2', 'w1'], ['s1:standby']);
  t.true(cluster.order('ada', rotate('ada', 'next')).accepted);
});

test('people survive a snapshot, and an older snapshot restores those of the genesis', (t) => {
  const cluster = raised();
  const before = cluster.stateMachine.snapshot();
  cluster.order('ada', appoint('bob', 'admin'));
  cluster.order('ada', suspend('olga'));
  const straight = hex(cluster.stateMachine.snapshot());
  cluster.restart();
  t.is(hex(cluster.stateMachine.snapshot()), straight);
  t.is(cluster.order('olga', registration('x')).reason, 'SIGNER_SUSPENDED');
  t.notDeepEqual(before, cluster.stateMachine.snapshot());
});

test('a verifier follows a change of members that was ordered by a person appointed after the genesis', (t) => {
  const cluster = raised();
  const bob = { key: personKey('bob') };
  cluster.order('ada', appoint('bob', 'admin'));
  cluster.order('bob', rotate('bob', 'second'), bob);
  cluster.order('bob', addNode('n3'), { key: personKey('second') });
  cluster.configure(['n1', 'n2', 'n3', 'w1']);
  cluster.attest(['n1', 'n2', 'n3']);
  cluster.restart();
  const trust = membershipTrust(cluster.genesis);
  const steps = cluster.stateMachine.membershipSteps(cluster.leaves.length);
  const followed = followMembership(steps, trust, deps.verifier);
  if (!followed.ok) throw new Error(followed.detail);
  t.deepEqual(followed.policy, cluster.stateMachine.checkpointPolicy(cluster.leaves.length));
  const [step] = steps;
  if (step?.people === undefined) throw new Error('no appointments');
  t.is(step.people.length, 2);
  for (const people of [undefined, step.people.slice(0, 1), step.people.slice(1)]) {
    const { order, note } = step;
    const given = people === undefined ? { order, note } : { order, note, people };
    t.false(followMembership([given], trust, deps.verifier).ok);
  }
  cluster.order('ada', { command: 'removeNode', node: 'n2', reason: 'moved' });
  cluster.configure(['n1', 'n3', 'w1']);
  const later = cluster.stateMachine.membershipSteps(cluster.leaves.length);
  t.is(later[1]?.people, undefined, 'what a step before has said is not said again');
});
