/** Tests that `taactl approval` verifies the signatures of an order that it shows to an approver, and does not trust the node that supplied the order. */

import test from 'ava';
import { statementFields } from '#operations/operator/orders/text.js';
import { fetchProposal } from '#operations/operator/orders/proposal.js';
import { APPROVAL_TIMEOUT } from '#state-machine/approval/waiting-orders.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { orderToBeSigned } from '#evidence/orders.js';
import type { Person } from '#evidence/members/people.js';
import { hasSpareApprover } from '#operations/operator/orders/approvers.js';
import { waitsUntilText } from '#operations/operator/orders/waiting.js';

const cluster = 'taa.example';
const ada = softwareSigner(generateKey('ecdsa-p256'));
const mallory = softwareSigner(generateKey('ecdsa-p256'));

const statementFor = (order: Order): Uint8Array =>
  statementOf({ cluster, nonce: new Uint8Array(16), expires: taiNs(2_000_000_000_000_000_000n), order });

/** Nodes of which each names another key of ada's; the first one shows an order that `by` signed. */
function nodes(by: typeof ada, ...keys: readonly Uint8Array[]): Connection {
  const statement = statementFor({
    command: 'registerPerson',
    name: 'kim',
    role: 'admin',
    spki: mallory.spki,
  });
  const leaf = encode({
    type: 'orderProposed',
    signer: 'ada',
    algorithm: by.algorithm,
    signature: by.signNow(orderToBeSigned(statement)),
    statement,
    signatures: 2,
    until: 2_000_000_000_000_000_000n,
  });
  return {
    cluster,
    call: () => Promise.resolve({ value: { leaves: [leaf] }, node: 'n1' }),
    callAll: () =>
      Promise.resolve(
        keys.map((spki, i) => ({ node: `n${i + 1}`, value: { people: [{ name: 'ada', spki }] } })),
      ),
  } as unknown as Connection;
}

test('an order is shown as that of a person only if every node knows the key that signed it', async (t) => {
  const shown = await fetchProposal(nodes(ada, ada.spki, ada.spki), 7);
  t.like(shown, { leaf: 7, signer: 'ada', signerKey: hexOf(sha256(ada.spki)) });
  t.is(shown.sha256, hexOf(sha256(shown.statement)));
  await t.throwsAsync(fetchProposal(nodes(mallory, mallory.spki, ada.spki), 7), {
    message: /ada did not sign this order with the key that n2 knows/,
  });
});

test('an order is shown with all its fields, and with the hash of the key that it appoints', (t) => {
  const { spki } = mallory;
  const fields = statementFields(
    statementFor({ command: 'registerPerson', name: 'kim', role: 'admin', spki }),
  );
  t.deepEqual(fields.slice(0, 4), [
    ['command', 'registerPerson'],
    ['name', 'kim'],
    ['role', 'admin'],
    ['key', `SHA-256 ${hexOf(sha256(spki))}`],
  ]);
  t.deepEqual(
    fields
      .slice(4)
      .map(([name]) => name)
      .sort(),
    ['cluster', 'expires', 'nonce', 'v'],
  );
  const none = statementFields(statementFor({ command: 'setDevicePolicy', device: 'd-0a11', policy: {} }));
  t.true(
    none.some(([name, value]) => name === 'policy' && value === 'none'),
    'which lifts all exceptions',
  );
  const policy = statementFields(
    statementFor({
      command: 'setDevicePolicy',
      device: 'd-0a11',
      policy: { limit: 3_600_000_000_000n as never },
    }),
  );
  t.true(
    policy.some(([name, value]) => name === 'policy.limit' && value === '1 h'),
    JSON.stringify(policy),
  );
});

test('the days of an entry are shown to its approver as dates', (t) => {
  const since = taiNs(1_798_761_637_000_000_000n);
  const fields = { from: 20_544, until: 20_908, due: 20_823, since, expected: since };
  const orders: readonly Order[] = [
    { command: 'openEntry', entries: [{ kind: 'incident', fields }] },
    { command: 'changeEntry', entry: 1, kind: 'incident', after: 1, stage: null, change: fields },
  ];
  for (const order of orders) {
    const shown = statementFields(statementFor(order)).map(([name, value]) => [
      name.split('.').at(-1),
      value,
    ]);
    const moment = '2027-01-01T00:00:00.000000000Z';
    const dates = { from: '2026-04-01', until: '2027-03-31', due: '2027-01-05' };
    t.like(Object.fromEntries(shown), { ...dates, since: moment, expected: moment });
  }
});

test('an order that was given before the cluster had a time is not said to wait until 1970', (t) => {
  t.regex(waitsUntilText(APPROVAL_TIMEOUT), /^the first clock synchronises/);
  t.is(waitsUntilText(1_798_761_637_000_000_000n), '2027-01-01T00:00:00.000000000Z');
});

test('taactl warns that one lost key ends all orders if both of two administrators must sign', (t) => {
  const admin = (name: string): Person => ({
    name,
    role: 'admin',
    spki: new Uint8Array(0),
    suspended: false,
    formerKeys: [],
  });
  const permits = { signatures: 2, roles: ['admin'] } as const;
  t.false(hasSpareApprover([admin('ada'), admin('bob')], { permits }));
  t.true(hasSpareApprover([admin('ada'), admin('bob'), admin('eve')], { permits }));
  t.false(hasSpareApprover([admin('ada'), admin('bob'), { ...admin('eve'), suspended: true }], { permits }));
});
