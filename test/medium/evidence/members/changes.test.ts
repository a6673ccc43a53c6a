/**
 * Tests the rules for orders that change the cluster's people and member nodes, and which of two conflicting sequences of membership
 * changes a node follows.
 */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { laterMembers, policyAfter, settledPart } from '#evidence/members/member-history.js';
import {
  followMembership,
  membershipTrust,
  type MembershipStep,
} from '#evidence/members/membership-chain.js';
import {
  changeMembership,
  criticalSites,
  MAX_MEMBERSHIP_VERSION,
  policyOfMembership,
  recoverMembership,
  type Member,
  type Membership,
  type MembershipChange,
} from '#evidence/members/membership.js';
import { changePeople, MAX_FORMER_KEYS, type Person } from '#evidence/members/people.js';
import type { PersonOrder } from '#evidence/members/person-orders.js';
import { encodeRecoveryOrder, recoveryToBeSigned } from '#evidence/members/recovery.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { clusterId } from '../../../support/evidence/genesis-fixture.js';
import { changed, MembersFixture } from '../../../support/evidence/membership-fixture.js';

const story = new MembersFixture();
const { genesis, first, second, n4, n5 } = story;
const [n1, n2] = first.members as [Member, Member];

const newKey = (): Uint8Array => spkiOf(generateKey('ecdsa-p256'));
const person = (name: string, role: Person['role'], more: Partial<Person> = {}): Person => ({
  name,
  role,
  spki: newKey(),
  suspended: false,
  formerKeys: [],
  ...more,
});

test('an order about a person needs the right role, and always leaves an administrator', (t) => {
  const admin = person('ada', 'admin');
  const officer = person('olga', 'security-officer');
  const auditor = person('aude', 'auditor');
  const people = [
    admin,
    officer,
    auditor,
    person('out', 'admin', { suspended: true }),
    person('doubted', 'auditor', { suspended: true, unconfirmed: true }),
    person('restless', 'auditor', {
      formerKeys: Array.from({ length: MAX_FORMER_KEYS }, () => new Uint8Array(32)),
    }),
  ];
  const spki = newKey();
  const orders = [
    [admin, 'suspendPerson', 'aude', 'ok'],
    [officer, 'suspendPerson', 'aude', 'ok'],
    [auditor, 'suspendPerson', 'aude', 'ok'],
    [auditor, 'suspendPerson', 'olga', 'ROLE_NOT_ALLOWED'],
    [officer, 'suspendPerson', 'ada', 'LAST_ADMINISTRATOR'],
    [admin, 'suspendPerson', 'out', 'ALREADY_SUSPENDED'],
    [admin, 'suspendPerson', 'doubted', 'ok'],
    [admin, 'restorePerson', 'out', 'ok'],
    [officer, 'restorePerson', 'out', 'ROLE_NOT_ALLOWED'],
    [admin, 'rotatePerson', 'aude', 'ok'],
    [auditor, 'rotatePerson', 'aude', 'ok'],
    [officer, 'rotatePerson', 'aude', 'ROLE_NOT_ALLOWED'],
    [admin, 'rotatePerson', 'restless', 'TOO_MANY_PEOPLE'],
  ] as const;
  for (const [by, command, name, outcome] of orders) {
    const change = changePeople(people, { command, name, spki, reason: '' } as PersonOrder, by);
    t.is(change.ok ? 'ok' : change.fault, outcome, `${by.name} ${command} ${name}`);
  }
});

test('nobody gets a key that can sign no orders, by an appointment or by a replacement', (t) => {
  const admin = person('ada', 'admin');
  const keys = [
    ['P-256', newKey(), 'ok'],
    ['Ed25519', spkiOf(generateKey('ed25519')), 'PERSON_NOT_ALLOWED'],
    ['cut short', newKey().subarray(0, 40), 'PERSON_NOT_ALLOWED'],
  ] as const;
  for (const [what, spki, outcome] of keys) {
    const orders: readonly PersonOrder[] = [
      { command: 'registerPerson', name: 'bob', role: 'admin', spki },
      // The only administrator would lock everybody out with this one.
      { command: 'rotatePerson', name: 'ada', spki, reason: '' },
    ];
    for (const order of orders) {
      const change = changePeople([admin], order, admin);
      t.is(change.ok ? 'ok' : change.fault, outcome, `${order.command}: ${what}`);
    }
  }
});

const outcomeOf = (change: MembershipChange): string => (change.ok ? 'ok' : change.fault);

test('a new member shares neither its name nor a key with a present or former member', (t) => {
  const added = (change: Partial<Member>): string =>
    outcomeOf(changeMembership(second, { command: 'addNode', member: { ...n5, ...change } }));
  t.is(added({}), 'ok');
  for (const { id, tlsIdentity, issuingKey, logKey } of [n1, n2])
    for (const change of [{ id, tlsIdentity }, { issuingKey }, { logKey }])
      t.is(added(change), 'NAME_OR_KEY_USED', `${Object.keys(change).join()} of ${id}`);
  t.is(added({ id: 'n.5', tlsIdentity: `taa://${clusterId}/node/n.5` }), 'MEMBER_NOT_ALLOWED');
  t.is(added({ site: 'Na goya' }), 'MEMBER_NOT_ALLOWED');
});

test('only a member with a clock can continue alone after a recovery', (t) => {
  const withN5 = (kind: Member['kind']): Membership =>
    changed(first, { command: 'addNode', member: { ...n5, kind } });
  t.like(recoverMembership(withN5('standby'), 'n5'), {
    membership: { members: [{ id: 'n5', kind: 'full' }], former: { length: 3 }, quorum: 1 },
  });
  t.is(outcomeOf(recoverMembership(withN5('witness'), 'n5')), 'MEMBER_NOT_ALLOWED');
  t.is(outcomeOf(recoverMembership(first, 'n5')), 'MEMBER_UNKNOWN');
  t.is(outcomeOf(recoverMembership({ ...first, version: MAX_MEMBERSHIP_VERSION }, 'n1')), 'TOO_MANY_CHANGES');
});

test('a site is critical if the other two cannot reach each other, or cannot both date a checkpoint', (t) => {
  const isUp = (): boolean => true;
  for (const link of [
    { from: 'n2', to: 'n3' },
    { from: 'n3', to: 'n2' },
  ])
    t.deepEqual(criticalSites(first, isUp, [{ ...link, passesSmallMessages: false }]), ['tokyo']);
  const members = first.members.map((member) => ({ ...member, lacksTime: member === n1 }));
  t.deepEqual(criticalSites({ ...first, members }), ['osaka', 'fukuoka']);
  for (const demand of [{ quorum: 3 }, { distinctSites: 3 }])
    t.deepEqual(criticalSites({ ...first, ...demand }), ['tokyo', 'osaka', 'fukuoka']);
});

function recovery(node: string, signers = ['n1', 'n3'], cluster = clusterId): MembershipStep {
  const head = { cluster, nonce: new Uint8Array(16), expires: taiNs(0n) };
  const act = { node, incarnation: new Uint8Array(16), lastIndex: 9, lastTerm: 1, reason: 'fire' };
  const order = story.sign(encodeRecoveryOrder(head, { command: 'recoverCluster', ...act }));
  const allowed = signers.map((signer) => ({
    node: signer,
    signature: story.log.get(signer)?.signNow(recoveryToBeSigned(order.statement)) ?? new Uint8Array(64),
  }));
  return { order, note: null, allowed };
}

test('a recovery counts only in its own cluster, for a member, and with enough keys from enough sites', (t) => {
  const faultOf = (step: MembershipStep, demand: Partial<Membership> = {}): string => {
    const trust = { ...membershipTrust(genesis), first: { ...first, ...demand } };
    const followed = followMembership([step], trust, nodeVerifier);
    return followed.ok ? '' : followed.detail;
  };
  const twoInTokyo = first.members.map((member) => (member === n2 ? { ...member, site: 'tokyo' } : member));
  t.is(faultOf(recovery('n1')), '');
  t.regex(faultOf(recovery('n1', ['n1', 'n3'], 'other.test')), /another cluster/);
  t.regex(faultOf(recovery('n4')), /n4 is not a member/);
  t.regex(faultOf(recovery('n1'), { quorum: 3 }), /it carries 2 from 2/);
  t.regex(faultOf(recovery('n1', ['n1', 'n2']), { members: twoInTokyo }), /it carries 2 from 1/);
});

test('a node follows a history that continues its own, and another history only if that alone has a recovery', (t) => {
  const replaced = story.step();
  const added = { order: story.order({ command: 'addNode', member: n4 }), note: null };
  const recovered = recoverMembership(first, 'n1');
  if (!recovered.ok) throw new Error(recovered.detail);
  const note = story.note(policyOfMembership(recovered.membership), 9, new Uint8Array(32), ['n1']);
  const alone = recovery('n1');
  const attested = { ...alone, note };
  const news = (steps: readonly MembershipStep[], known: readonly MembershipStep[]) => {
    const later = laterMembers(steps, known, genesis, nodeVerifier);
    const members = later?.membership.members.map(({ id }) => id).join();
    return later && { members, continues: later.continues, isRecovered: later.recovery !== null };
  };
  t.deepEqual(news([replaced], []), { members: 'n1,n3,n4', continues: true, isRecovered: false });
  t.deepEqual(news([replaced, alone], [replaced]), { members: 'n1', continues: true, isRecovered: true });
  t.deepEqual(news([attested, added], [alone]), { members: 'n1,n4', continues: true, isRecovered: false });
  t.deepEqual(news([alone], [replaced]), { members: 'n1', continues: false, isRecovered: true });
  t.is(news([replaced], [replaced, alone]), null, 'nothing new');
  t.is(news([replaced], [added]), null, 'neither has a recovery');
  t.is(news([replaced], [alone]), null, 'only the known history has one');
  t.is(news([alone], [recovery('n3')]), null, 'both have one');
  t.is(news([recovery('n1', ['n1'])], []), null, 'it does not verify');
  t.deepEqual(settledPart([replaced, added]), [replaced]);
  t.deepEqual(settledPart([alone, added]), [alone]);
  t.is(policyAfter(genesis, [recovery('n1', ['n1'])], nodeVerifier).nodes.length, 3);
});
