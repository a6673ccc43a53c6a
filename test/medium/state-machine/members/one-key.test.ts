/** Tests that, where orders need two signatures, two honest people can undo anything that a single person, or the thief of a single key, can do. */

import test, { type ExecutionContext } from 'ava';
import { canApprove } from '#state-machine/approval/approvals.js';
import type { Approvals } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import type { RefusalReason } from '#state-machine/refusals.js';
import { MAX_ATTACHED_EACH } from '#state-machine/approval/waiting-orders.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { Random, hex } from '../../../support/evidence/random.js';
import {
  Cluster,
  S,
  keyOf,
  memberOf,
  registration,
  typesOf,
  type Step,
} from '../../../support/state-machine/cluster.js';
import { appoint, personKey } from '../../../support/state-machine/people-story.js';

const admins = (signatures: number): Approvals => ({ permits: { signatures, roles: ['admin'] } });
const suspend = (name: string): Order => ({ command: 'suspendPerson', name, reason: 'stolen key' });
const restore = (name: string): Order => ({ command: 'restorePerson', name, reason: 'it was the thief' });
const rotate = (name: string): Order => ({
  command: 'rotatePerson',
  name,
  spki: personKey(`${name}, new`),
  reason: 'stolen key',
});
const policy = (approvals: Approvals, basedOn: number): Order => ({
  command: 'setClusterPolicy',
  basedOn,
  change: { audit: {}, approvals },
});

type Result = 'done' | 'waits' | RefusalReason;
/** Who orders or votes on what, and what it comes to. A vote names the order by the number of its row. */
type Row = readonly [who: string, what: Order | `approves ${number}` | `rejects ${number}`, result: Result];

class Story {
  readonly cluster: Cluster;
  readonly #keys = new Map<string, Uint8Array>();
  readonly #waiting: (Uint8Array | undefined)[] = [];

  /** With the administrators ada and these, the operator olga and the security officer sven. */
  constructor(approvals: Approvals, others: readonly string[] = ['bob', 'eve']) {
    this.cluster = new Cluster();
    for (const name of others) {
      this.cluster.order('ada', appoint(name, 'admin'));
      this.#keys.set(name, personKey(name));
    }
    const set = this.cluster.order('ada', policy(approvals, 1));
    if (!set.accepted) throw new Error(set.reason);
  }

  give(who: string, what: Row[1]): Step {
    const [vote, row] = typeof what === 'string' ? what.split(' ') : [];
    const waiting = this.#waiting[Number(row)] ?? new Uint8Array(32);
    const order: Order =
      typeof what !== 'string'
        ? what
        : vote === 'approves'
          ? { command: 'approveOrder', waiting }
          : { command: 'rejectOrder', waiting, reason: '' };
    const key = this.#keys.get(who);
    const step = this.cluster.order(who, order, key === undefined ? {} : { key });
    const proposed = step.records.find((record) => record.get('type') === 'orderProposed');
    this.#waiting.push(proposed?.get('waiting') as Uint8Array | undefined);
    if (step.accepted && order.command === 'registerPerson') this.#keys.set(order.name, order.spki);
    return step;
  }

  play(t: ExecutionContext, rows: readonly Row[]): void {
    for (const [i, [who, what, result]] of rows.entries()) {
      const step = this.give(who, what);
      const came = !step.accepted
        ? step.reason
        : typesOf(step).some((type) => type === 'orderProposed') || typesOf(step).join() === 'orderVote'
          ? 'waits'
          : 'done';
      const said = typeof what === 'string' ? what : what.command;
      t.is(came, result, `${i}: ${who} ${said}`);
      this.cluster.restart();
    }
  }

  adminStates(): string {
    return this.cluster.stateMachine
      .people()
      .filter(({ role }) => role === 'admin')
      .map(
        ({ name, suspended, unconfirmed }) => `${name} ${unconfirmed ? 'doubted' : suspended ? 'out' : 'in'}`,
      )
      .join(', ');
  }
}

const attacks: Readonly<
  Record<string, { approvals: Approvals; others?: string[]; rows: readonly Row[]; end: string }>
> = {
  'a thief with ada’s key who acts first loses against the two others': {
    approvals: admins(2),
    rows: [
      ['ada', suspend('eve'), 'done'],
      ['ada', suspend('bob'), 'waits'],
      ['eve', 'rejects 1', 'waits'],
      ['bob', suspend('ada'), 'waits'],
      ['ada', 'rejects 3', 'OWN_AFFAIRS'],
      ['eve', suspend('ada'), 'SIGNER_SUSPENDED'],
      ['eve', 'approves 3', 'done'],
      ['ada', 'rejects 3', 'SIGNER_SUSPENDED'],
      ['bob', appoint('kim', 'admin'), 'waits'],
      ['bob', restore('eve'), 'done'],
      ['eve', 'approves 8', 'done'],
    ],
    end: 'ada out, bob in, eve in, kim in',
  },
  'a thief with ada’s key who is suspended first still has a vote, until two have signed the suspension': {
    approvals: admins(2),
    rows: [
      ['bob', suspend('ada'), 'done'],
      ['bob', { command: 'preferSite', site: 'osaka' }, 'done'],
      ['bob', policy(admins(3), 2), 'waits'],
      ['ada', 'approves 2', 'SIGNER_SUSPENDED'],
      ['bob', suspend('ada'), 'waits'],
      ['ada', 'rejects 4', 'OWN_AFFAIRS'],
      ['eve', 'approves 4', 'done'],
      ['bob', appoint('kim', 'admin'), 'waits'],
      ['ada', 'rejects 7', 'SIGNER_SUSPENDED'],
      ['eve', 'approves 7', 'done'],
      ['eve', suspend('ada'), 'ALREADY_SUSPENDED'],
    ],
    end: 'ada out, bob in, eve in, kim in',
  },
  'the last two cannot suspend or replace each other, however many the policy asks for': {
    approvals: admins(3),
    rows: [
      ['eve', suspend('eve'), 'waits'],
      ['ada', 'approves 0', 'waits'],
      ['bob', 'approves 0', 'done'],
      ['ada', suspend('bob'), 'TOO_FEW_APPROVERS'],
      ['ada', rotate('bob'), 'TOO_FEW_APPROVERS'],
      ['ada', appoint('mallory', 'admin'), 'waits'],
      ['bob', 'rejects 5', 'waits'],
    ],
    end: 'ada in, bob in, eve out',
  },
  'who is alone after a thief was put out calls the others back, and can do nothing else': {
    approvals: admins(2),
    rows: [
      ['ada', suspend('eve'), 'done'],
      ['bob', suspend('ada'), 'waits'],
      ['eve', 'approves 1', 'done'],
      ['bob', suspend('eve'), 'TOO_FEW_APPROVERS'],
      ['bob', rotate('eve'), 'TOO_FEW_APPROVERS'],
      ['bob', policy(admins(1), 2), 'TOO_FEW_APPROVERS'],
    ],
    end: 'ada out, bob in, eve doubted',
  },
  'a thief does not become the last administrator where operators approve': {
    approvals: { permits: { signatures: 2, roles: ['operator'] } },
    others: ['bob'],
    rows: [
      ['ada', suspend('bob'), 'waits'],
      ['olga', 'rejects 0', 'waits'],
      ['sven', suspend('olga'), 'TOO_FEW_APPROVERS'],
    ],
    end: 'ada in, bob in',
  },
  'whoever approved with a key that is replaced has not approved': {
    approvals: admins(3),
    others: ['bob', 'eve', 'kim'],
    rows: [
      ['ada', appoint('mallory', 'admin'), 'waits'],
      ['bob', 'approves 0', 'waits'],
      ['kim', rotate('bob'), 'waits'],
      ['eve', 'approves 2', 'waits'],
      ['ada', 'approves 2', 'done'],
      ['eve', 'approves 0', 'ORDER_NOT_WAITING'],
    ],
    end: 'ada in, bob in, eve in, kim in',
  },
};

for (const [title, { approvals, others, rows, end }] of Object.entries(attacks))
  test(title, (t) => {
    const story = new Story(approvals, others);
    story.play(t, rows);
    t.is(story.adminStates(), end);
  });

test('no other class of orders bypasses the approval of permitting orders', (t) => {
  const alone = new Cluster();
  const two = { signatures: 2, roles: ['admin'] } as const;
  alone.order('ada', appoint('bob', 'admin'));
  t.is(alone.order('ada', policy({ routine: two }, 1)).reason, 'POLICY_NOT_ALLOWED');
  t.true(alone.order('ada', policy({ permits: two, routine: two }, 1)).accepted);

  const story = new Story(admins(2));
  const { cluster } = story;
  story.play(t, [
    ['olga', { ...registration('lax'), policy: { limit: 3_600n * S } } as Order, 'POLICY_NOT_ALLOWED'],
    ['olga', registration('tsa1'), 'done'],
  ]);
  const device = cluster.stateMachine.devices()[0]?.id ?? '';
  story.play(t, [
    ['sven', { command: 'addCredential', device, spki: personKey('another') }, 'waits'],
    ['olga', { command: 'enterLeap', midnight: 1_798_761_600n, change: 1, reference: 'nowhere' }, 'waits'],
  ]);
});

test('an order lifts nothing that was imposed after it was given', (t) => {
  const spki = keyOf('tsa1');
  const lifted: readonly (readonly [string, (device: string) => Order, (device: string) => Order])[] = [
    [
      'a stop',
      (device) => ({ command: 'stopClient', device, reason: '' }),
      (device) => ({ command: 'releaseClient', device, reason: '' }),
    ],
    [
      'the suspension of a key',
      (device) => ({ command: 'suspendCredential', device, spki, reason: '' }),
      (device) => ({ command: 'restoreCredential', device, spki, reason: '' }),
    ],
    ['the suspension of a person', () => suspend('olga'), () => restore('olga')],
  ];
  for (const [what, impose, lift] of lifted) {
    const story = new Story(admins(2));
    story.give('olga', registration('tsa1'));
    const device = story.cluster.stateMachine.devices()[0]?.id ?? '';
    t.log(what);
    story.play(t, [
      ['ada', impose(device), 'done'],
      ['ada', lift(device), 'waits'],
      ['bob', lift(device), 'waits'],
      ['eve', 'approves 3', 'done'],
      ['ada', impose(device), 'done'],
      ['eve', 'approves 2', 'ORDER_NOT_WAITING'],
    ]);
  }
  const story = new Story(admins(2));
  const release: Order = { command: 'releaseClock', clock: 'n1', what: 'latch', reason: '' };
  story.play(t, [
    ['ada', release, 'waits'],
    ['bob', release, 'waits'],
    ['eve', 'approves 1', 'done'],
    ['eve', 'approves 0', 'ORDER_NOT_WAITING'],
  ]);
});

test('an order to take back an addition does not remove a member that has come into force since', (t) => {
  const story = new Story(admins(2));
  story.play(t, [
    ['ada', { command: 'addNode', member: memberOf('n3', 'nagoya') }, 'waits'],
    ['bob', 'approves 0', 'done'],
    ['ada', { command: 'removeNode', node: 'n3', reason: 'it does not start' }, 'waits'],
  ]);
  story.cluster.configure(['n1', 'n2', 'w1', 'n3']);
  t.true(story.cluster.attest(['n1', 'n2', 'n3']).accepted);
  story.play(t, [
    ['eve', 'approves 2', 'ORDER_OVERTAKEN'],
    ['ada', { command: 'removeNode', node: 'n3', reason: 'moved' }, 'waits'],
    ['eve', 'approves 4', 'done'],
  ]);
});

test('an approver can read an order’s attachment, and one person’s attachments cannot crowd out those of others', (t) => {
  const routine = { signatures: 2, roles: ['admin', 'operator'] } as const;
  const { cluster } = new Story({ ...admins(2), routine });
  const withFile = (who: string, order: Order, length: number): Step => {
    const body = new Uint8Array(length);
    const bodySalt = cluster.random.bytes(16);
    const details = sha256(concat([bodySalt, body]));
    return cluster.order(who, { ...order, details } as Order, { body, bodySalt });
  };
  const circularT = { command: 'importCircularT', details: new Uint8Array(32) } as const;
  t.is(withFile('olga', circularT, MAX_ATTACHED_EACH + 1).reason, 'TOO_MANY_WAITING');
  const waits = withFile('olga', circularT, MAX_ATTACHED_EACH);
  t.deepEqual(
    waits.bodies.map(({ bytes }) => bytes.length),
    [MAX_ATTACHED_EACH],
  );
  t.is(withFile('olga', circularT, 1).reason, 'TOO_MANY_WAITING');
  const list = { command: 'approveLeapTable', details: new Uint8Array(32), source: 'Bulletin C 73' } as const;
  t.true(withFile('ada', list, 5_000).accepted);
});

test('without approvals in the policy, a suspension takes full effect at once', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', appoint('bob', 'admin'));
  t.is(cluster.order('ada', suspend('bob')).records[0]?.has('unconfirmed'), false);
  t.is(cluster.order('ada', suspend('bob')).reason, 'ALREADY_SUSPENDED');
  t.false(canApprove(cluster.stateMachine.people(), admins(2)));
  const before = hex(cluster.stateMachine.snapshot());
  cluster.restart();
  t.is(hex(cluster.stateMachine.snapshot()), before);
});

/** Everybody but the thief, who acts at any moment, brings the house in order again. */
function recover(story: Story, thief: string, honest: readonly string[], disturb: () => void): void {
  const people = () => story.cluster.stateMachine.people();
  const isActive = (name: string): boolean => people().some((one) => one.name === name && !one.suspended);
  /** One of them proposes it, and the others approve it, also those whom only the thief has suspended. */
  const together = (order: Order & { name: string }): void => {
    const by = honest.find((name) => name !== order.name && isActive(name)) ?? '';
    const waiting = story
      .give(by, order)
      .records.find((record) => record.has('waiting'))
      ?.get('waiting');
    for (const name of honest) {
      disturb();
      if (waiting instanceof Uint8Array && name !== by)
        story.give(name, { command: 'approveOrder', waiting });
    }
  };
  const isOut = (): boolean =>
    people().some(({ name, suspended, unconfirmed }) => name === thief && suspended && unconfirmed !== true);
  for (let i = 0; i < 20 && !isOut(); i++) together({ command: 'suspendPerson', name: thief, reason: '' });
  for (const name of [...honest, 'olga', 'sven'])
    if (name !== thief && !isActive(name)) together({ command: 'restorePerson', name, reason: '' });
}

test('one stolen key achieves nothing that needs more signatures, and the other people can undo its orders', (t) => {
  const random = new Random(11);
  const names = ['ada', 'bob', 'eve', 'kim', 'leo'];
  let suspended = 0;
  for (let i = 0; i < 150; i++) {
    const all = names.slice(0, 3 + random.below(3));
    const signatures = 2 + random.below(all.length - 2);
    const story = new Story(admins(signatures), all.slice(1));
    const thief = random.pick([...all, 'sven']);
    const honest = all.filter((name) => name !== thief);
    const steal = (): void => {
      const name = random.pick([...all, 'olga']);
      const waiting = random.pick([
        new Uint8Array(32),
        ...story.cluster.steps
          .flatMap(({ records }) => records.map((record) => record.get('waiting')))
          .filter((digest) => digest instanceof Uint8Array),
      ]);
      story.give(
        thief,
        random.pick<Order>([
          suspend(name),
          suspend(name),
          restore(name),
          rotate(name),
          appoint('mallory', 'admin'),
          policy(admins(1), 2),
          { command: 'approveOrder', waiting },
          { command: 'rejectOrder', waiting, reason: '' },
        ]),
      );
    };
    for (let step = random.below(12); step > 0; step--) steal();
    suspended += story.cluster.stateMachine.people().filter((person) => person.suspended).length;
    recover(story, thief, honest, () => {
      if (random.below(2) === 0) steal();
    });
    const people = story.cluster.stateMachine.people();
    const said = `${i}: ${signatures} of ${all.join(', ')}; the thief has the key of ${thief}; ${story.adminStates()}`;
    t.false(
      people.some(({ name }) => name === 'mallory'),
      said,
    );
    t.deepEqual(
      people.filter((person) => person.suspended).map(({ name }) => name),
      [thief],
      said,
    );
    t.true(
      people.every(({ formerKeys }) => formerKeys.length === 0),
      said,
    );
    t.is(story.cluster.stateMachine.policy().approvals?.permits?.signatures, signatures, said);
  }
  t.true(suspended > 100, `the thief suspended ${suspended}`);
});
