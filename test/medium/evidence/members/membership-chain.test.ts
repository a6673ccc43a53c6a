/** Changes of the members whose orders an administrator has signed, but which do not say what the chain needs. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import {
  followMembership,
  membershipTrust,
  type MembershipStep,
} from '#evidence/members/membership-chain.js';
import { recoveryToBeSigned } from '#evidence/members/recovery.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { clusterId } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';

const story = new MembersFixture();
const appointment = {
  command: 'registerPerson',
  name: 'second',
  role: 'admin',
  spki: spkiOf(generateKey('ecdsa-p256')),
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
