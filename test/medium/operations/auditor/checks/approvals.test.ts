/** Tests that the verification of a log checks each order for the signatures that the policy then in force required. */

import test from 'ava';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { hexOf } from '#base/bytes.js';
import { generateKey, softwareSigner, type SynchronousSigner } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { S, clusterId, typesOf } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';
import { Random } from '../../../../support/evidence/random.js';

/** Two administrators must sign what permits something, and two people what is routine. */
function story() {
  const { genesis, cluster, order } = keyedCluster();
  const bob = softwareSigner(generateKey('ecdsa-p256'));
  const give = (given: Order) => {
    const expires = taiNs(cluster.now + 60n * S);
    const nonce = cluster.random.bytes(16);
    const statement = statementOf({ cluster: clusterId, nonce, expires, order: given });
    const none = new Uint8Array(0);
    return cluster.propose('n1', {
      kind: 'signed',
      statement,
      signature: bob.signNow(orderToBeSigned(statement)),
      signer: 'bob',
      algorithm: bob.algorithm,
      body: none,
      bodySalt: none,
    });
  };
  order({ command: 'registerPerson', name: 'bob', role: 'admin', spki: bob.spki });
  const two = { signatures: 2, roles: ['admin'] } as const;
  order({
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { permits: two, routine: two } },
  });
  const approved = (given: Order): void => {
    order(given);
    const waiting = cluster.steps.at(-1)?.records[0]?.get('waiting') as Uint8Array;
    const step = give({ command: 'approveOrder', waiting });
    if (!step.accepted) throw new Error(`${given.command}: ${step.reason}`);
  };
  return { genesis, cluster, order, give, approved };
}

test('the auditor accepts an order that two people signed, and finds each forgery of it', (t) => {
  const { genesis, cluster, order, give, approved } = story();
  const { spki } = softwareSigner(generateKey('ecdsa-p256'));
  approved({ command: 'registerPerson', name: 'olga', role: 'operator', spki });
  approved({
    command: 'registerClient',
    subscriber: 's-1',
    identity: `taa://${clusterId}/client/tsa1`,
    spki,
    policy: {},
    details: null,
  });
  order({ command: 'preferSite', site: 'osaka' });
  const waiting = cluster.steps.at(-1)?.records[0]?.get('waiting') as Uint8Array;
  give({ command: 'rejectOrder', waiting, reason: 'not now' });
  order({ command: 'suspendPerson', name: 'olga', reason: 'left' });
  const bodies = cluster.steps.flatMap((step) => step.bodies);
  const findings = (leaves: readonly Uint8Array[]): readonly string[] => {
    const checks = new RecordChecks(genesis);
    const found = leaves.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []);
    return [
      ...found,
      ...bodies.flatMap(({ hash, bytes }) => checks.inspectBody(hexOf(hash), bytes)?.detail ?? []),
    ];
  };
  t.deepEqual(findings(cluster.leaves), []);
  t.deepEqual(cluster.steps.slice(-5).flatMap(typesOf), [
    'orderProposed',
    'orderVote',
    'registration',
    'orderProposed',
    'orderVote',
    'person',
  ]);

  const records = cluster.leaves.map((leaf) => decode(leaf) as CborMap);
  const altered = (type: string, fields: CborObject): readonly string[] => {
    const at = records.findLastIndex((record) => record.get('type') === type && !record.has('act'));
    const person = records.findIndex((record) => record.get('type') === type && record.has('proposal'));
    const i = type === 'person' ? person : at;
    return findings(cluster.leaves.with(i, encode({ ...Object.fromEntries(records[i] ?? []), ...fields })));
  };
  const forgeries: readonly (readonly [string, string, CborObject, RegExp])[] = [
    ['an order as if one signature were enough', 'person', { proposal: undefined }, /takes 2 signatures/],
    ['an order of another proposal', 'person', { proposal: 1 }, /not the one that was proposed/],
    ['a registration by one', 'registration', { proposal: undefined }, /takes 2 signatures/],
    ['a vote for something else', 'orderVote', { proposal: 1 }, /did not wait/],
    ['a vote that says the contrary', 'orderVote', { vote: 'approved' }, /is not what bob ordered/],
    ['a vote in another name', 'orderVote', { signer: 'root-admin' }, /did not sign/],
    ['another order than was signed', 'orderProposed', { command: 'addNode' }, /is not the one that/],
  ];
  for (const [what, type, fields, finding] of forgeries)
    t.regex(altered(type, fields).join('\n'), finding, what);
});

/** Administrators of whom so many must sign. @returns whoever orders something, and what an auditor finds in a log */
function administrators(signatures: number, names: readonly string[]) {
  const { genesis, cluster, order } = keyedCluster();
  const keys = new Map(names.map((name) => [name, softwareSigner(generateKey('ecdsa-p256'))]));
  for (const [name, { spki }] of keys) order({ command: 'registerPerson', name, role: 'admin', spki });
  const permits = { signatures, roles: ['admin'] } as const;
  order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals: { permits } } });
  const give = (name: string, given: Order): Uint8Array => {
    const key = keys.get(name);
    if (key === undefined) order(given);
    else {
      const expires = taiNs(cluster.now + 60n * S);
      const statement = statementOf({
        cluster: clusterId,
        nonce: cluster.random.bytes(16),
        expires,
        order: given,
      });
      const body = new Uint8Array(0);
      const bodySalt = new Uint8Array(0);
      const signature = key.signNow(orderToBeSigned(statement));
      const { algorithm } = key;
      const signed = { statement, signature, signer: name, algorithm, body, bodySalt };
      const step = cluster.propose('n1', { kind: 'signed', ...signed });
      if (!step.accepted) throw new Error(`${name}, ${given.command}: ${step.reason}`);
    }
    return (cluster.steps.at(-1)?.records[0]?.get('waiting') ?? new Uint8Array(0)) as Uint8Array;
  };
  const findings = (leaves: readonly Uint8Array[]): string => {
    const checks = new RecordChecks(genesis);
    return leaves.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []).join('\n');
  };
  return { cluster, give, findings, keys };
}

const suspend = (name: string): Order => ({ command: 'suspendPerson', name, reason: 'stolen key' });

test('a person whom one other has suspended can vote until the suspension is confirmed, and the log shows which applied', (t) => {
  const { cluster, give, findings } = administrators(2, ['bob', 'eve']);
  give('root-admin', suspend('eve'));
  const at = cluster.leaves.length - 1;
  give('eve', { command: 'approveOrder', waiting: give('bob', suspend('root-admin')) });
  give('bob', { command: 'restorePerson', name: 'eve', reason: 'it was the thief' });
  t.is(findings(cluster.leaves), '');
  const { unconfirmed, ...record } = Object.fromEntries(decode(cluster.leaves[at] ?? encode({})) as CborMap);
  t.true(unconfirmed);
  t.regex(findings(cluster.leaves.with(at, encode(record))), /whether others confirmed/);
});

test('an auditor sees that an order was carried out although it had ended with a suspension', (t) => {
  const { cluster, give, findings } = administrators(3, ['bob', 'eve', 'kim', 'leo']);
  const { spki } = softwareSigner(generateKey('ecdsa-p256'));
  const waiting = give('root-admin', { command: 'registerPerson', name: 'mallory', role: 'admin', spki });
  give('bob', { command: 'approveOrder', waiting });
  const before = cluster.leaves.length;
  give('eve', { command: 'approveOrder', waiting });
  give('kim', suspend('bob'));
  t.is(findings(cluster.leaves), '');
  const [vote, appointment, suspension] = cluster.leaves.slice(before) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  const forged = [...cluster.leaves.slice(0, before), suspension, vote, appointment];
  t.regex(findings(forged), /eve voted on an order that did not wait/);
});

test('the auditor accepts every sequence of orders and votes that the state machine accepted', (t) => {
  const random = new Random(5);
  const names = ['root-admin', 'bob', 'eve', 'kim', 'leo'];
  const seen = new Set<unknown>();
  for (let story = 0; story < 20; story++) {
    const { cluster, give, findings, keys } = administrators(2 + random.below(2), names.slice(1));
    const waiting: Uint8Array[] = [new Uint8Array(32)];
    const made = new Map<string, SynchronousSigner>();
    for (let i = 0; i < 90; i++) {
      const name = random.pick(names);
      const other = random.pick(names.slice(1));
      const key = softwareSigner(generateKey('ecdsa-p256'));
      made.set(hexOf(key.spki), key);
      if (random.below(20) === 0) cluster.now += 2n * 86_400n * S;
      const order = random.pick<Order>([
        suspend(random.pick(names)),
        { command: 'restorePerson', name: random.pick(names), reason: '' },
        { command: 'rotatePerson', name: other, spki: key.spki, reason: '' },
        { command: 'registerPerson', name: `olga${i}`, role: 'operator', spki: key.spki },
        { command: 'releaseClock', clock: 'n1', what: 'latch', reason: '' },
        ...([1, 2, 3, 4] as const).map(() => ({
          command: 'approveOrder' as const,
          waiting: random.pick(waiting.slice(-4)),
        })),
        { command: 'rejectOrder', waiting: random.pick(waiting.slice(-4)), reason: '' },
      ]);
      try {
        const proposed = give(name, order);
        if (proposed.length > 0) waiting.push(proposed);
      } catch {
        // Refused, which is on record, too.
      }
      for (const record of cluster.steps.at(-1)?.records ?? [])
        seen.add(record.get('reason')).add(record.get('act')).add(record.get('unconfirmed'));
      for (const { name: holder, spki } of cluster.stateMachine.people()) {
        const held = made.get(hexOf(spki));
        if (held !== undefined && keys.has(holder)) keys.set(holder, held);
      }
    }
    t.is(findings(cluster.leaves), '', `story ${story}`);
  }
  // Else the orders were too much alike.
  for (const what of ['EXPIRED', 'SIGNER_SUSPENDED', 'SIGNER_KEY_REPLACED', 'OVERTAKEN', 'restored', true])
    t.true(seen.has(what), String(what));
});
