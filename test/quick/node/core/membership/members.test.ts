/** Tests how a node carries out ordered changes of the membership, and when the node concludes that it is no longer a member. */

import test from 'ava';
import { MembershipReconciler, type Participants } from '#node/core/membership/reconciler.js';
import type { PeerDirectory } from '#platform/wire/peers/peer-network.js';
import { decodeMembership, type MembershipTarget } from '#raft/membership.js';
import type { ChangeResult } from '#raft/driver-api.js';
import { logIndex, nodeId } from '#raft/types.js';
import { monoNs } from '#base/time/types.js';
import { historyOf } from '#evidence/members/member-history.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { Cluster, directoryOf, memberOf } from '../../../../support/state-machine/cluster.js';
import { recoveryCommand, raised } from '../../../../support/state-machine/people-story.js';

const S = 1_000_000_000n;

/** A keeper on a real state machine; network, consensus and clock are told what to say. */
function stage(node: string, cluster = new Cluster()) {
  if (cluster.index === 0) cluster.configure(['n1', 'n2', 'w1']);
  const seen = {
    now: 0n,
    role: 'leader' as 'leader' | 'follower',
    lastIndex: 9,
    /** Where the newest membership of consensus stands; null: the state machine has seen it. */
    newestAt: null as number | null,
    leader: null as string | null,
    shown: new Set<string>(),
    directories: [] as PeerDirectory[],
    changes: [] as MembershipTarget[],
    attested: [] as number[],
    notices: [] as string[],
    removed: [] as string[],
    emptied: [] as string[],
    newest: null as { size: number; note: Uint8Array } | null,
  };
  let refused: (peer: string, reason: string) => void = () => undefined;
  let show: (from: string, history: Uint8Array) => void = () => undefined;
  let answer: (result: ChangeResult) => void = () => undefined;
  const raft: Participants = {
    status: () =>
      ({
        role: seen.role,
        leader: seen.leader,
        lastIndex: logIndex(seen.lastIndex),
      }) as ReturnType<Participants['status']>,
    membership: () => {
      const { configuration } = cluster.stateMachine.membership();
      const membership = decodeMembership(configuration?.payload ?? new Uint8Array(0));
      const index = logIndex(seen.newestAt ?? configuration?.index ?? 0);
      return { index, committed: true, membership, stable: { index, membership } };
    },
    changeMembership: (target, done) => {
      seen.changes.push(target);
      answer = done;
    },
  };
  const keeper = new MembershipReconciler(
    {
      node,
      genesis: cluster.genesis,
      verifier: cluster.deps.verifier,
      mono: () => monoNs(seen.now),
      network: {
        send: () => true,
        onMessage: () => undefined,
        onPeerLost: () => undefined,
        setDirectory: (directory) => seen.directories.push(directory),
        onRefused: (handler) => {
          refused = handler;
        },
        onHistory: (handler) => {
          show = handler;
        },
        incarnationOf: (peer) => (seen.shown.has(peer) ? directoryOf(peer) : null),
      },
      logger: { notify: ({ code }) => seen.notices.push(code) },
      newest: () => seen.newest,
      removed: (detail) => seen.removed.push(detail),
      emptied: (detail) => seen.emptied.push(detail),
    },
    cluster.stateMachine,
    raft,
    { membershipAttested: (version) => seen.attested.push(version) },
  );
  keeper.start();
  return {
    cluster,
    keeper,
    seen,
    refuse: (peer: string, reason: string) => refused(peer, reason),
    show: (from: string, history: Uint8Array) => show(from, history),
    answered: (result: ChangeResult) => answer(result),
  };
}

const add = (cluster: Cluster) =>
  cluster.order('ada', { command: 'addNode', member: memberOf('n3', 'nagoya') });

test('the network knows current and ordered members, each bound to its data directory once it is in force', (t) => {
  const { cluster, keeper, seen } = stage('n1');
  add(cluster);
  keeper.changed();
  const told = seen.directories.at(-1);
  t.true(told?.complete);
  t.deepEqual(
    told?.members.map(({ node, incarnation }) => [node, incarnation !== null]),
    [
      ['n2', true],
      ['w1', true],
      ['n3', false],
    ],
  );
  t.is(told?.members.at(-1)?.address, 'n3.example:7401');
});

test('a node with a damaged log asks the members of today, and whoever its configuration names', (t) => {
  const { cluster, keeper, seen } = stage('n1');
  add(cluster);
  keeper.introduce();
  const told = seen.directories.at(-1);
  t.false(told?.complete, 'its state may be old');
  t.deepEqual(
    told?.members.map(({ node }) => node),
    ['n2', 'w1', 'n3'],
  );
});

test('a leader changes no members while it has a backlog to apply', (t) => {
  const { cluster, keeper, seen } = stage('n1');
  add(cluster);
  seen.shown.add('n3');
  seen.newestAt = 1_000;
  keeper.advance();
  t.deepEqual(seen.changes, []);
  seen.newestAt = null;
  keeper.advance();
  t.is(seen.changes.length, 1);
});

test('the leader proposes an ordered change once the newcomer is ready, and retries later if that fails', (t) => {
  const { cluster, keeper, seen, answered } = stage('n1');
  add(cluster);
  keeper.advance();
  t.is(keeper.awaited, 'n3');
  seen.shown.add('n3');
  keeper.advance();
  keeper.advance();
  t.is(seen.changes.length, 1);
  t.deepEqual(
    seen.changes[0]?.learners.map(({ id }) => id),
    [nodeId('n3')],
  );
  answered({ status: 'refused', reason: 'illegal', problem: 'it cannot be' });
  t.deepEqual(seen.notices, ['MEMBERSHIP_NOT_POSSIBLE']);
  keeper.advance();
  t.is(seen.changes.length, 1, 'not at once');
  seen.now += 2n * S;
  keeper.advance();
  t.is(seen.changes.length, 2);
  seen.role = 'follower';
  answered({ status: 'notLeader', leader: null });
  seen.now += 2n * S;
  keeper.advance();
  t.is(seen.changes.length, 2, 'only whoever leads asks');
});

test('a replacement that was withdrawn too late comes into force when it is ordered again, although consensus is there already', (t) => {
  const { cluster, keeper, seen } = stage('n1');
  const replace = {
    command: 'replaceNode',
    node: 'n2',
    member: memberOf('n4', 'osaka'),
    reason: '',
  } as const;
  const withdraw = { command: 'removeNode', node: 'n4', reason: '' } as const;
  cluster.order('ada', replace);
  cluster.configure(['n1', 'w1', 'n4'], [], ['n1', 'n2', 'w1']);
  cluster.order('ada', withdraw);
  cluster.configure(['n1', 'w1', 'n4']);
  cluster.order('ada', replace);
  keeper.advance();
  t.deepEqual(
    seen.changes.map(({ voters }) => voters.map(({ id }) => id)),
    [[nodeId('n1'), nodeId('w1'), nodeId('n4')]],
  );
  cluster.configure(['n1', 'w1', 'n4']);
  t.false(cluster.stateMachine.membership().pending);
});

test('a node that is withdrawn after consensus added it is heard until consensus removes it, also after a restart', (t) => {
  const cluster = raised();
  add(cluster);
  cluster.configure(['n1', 'n2', 'w1', 'n3'], [], ['n1', 'n2', 'w1']);
  cluster.order('ada', { command: 'removeNode', node: 'n3', reason: '' });
  cluster.restart();
  const { keeper, seen } = stage('n1', cluster);
  const peers = () => seen.directories.at(-1)?.members.map(({ node, votes }) => [node, votes]);
  t.deepEqual(peers()?.at(-1), ['n3', false], 'its vote may be needed, its word counts for nothing else');
  cluster.configure(['n1', 'n2', 'w1']);
  keeper.advance();
  t.deepEqual(
    peers()?.map(([node]) => node),
    ['n2', 'w1'],
  );
});

test('a change in force is attested with the first checkpoint that states it, once at a time', (t) => {
  const { cluster, keeper, seen } = stage('n1');
  add(cluster);
  cluster.configure(['n1', 'n2', 'w1', 'n3']);
  seen.newest = { size: cluster.leaves.length - 1, note: new Uint8Array(1) };
  keeper.advance();
  t.deepEqual(seen.attested, [], 'a checkpoint of before says nothing of it');
  seen.newest = { size: cluster.leaves.length, note: new Uint8Array(1) };
  keeper.advance();
  keeper.advance();
  t.deepEqual(seen.attested, [1]);
});

test('a removed node stays briefly and then stops, on the evidence of its own log or of two peers', (t) => {
  const applied = stage('n2');
  applied.cluster.order('ada', {
    command: 'replaceNode',
    node: 'n2',
    member: memberOf('n4', 'osaka'),
    reason: '',
  });
  applied.cluster.configure(['n1', 'w1', 'n4']);
  applied.keeper.changed();
  t.deepEqual(applied.keeper.unready(), ['NODE_REMOVED']);
  applied.keeper.advance();
  t.deepEqual(applied.seen.removed, []);
  applied.seen.now += 4n * S;
  applied.keeper.advance();
  applied.keeper.advance();
  t.is(applied.seen.removed.length, 1);

  const told = stage('n2');
  told.refuse('n1', 'NODE_REMOVED');
  told.refuse('n1', 'NODE_REMOVED');
  t.deepEqual(told.keeper.unready(), [], 'one stolen node stops nobody');
  told.refuse('w1', 'NODE_REMOVED');
  t.deepEqual(told.keeper.unready(), ['NODE_REMOVED']);
});

test('a node with an empty directory under a known name stops when a peer says so, but one with a log does not', (t) => {
  const holds = stage('n2');
  holds.refuse('n1', 'DIRECTORY_UNKNOWN');
  t.deepEqual(holds.seen.emptied, []);
  const empty = stage('n2');
  empty.seen.lastIndex = 0;
  empty.refuse('n1', 'DIRECTORY_UNKNOWN');
  empty.refuse('w1', 'DIRECTORY_UNKNOWN');
  t.is(empty.seen.emptied.length, 1);
  t.regex(empty.seen.emptied[0] ?? '', /taactl node replace/);
});

test('a node that nobody has added logs that occasionally, not at every refusal', (t) => {
  const stranger = stage('x9');
  stranger.refuse('n1', 'NOT_A_MEMBER');
  stranger.refuse('n2', 'NOT_A_MEMBER');
  t.deepEqual(stranger.seen.notices, ['NOT_A_MEMBER']);
  stranger.seen.now += 61n * S;
  stranger.refuse('n1', 'NOT_A_MEMBER');
  t.is(stranger.seen.notices.length, 2);
  const member = stage('n1');
  member.refuse('n2', 'NOT_A_MEMBER');
  t.deepEqual(member.seen.notices, [], 'one that is in force does not heed it');
});

/** How the members changed in a cluster where `story` happened while others were away. */
function history(story: (cluster: Cluster) => void): Uint8Array {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  story(cluster);
  return historyOf(cluster.stateMachine.membershipSteps(Infinity));
}

const replaceN2 = (cluster: Cluster): void => {
  const member = memberOf('n4', 'osaka');
  cluster.order('ada', { command: 'replaceNode', node: 'n2', member, reason: '' });
  cluster.configure(['n1', 'w1', 'n4']);
};
const attested = (cluster: Cluster): void => void cluster.attest(['n1', 'w1', 'n4']);
const recovered = (cluster: Cluster): void => {
  cluster.propose('n1', recoveryCommand(cluster));
  cluster.configure(['n1']);
};

test('a member that joined while this node was away is accepted by its own proof, while no known member leads', (t) => {
  const away = stage('w1');
  const members = (): readonly string[] =>
    away.seen.directories.at(-1)?.members.map(({ node }) => node) ?? [];
  const shown = history(replaceN2);
  away.seen.role = 'follower';
  away.seen.leader = 'n1';
  away.show('n4', shown);
  t.deepEqual(members(), ['n1', 'n2'], 'one that is led needs no strangers');
  away.seen.leader = null;
  away.show('x9', shown);
  away.show('n4', new Uint8Array(9));
  t.deepEqual(members(), ['n1', 'n2'], 'the steps name neither x9 nor, without them, anybody');
  away.show('n4', shown);
  t.deepEqual(members(), ['n1', 'n2', 'n4']);
  const [, , joined] = away.seen.directories.at(-1)?.members ?? [];
  t.deepEqual([joined?.address, joined?.tlsKey], ['n4.example:7401', memberOf('n4', 'osaka').tlsKey]);
  away.seen.leader = 'n4';
  away.keeper.advance();
  t.deepEqual(members(), ['n1', 'n2', 'n4'], 'it may lead');
  away.seen.leader = 'n1';
  away.keeper.advance();
  t.deepEqual(members(), ['n1', 'n2'], 'and is learnt from the log when another one does');
});

test('an order that no administrator signed, or that this node’s log went past, introduces nobody', (t) => {
  const forged = stage('w1');
  forged.show(
    'n4',
    history((cluster) => {
      const member = memberOf('n4', 'osaka');
      cluster.order('ada', { command: 'addNode', member });
      cluster.configure(['n1', 'n2', 'w1', 'n4']);
      const [step] = cluster.stateMachine.membershipSteps(Infinity) as [MembershipStep];
      step.order.signature.fill(1);
    }),
  );
  t.is(forged.seen.directories.length, 1);

  const ahead = stage('n1');
  add(ahead.cluster);
  ahead.cluster.configure(['n1', 'n2', 'w1', 'n3']);
  ahead.show('n4', history(replaceN2));
  t.is(ahead.seen.directories.length, 1);
});

test('one peer stops a removed node if it can prove the removal: at once, and not by an order alone', (t) => {
  const { show, keeper, seen } = stage('n2');
  show('n1', history(replaceN2));
  t.deepEqual(seen.removed, [], 'the order may have been refused, or taken back');
  const proof = history((cluster) => {
    replaceN2(cluster);
    attested(cluster);
  });
  show('n1', proof);
  show('w1', proof);
  t.is(seen.removed.length, 1);
  t.regex(seen.removed[0] ?? '', /its data directory may be archived/);
  t.true(keeper.isRemoved);
});

test('a lost node that returns after a recovery stops on the proof of one peer, whatever its majority did meanwhile', (t) => {
  const back = stage('n2');
  back.show('n1', history(recovered));
  t.regex(
    back.seen.removed[0] ?? '',
    /recovered without n2: n1 went on alone after entry 1 \(.*ordered by ada\)/,
  );

  // The two lost ones had gone on together, and taken in a third: their history is none of this cluster's.
  const went = new Cluster();
  went.configure(['n1', 'n2', 'w1']);
  add(went);
  went.configure(['n1', 'n2', 'w1', 'n3']);
  went.attest(['n1', 'n2', 'w1']);
  const second = historyOf(went.stateMachine.membershipSteps(Infinity));
  const joined = stage('n3', went);
  joined.show('n1', history(recovered));
  t.regex(joined.seen.removed[0] ?? '', /recovered without n3/);

  const survivor = stage('n1');
  recovered(survivor.cluster);
  survivor.show('n3', second);
  t.deepEqual(survivor.seen.removed, [], 'the survivor is not stopped by the history that was given up');
  t.is(survivor.seen.directories.length, 1, 'nor hears who joined it');
});
