/** Tests orders that need several signatures: who may approve them, what cancels a waiting order, and its effect once it is approved. */

import test from 'ava';
import type { Approvals } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import { MAX_WAITING_EACH } from '#state-machine/state.js';
import { APPROVAL_TIMEOUT } from '#state-machine/approval/waiting-orders.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { concat } from '#base/bytes.js';
import { decode, type CborMap, type CborValue } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { Random, hex, text } from '../../../support/evidence/random.js';
import {
  bornAt,
  Cluster,
  S,
  clusterId,
  detailOf,
  genesisOf,
  keyOf,
  registration,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';
import { appoint, personKey } from '../../../support/state-machine/people-story.js';

const TWO: Approvals = { permits: { signatures: 2, roles: ['admin'] } };
const asks = (approvals: Approvals): Order => ({
  command: 'setClusterPolicy',
  basedOn: 1,
  change: { audit: {}, approvals },
});

/** With the administrators ada, bob and eve, of whom two must sign what permits something. */
function withThree(approvals: Approvals = TWO) {
  const cluster = new Cluster();
  for (const name of ['bob', 'eve']) cluster.order('ada', appoint(name, 'admin'));
  const set = cluster.order('ada', asks(approvals));
  if (!set.accepted) throw new Error(set.reason);
  const by = (name: string, order: Order): Step =>
    cluster.order(name, order, ['bob', 'eve'].includes(name) ? { key: personKey(name) } : {});
  /** The statement's hash, by which others vote on it. */
  const propose = (order: Order, name = 'ada'): Uint8Array => {
    const step = by(name, order);
    if (step.records[0]?.get('type') !== 'orderProposed') throw new Error(`${order.command} does not wait`);
    return step.records[0].get('waiting') as Uint8Array;
  };
  const approve = (name: string, waiting: Uint8Array): Step => by(name, { command: 'approveOrder', waiting });
  return { cluster, by, propose, approve };
}

const prefer: Order = { command: 'preferSite', site: 'osaka' };
const restore: Order = { command: 'restorePerson', name: 'olga', reason: 'is back' };

test('an order waits for its second signature, and then does what it would have done at once', (t) => {
  const { cluster, by, approve } = withThree();
  by('ada', { command: 'suspendPerson', name: 'olga', reason: 'left' });
  const proposed = by('ada', restore);
  t.deepEqual(typesOf(proposed), ['orderProposed']);
  t.deepEqual(proposed.bodies, []);
  t.like(Object.fromEntries(proposed.records[0] ?? []), {
    command: 'restorePerson',
    signer: 'ada',
    signatures: 2,
  });
  cluster.restart();
  const waiting = proposed.records[0]?.get('waiting') as Uint8Array;
  const step = approve('bob', waiting);
  t.deepEqual(typesOf(step), ['orderVote', 'person']);
  t.like(Object.fromEntries(step.records[1] ?? []), {
    signer: 'ada',
    proposal: proposed.leaf,
    act: 'restored',
  });
  t.is(step.leaf, cluster.leaves.length - 1, 'the answer is the record of the order');
  t.false(cluster.stateMachine.people().find(({ name }) => name === 'olga')?.suspended);
  t.is(approve('eve', waiting).reason, 'ORDER_NOT_WAITING', 'it is over');
});

test('a restricting order never waits, and no order waits until the policy requires approvals', (t) => {
  const { cluster, by } = withThree({ ...TWO, routine: { signatures: 2, roles: ['admin', 'operator'] } });
  const device = registration('tsa1');
  t.deepEqual(typesOf(by('olga', device)), ['orderProposed'], 'routine, if the policy says so');
  t.deepEqual(typesOf(by('sven', { command: 'suspendPerson', name: 'olga', reason: 'stolen key' })), [
    'person',
    'orderLapsed',
  ]);
  const alone = new Cluster();
  t.deepEqual(typesOf(alone.order('ada', prefer)), ['sitePreference']);
  t.deepEqual(cluster.stateMachine.devices(), []);
});

test('a vote by the wrong or an unknown person, or a repeated, late or pointless one, is refused with its reason', (t) => {
  const { cluster, by, propose, approve } = withThree({ permits: { signatures: 3, roles: ['admin'] } });
  const order = (): Uint8Array => propose(appoint(`olaf${cluster.index}`, 'operator'));
  const waiting = order();
  t.is(approve('ada', waiting).reason, 'SIGNED_ALREADY', 'the proposer');
  t.is(approve('sven', waiting).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('bob', { command: 'approveOrder', waiting }).reason, 'SIGNATURE_INVALID', 'forged');
  t.is(approve('bob', sha256(waiting)).reason, 'ORDER_NOT_WAITING', 'on nothing');
  const foreign = { key: personKey('bob'), cluster: 'other.test' };
  t.is(cluster.order('bob', { command: 'approveOrder', waiting }, foreign).reason, 'WRONG_CLUSTER');
  const vote = cluster.signed('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') });
  const first = cluster.propose('n1', vote);
  t.deepEqual(typesOf(first), ['orderVote']);
  t.is(cluster.propose('n2', vote).leaf, first.leaf, 'replayed, it counts once');
  t.is(approve('bob', waiting).reason, 'SIGNED_ALREADY', 'twice');
  t.is(by('bob', { command: 'withdrawOrder', waiting, reason: '' }).reason, 'ROLE_NOT_ALLOWED');
  cluster.now += APPROVAL_TIMEOUT;
  t.is(approve('eve', waiting).reason, 'ORDER_NOT_WAITING', 'late');
  t.true(cluster.steps.at(-1)?.records.some((record) => record.get('reason') === 'EXPIRED'));
});

test('a waiting order ends by one rejection, by withdrawal, or when one of its signers is suspended', (t) => {
  const { by, propose, approve } = withThree({ permits: { signatures: 3, roles: ['admin'] } });
  const rejected = propose(appoint('olaf', 'operator'));
  t.deepEqual(typesOf(by('bob', { command: 'rejectOrder', waiting: rejected, reason: 'who is he?' })), [
    'orderVote',
  ]);
  t.is(approve('eve', rejected).reason, 'ORDER_NOT_WAITING');
  const withdrawn = propose(appoint('olaf', 'operator'));
  t.true(by('ada', { command: 'withdrawOrder', waiting: withdrawn, reason: 'a typing error' }).accepted);
  t.is(approve('eve', withdrawn).reason, 'ORDER_NOT_WAITING');
  const { cluster, ...four } = withThree();
  const doubted = four.propose(appoint('olaf', 'operator'), 'bob');
  const step = four.by('ada', { command: 'suspendPerson', name: 'bob', reason: 'stolen token' });
  t.deepEqual(typesOf(step), ['person', 'orderLapsed']);
  t.is(four.approve('eve', doubted).reason, 'ORDER_NOT_WAITING');
  t.is(cluster.stateMachine.people().length, 6);
});

test('the holder of one key cannot become the only approver', (t) => {
  const { cluster, by, propose, approve } = withThree();
  t.deepEqual(
    typesOf(by('ada', { command: 'suspendPerson', name: 'eve', reason: '' })),
    ['person'],
    'two are left',
  );
  const last = propose({ command: 'suspendPerson', name: 'bob', reason: '' });
  const lower = propose({ ...asks({ permits: { signatures: 1, roles: ['admin'] } }), basedOn: 2 } as Order);
  t.deepEqual(typesOf(approve('bob', lower)), ['orderVote', 'clusterPolicy'], 'both want it');
  t.is(approve('bob', last).reason, 'OWN_AFFAIRS');
  t.true(approve('eve', last).accepted, 'only one has suspended her');
  t.deepEqual(typesOf(by('ada', prefer)), ['sitePreference']);
  const few = cluster.order('ada', { ...asks(TWO), basedOn: 3 } as Order);
  t.is(few.reason, 'POLICY_NOT_ALLOWED');
  t.regex(detailOf(few), /appoint more people first/);
});

const suspension = (name: string): Order => ({ command: 'suspendPerson', name, reason: '' });

test('the suspension of the last active administrator but one waits, even if other roles could still sign', (t) => {
  const { by } = withThree({ permits: { signatures: 2, roles: ['admin', 'security-officer'] } });
  t.deepEqual(typesOf(by('ada', suspension('eve'))), ['person']);
  t.deepEqual(typesOf(by('ada', suspension('bob'))), ['orderProposed']);
});

test('a person who signs no permissions is suspended at once, however few administrators are left', (t) => {
  const { by, propose, approve } = withThree();
  by('eve', suspension('eve'));
  t.true(approve('ada', propose(suspension('bob'), 'sven')).accepted);
  t.deepEqual(typesOf(by('sven', suspension('olga'))), ['person']);
});

test('people who suspend themselves keep no vote, and the suspension of an unknown person is refused', (t) => {
  const { cluster, by } = withThree();
  t.true(by('eve', suspension('eve')).accepted);
  const eve = cluster.stateMachine.people().find(({ name }) => name === 'eve');
  t.like(eve, { suspended: true, unconfirmed: undefined });
  t.is(by('ada', suspension('nobody')).reason, 'PERSON_UNKNOWN');
});

test('the contacts in a waiting order can be erased after that order was rejected', (t) => {
  const { cluster, by, propose, approve } = withThree({
    ...TWO,
    routine: { signatures: 2, roles: ['admin'] },
  });
  const body = encodeDetails({ name: 'Example K.K.', language: 'ja', contacts: [] });
  const bodySalt = cluster.random.bytes(16);
  const details = sha256(concat([bodySalt, body]));
  const order: Order = { command: 'setSubscriber', subscriber: 's-1', replaces: null, details, again: null };
  const waiting = cluster.order('olga', order, { body, bodySalt }).records[0]?.get('waiting') as Uint8Array;
  t.true(by('bob', { command: 'rejectOrder', waiting, reason: 'a wrong address' }).accepted);
  const erased = approve('bob', propose({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'asked' }));
  t.deepEqual(erased.records.at(-1)?.get('bodies'), [details]);
});

test('an order is accepted before any clock has given the cluster a time', (t) => {
  const cluster = new Cluster();
  const expires = cluster.now;
  cluster.now = 0n;
  t.true(cluster.order('ada', prefer, { expires }).accepted);
});

test('an order that can no longer be carried out is refused at its last approval, and ends', (t) => {
  const { propose, approve } = withThree();
  const waiting = propose(restore);
  const step = approve('bob', waiting);
  t.is(step.reason, 'NOT_SUSPENDED');
  t.deepEqual(typesOf(step), ['orderVote', 'refused']);
  t.is(approve('eve', waiting).reason, 'ORDER_NOT_WAITING');
  const byEve = propose(appoint('olaf', 'operator'), 'eve');
  const newKey = propose(
    { command: 'rotatePerson', name: 'eve', spki: personKey('new'), reason: 'lost' },
    'bob',
  );
  t.true(approve('ada', newKey).accepted);
  t.is(approve('ada', byEve).reason, 'ORDER_NOT_WAITING', 'the old key may be somebody else’s');
});

test('a waiting registration keeps the client’s name in a detached body', (t) => {
  const { cluster, by, approve } = withThree({ ...TWO, routine: { signatures: 2, roles: ['admin'] } });
  const body = text('Example K.K., Tokyo');
  const bodySalt = cluster.random.bytes(16);
  const order = {
    ...registration('example-tsa'),
    spki: keyOf('it'),
    details: sha256(concat([bodySalt, body])),
  };
  const proposed = cluster.order('olga', order, { body, bodySalt });
  const step = approve('ada', proposed.records[0]?.get('waiting') as Uint8Array);
  t.deepEqual(typesOf(step), ['orderVote', 'registration']);
  t.is(hex(proposed.bodies[1]?.bytes ?? text('')), hex(body), 'who approves it can read them');
  t.truthy(cluster.stateMachine.deviceByIdentity(`taa://${clusterId}/client/example-tsa`));
  const naming = cluster.leaves.filter((leaf) => Buffer.from(leaf).includes('example-tsa'));
  t.deepEqual(
    naming.map((leaf) => (decode(leaf) as CborMap).get('type')),
    [],
  );
  t.true(by('olga', registration('another')).accepted);
});

test('the number and size of waiting orders are limited', (t) => {
  const { cluster, by } = withThree();
  for (let i = 0; i < MAX_WAITING_EACH; i++) t.true(by('ada', appoint(`o${i}`, 'operator')).accepted);
  t.is(by('ada', appoint('one-more', 'operator')).reason, 'TOO_MANY_WAITING');
  t.true(by('bob', appoint('another', 'operator')).accepted);
  const before = hex(cluster.stateMachine.snapshot());
  cluster.restart();
  t.is(hex(cluster.stateMachine.snapshot()), before);
  cluster.now += APPROVAL_TIMEOUT + 60n * S;
  const ended = cluster.propose('n1', { kind: 'checkpoint' });
  t.is(ended.records.filter((record) => record.get('type') === 'orderLapsed').length, MAX_WAITING_EACH + 1);
});

test('whoever votes in whatever order, an order takes effect exactly when three have signed it and nobody objected', (t) => {
  const { cluster, by } = withThree({ permits: { signatures: 3, roles: ['admin'] } });
  const random = new Random(7);
  const voters = ['ada', 'bob', 'eve', 'sven'] as const;
  interface Modelled {
    readonly waiting: Uint8Array;
    readonly name: string;
    readonly signers: Set<string>;
    readonly until: bigint;
    isOpen: boolean;
  }
  const orders: Modelled[] = [];
  let done = 0;
  for (let i = 0; i < 600; i++) {
    if (random.below(10) === 0) cluster.now += BigInt(random.below(100_000)) * S;
    const name = random.pick(voters);
    const order = orders.length === 0 ? undefined : random.pick(orders.slice(-6));
    if (order === undefined || random.below(5) === 0) {
      const step = by(name, appoint(`o${i}`, 'operator'));
      if (!step.accepted) continue;
      const waiting = step.records.at(-1)?.get('waiting') as Uint8Array;
      const until = cluster.now + APPROVAL_TIMEOUT;
      orders.push({ waiting, name: `o${i}`, signers: new Set([name]), until, isOpen: true });
      continue;
    }
    const { waiting, signers } = order;
    const vote = random.pick(['approve', 'approve', 'approve', 'reject', 'withdraw'] as const);
    const own = signers.values().next().value === name;
    const mayVote =
      vote === 'withdraw' ? own : !own && name !== 'sven' && (vote === 'reject' || !signers.has(name));
    const isTaken = order.isOpen && cluster.now < order.until && mayVote;
    const given: Order =
      vote === 'approve'
        ? { command: 'approveOrder', waiting }
        : { command: `${vote}Order`, waiting, reason: '' };
    t.is(by(name, given).accepted, isTaken, `step ${i}: ${name} would ${vote}`);
    if (isTaken && vote === 'approve') signers.add(name);
    if (isTaken && (vote !== 'approve' || signers.size === 3)) order.isOpen = false;
    const isThere = cluster.stateMachine.people().some((person) => person.name === order.name);
    t.is(isThere, signers.size === 3);
    if (isThere && isTaken) done++;
    if (i % 100 === 0) cluster.restart();
  }
  t.true(done > 10, `${done} orders were carried out`);
});

test('a policy cannot require approvals before version 6', (t) => {
  const cluster = bornAt(5);
  t.is(cluster.order('ada', asks(TWO)).reason, 'MALFORMED');
  t.is(cluster.order('ada', { command: 'approveOrder', waiting: new Uint8Array(32) }).reason, 'MALFORMED');
  const permits = new Map<string, CborValue>([
    ['signatures', 2],
    ['roles', ['admin']],
  ]);
  const policy = new Map([['approvals', new Map([['permits', permits]])]]);
  t.throws(() => new Cluster({ ...genesisOf(), policy, stateMachineVersion: 5 }), {
    code: 'POLICY_MALFORMED',
  });
  t.notThrows(() => new Cluster({ ...genesisOf(), policy, stateMachineVersion: 6 }));
});
