/** Tests how the leader derives the next Raft membership change from the ordered members, in each state that a new leader may find. */
import type { MembershipOrder } from '#evidence/members/membership-orders.js';
import test from 'ava';
import {
  MAX_VOTERS as MOST_IN_CONSENSUS,
  incarnationOf,
  type Learner,
  type Membership,
  type Voter,
} from '#raft/membership.js';
import { problemOfChange } from '#raft/core/membership/membership-rules.js';
import { nodeId } from '#raft/types.js';
import { nextRaftStep, type RaftStep } from '#node/core/membership/raft-target.js';
import {
  MAX_VOTERS,
  changeMembership,
  membershipOfGenesis,
  type Membership as Members,
} from '#evidence/members/membership.js';
import { makeGenesis, memberNamed } from '../../../../support/simulation/genesis.js';

const directory = (id: string, life = 0): Uint8Array =>
  new Uint8Array(16).fill(16 * life + Number(id.slice(1)));

const voter = (id: string, kind: Voter['kind'] = 'full', priority = 0): Voter => ({
  id: nodeId(id),
  site: `site${id.slice(1)}`,
  incarnation: incarnationOf(directory(id)),
  kind,
  priority,
});

const staging = (id: string, replaces: string | null = null, life = 0): Learner => ({
  id: nodeId(id),
  site: `site${id.slice(1)}`,
  incarnation: incarnationOf(directory(id, life)),
  kind: 'staging',
  becomes: { kind: 'full', priority: 0, replaces: replaces === null ? null : nodeId(replaces) },
});

const standby = (id: string): Learner => ({
  id: nodeId(id),
  site: `site${id.slice(1)}`,
  incarnation: incarnationOf(directory(id)),
  kind: 'standby',
});

const consensus = (ids: readonly string[], learners: readonly Learner[] = []): Membership => ({
  voters: ids.map((id) => voter(id)),
  outgoing: null,
  learners,
  retired: [],
});

function ordered(...acts: readonly MembershipOrder[]): Members {
  return acts.reduce(
    (members: Members, act) => {
      const changed = changeMembership(members, act);
      if (!changed.ok) throw new Error(changed.detail);
      return changed.membership;
    },
    membershipOfGenesis(makeGenesis(3)),
  );
}

const add = (id: string, kind: 'full' | 'witness' | 'standby' = 'full'): MembershipOrder => ({
  command: 'addNode',
  member: memberNamed(id, kind),
});
const replace = (node: string, id: string): MembershipOrder => ({
  command: 'replaceNode',
  node,
  member: memberNamed(id),
  reason: '',
});
const remove = (node: string): MembershipOrder => ({ command: 'removeNode', node, reason: '' });
const promote = (node: string): MembershipOrder => ({ command: 'promoteNode', node });

const shown = (id: string): Uint8Array => directory(id);
const nobody = (): null => null;
const three = ['n1', 'n2', 'n3'];

const change = (ids: readonly string[], learners: readonly Learner[] = []): RaftStep => ({
  kind: 'change',
  target: { voters: ids.map((id) => voter(id)), learners },
});
const none: RaftStep = { kind: 'none' };

const stories: readonly (readonly [
  string,
  Membership,
  Members,
  (id: string) => Uint8Array | null,
  RaftStep,
])[] = [
  ['all is as ordered', consensus(three), ordered(), shown, none],
  [
    'a new voter begins as a learner',
    consensus(three),
    ordered(add('n4')),
    shown,
    change(three, [staging('n4')]),
  ],
  [
    'who has not come yet is awaited',
    consensus(three),
    ordered(add('n4')),
    nobody,
    { kind: 'await', node: 'n4' },
  ],
  ['a learner becomes a voter by itself', consensus(three, [staging('n4')]), ordered(add('n4')), shown, none],
  ['… also while it is away', consensus(three, [staging('n4')]), ordered(add('n4')), nobody, none],
  [
    'a learner that comes with an emptied disk begins anew',
    consensus(three, [staging('n4')]),
    ordered(add('n4')),
    (id) => directory(id, 1),
    change(three),
  ],
  [
    '… as soon as its former directory is out',
    consensus(three),
    ordered(add('n4')),
    (id) => directory(id, 1),
    change(three, [staging('n4', null, 1)]),
  ],
  [
    'a joint membership is finished first',
    { ...consensus([...three, 'n4']), outgoing: three.map((id) => voter(id)) },
    ordered(add('n4'), remove('n2')),
    shown,
    none,
  ],
  [
    'a removed voter leaves',
    consensus([...three, 'n4']),
    ordered(add('n4'), remove('n2')),
    shown,
    change(['n1', 'n3', 'n4']),
  ],
  [
    'a replaced voter stays until the new one has caught up',
    consensus(three),
    ordered(replace('n2', 'n4')),
    shown,
    change(three, [staging('n4', 'n2')]),
  ],
  [
    '… and leaves in the same step',
    consensus(three, [staging('n4', 'n2')]),
    ordered(replace('n2', 'n4')),
    shown,
    none,
  ],
  [
    '… after which nothing is left to do',
    consensus(['n1', 'n3', 'n4']),
    ordered(replace('n2', 'n4')),
    shown,
    none,
  ],
  [
    'a withdrawn addition: the learner goes',
    consensus(three, [staging('n4')]),
    ordered(),
    shown,
    change(three),
  ],
  [
    '… and so does the voter that it has become',
    consensus([...three, 'n4']),
    ordered(),
    shown,
    change(three),
  ],
  ['a standby stays one', consensus(three, [standby('n4')]), ordered(add('n4', 'standby')), nobody, none],
  [
    'a promoted standby keeps its directory, seen or not',
    consensus(three, [standby('n4')]),
    ordered(add('n4', 'standby'), promote('n4')),
    nobody,
    change(three, [staging('n4')]),
  ],
  [
    'one that is ordered out while it is promoted goes, though it is away',
    consensus(three, [staging('n4')]),
    ordered(add('n4', 'standby'), remove('n4')),
    nobody,
    change(three),
  ],
];

for (const [story, now, members, seen, expected] of stories) {
  test(story, (t) => {
    t.deepEqual(nextRaftStep(now, members, null, seen), expected);
  });
}

test('as many voters can be ordered as consensus takes', (t) => {
  t.is(MAX_VOTERS, MOST_IN_CONSENSUS);
});

test('a witness is staged to become one', (t) => {
  const step = nextRaftStep(consensus(three), ordered(add('n4', 'witness')), null, shown);
  const [learner] = step.kind === 'change' ? step.target.learners : [];
  t.like(learner, { kind: 'staging', becomes: { kind: 'witness', replaces: null } });
});

test('any leader can continue a change of members, and each step is needed only once', (t) => {
  for (const [story, now, members, seen] of stories) {
    const step = nextRaftStep(now, members, null, seen);
    if (step.kind !== 'change') continue;
    t.is(problemOfChange(now, step.target), null, story);
    // A learner whose directory was emptied takes two steps.
    const next = nextRaftStep({ ...now, ...step.target }, members, null, seen);
    if (!story.includes('emptied')) t.deepEqual(next, none, story);
  }
});

test('the preferred site comes first, and does not wait for who is to join; whoever joins there has its priority', (t) => {
  const now = consensus(three);
  const members = ordered(add('n4'));
  const preferred = { ...now, voters: [voter('n1'), voter('n2', 'full', 1), voter('n3')] };
  t.deepEqual(nextRaftStep(now, members, 'site2', nobody), {
    kind: 'change',
    target: { voters: preferred.voters, learners: [] },
  });
  t.deepEqual(nextRaftStep(preferred, members, 'site2', nobody), { kind: 'await', node: 'n4' });
  t.deepEqual(nextRaftStep(preferred, ordered(), 'site2', shown), none);
  t.deepEqual(nextRaftStep(preferred, ordered(), null, shown), change(three));

  const joining = nextRaftStep(now, members, 'site4', shown);
  const [learner] = joining.kind === 'change' ? joining.target.learners : [];
  t.like(learner, { kind: 'staging', becomes: { priority: 1 } });
  const staged = consensus(three, [staging('n4')]);
  t.deepEqual(nextRaftStep(staged, members, 'site4', nobody), joining, 'ordered while it catches up');
});

test('a preferred site without anybody who could lead has no effect', (t) => {
  const now = { ...consensus(three), voters: [voter('n1'), voter('n2'), voter('n3', 'witness')] };
  for (const site of ['site3', 'site9']) t.deepEqual(nextRaftStep(now, ordered(), site, shown), none);
});
