/** Tests that a verifier refuses a change of the members whose order is signed by the wrong key, or is of the wrong kind or cluster. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import {
  followMembership,
  membershipTrust,
  type MembershipStep,
} from '#evidence/members/membership-chain.js';
import { recoveryToBeSigned } from '#evidence/members/recovery.js';
import type { SignedOrder } from '#evidence/orders.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { clusterId } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';

const story = new MembersFixture();
const newcomer = softwareSigner(generateKey('ecdsa-p256'));
const appointment = {
  command: 'registerPerson',
  name: 'second',
  role: 'admin',
  spki: newcomer.spki,
} as const;

const signed = (order: Order, cluster = clusterId) =>
  story.sign(statementOf({ cluster, nonce: new Uint8Array(16), expires: taiNs(0n), order }));

function faultOf(step: MembershipStep): string | null {
  const followed = followMembership([step], membershipTrust(story.genesis), nodeVerifier);
  return followed.ok ? null : followed.detail;
}

test('an appointment counts only if it is one, is of this cluster, and could be applied', (t) => {
  t.is(faultOf({ ...story.step(), people: [signed(appointment)] }), null);
  const orders = [
    [signed(appointment, 'other.test'), /ordered in another cluster/],
    [signed({ ...appointment, name: 'root-admin' }), /root-admin/],
    [story.replaceOrder, /the order cannot be read/],
  ] as const;
  for (const [order, fault] of orders) t.regex(faultOf({ ...story.step(), people: [order] }) ?? '', fault);
});

test('an order of another kind is no recovery, even if every member allows it', (t) => {
  const order = story.replaceOrder;
  const message = recoveryToBeSigned(order.statement);
  const allowed = [...story.base.log].map(([node, key]) => ({ node, signature: key.signNow(message) }));
  t.regex(faultOf({ order, allowed, note: null }) ?? '', /the order cannot be read/);
});

test('an appointed administrator changes the members only if a known key signed the appointment', (t) => {
  const order = story.sign(story.replaceOrder.statement, newcomer, 'second');
  const faultWith = (appointed: SignedOrder) => faultOf({ ...story.step(), order, people: [appointed] });
  const genuine = signed(appointment);
  t.is(faultWith(genuine), null);
  for (const name of ['second', 'root-admin'])
    t.regex(
      faultWith(story.sign(genuine.statement, newcomer, name)) ?? '',
      /appointment is not signed/,
      name,
    );
  t.regex(faultWith(signed({ ...appointment, role: 'operator' })) ?? '', /is not an administrator/);
});

test('a replaced key signs neither an appointment nor a change of the members', (t) => {
  const successor = softwareSigner(generateKey('ecdsa-p256'));
  const rotation = signed({
    command: 'rotatePerson',
    name: 'root-admin',
    spki: successor.spki,
    reason: 'old',
  });
  const renewed = ({ statement }: SignedOrder): SignedOrder => story.sign(statement, successor);
  const faultAfterRotation = (appointed: SignedOrder, order: SignedOrder) =>
    faultOf({ ...story.step(), order, people: [rotation, appointed] });
  const appointed = signed(appointment);
  const order = story.replaceOrder;
  t.is(faultAfterRotation(renewed(appointed), renewed(order)), null);
  t.regex(faultAfterRotation(appointed, renewed(order)) ?? '', /appointment is not signed/);
  t.regex(faultAfterRotation(renewed(appointed), order) ?? '', /the signature of root-admin is wrong/);
});

test('an order changes the members only if it is about them, and is of this cluster', (t) => {
  const replacement = { command: 'replaceNode', node: 'n2', member: story.n4, reason: 'lost' } as const;
  const faultWith = (order: SignedOrder) => faultOf({ ...story.step(), order });
  t.is(faultWith(signed(replacement)), null);
  t.regex(faultWith(signed(replacement, 'other.test')) ?? '', /ordered in another cluster/);
  t.regex(faultWith(signed(appointment)) ?? '', /the order cannot be read/);
});
