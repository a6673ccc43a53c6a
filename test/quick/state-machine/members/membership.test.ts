/**
 * Tests adding and removing members: the administrator's order, the resulting Raft membership change, and the cosigned checkpoint that
 * proves the change to verifiers.
 */

import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { raised } from '../../../support/state-machine/people-story.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import { possibleMeasurers, readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { formatNote } from '#evidence/log/note.js';
import { followMembership, membershipTrust } from '#evidence/members/membership-chain.js';
import {
  MAX_MEMBERSHIP_VERSION,
  changeMembership,
  membershipOfGenesis,
} from '#evidence/members/membership.js';
import { orderToBeSigned } from '#evidence/orders.js';
import { hex } from '../../../support/evidence/random.js';
import {
  Cluster,
  deps,
  detailOf,
  directoryOf,
  eventsOf,
  factsOf,
  genesisOf,
  keyOf,
  memberOf,
  runOf,
  signLine,
  typesOf,
} from '../../../support/state-machine/cluster.js';

const addNode = (id: string, site = 'nagoya', kind?: 'full' | 'witness' | 'standby'): Order => ({
  command: 'addNode',
  member: memberOf(id, site, kind),
});
const removeNode = (node: string): Order => ({ command: 'removeNode', node, reason: 'moved' });
const promoteNode = (node: string): Order => ({ command: 'promoteNode', node });

/** n3 is ordered in, caught up, voting and attested. */
function withFour(): Cluster {
  const cluster = new Cluster();
  cluster.order('ada', addNode('n3'));
  cluster.configure(['n1', 'n2', 'w1'], ['n3:staging']);
  cluster.configure(['n1', 'n2', 'w1', 'n3']);
  cluster.attest(['n1', 'n2', 'n3']);
  return cluster;
}

const names = (cluster: Cluster): readonly string[] =>
  cluster.stateMachine.membership().current.members.map(({ id }) => id);

test('an added node can propose at once, and votes, cosigns and measures once consensus includes it', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const ordered = cluster.order('ada', addNode('n3'));
  t.deepEqual(typesOf(ordered), ['membershipOrder']);
  t.deepEqual(names(cluster), ['n1', 'n2', 'w1']);
  t.true(cluster.stateMachine.membership().pending);
  t.true(
    cluster.propose('n3', { kind: 'nodeStarted', run: runOf('n3'), version: '1', supports: 1 }).accepted,
  );
  t.is(cluster.measure('n3', factsOf(device, 'tsa1', 1, 0n, 'n3')).reason, 'NODE_IS_WITNESS');

  for (const step of [
    cluster.configure(['n1', 'n2', 'w1'], ['n3:staging']),
    cluster.configure(['n1', 'n2', 'n3', 'w1'], [], ['n1', 'n2', 'w1']),
  ]) {
    t.deepEqual(typesOf(step), ['membershipChanged']);
    t.false(step.records[0]?.get('inForce'));
  }
  const size = cluster.leaves.length;
  const completed = cluster.configure(['n1', 'n2', 'n3', 'w1']);
  t.true(completed.records[0]?.get('inForce'));
  t.is(completed.records[0]?.get('order'), ordered.leaf);
  t.deepEqual(names(cluster), ['n1', 'n2', 'w1', 'n3']);
  t.is(cluster.stateMachine.membership().current.quorum, 3);
  t.true(cluster.measure('n3', factsOf(device, 'tsa1', 2, 0n, 'n3')).accepted);

  // Up to the record the first members publish; behind it, both memberships until it is attested.
  const before = cluster.stateMachine.checkpointPolicy(size);
  const after = cluster.stateMachine.checkpointPolicy(size + 1);
  t.is(before.membership, null);
  t.is(after.membership?.version, 1);
  t.is(after.previous, before);
});

test('an attestation with signature lines of strangers is refused', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', addNode('n3'));
  cluster.configure(['n1', 'n2', 'w1', 'n3']);
  const good = cluster.checkpointBy(['n1', 'n2', 'n3']);
  const note = readCheckpoint(good)?.note;
  if (note === undefined) throw new Error('unreachable');
  const { version } = cluster.stateMachine.membership().current;
  const padding = { name: 'nobody', keyId: '00000001', signature: new Uint8Array(1000) };
  const [line = padding] = note.signatures;
  for (const more of [padding, line]) {
    const padded = formatNote({ ...note, signatures: [...note.signatures, more] });
    const attested = cluster.propose('n1', { kind: 'membershipAttested', version, note: padded });
    t.is(attested.reason, 'ATTESTATION_WRONG');
  }
  t.true(cluster.propose('n1', { kind: 'membershipAttested', version, note: good }).accepted);
});

test('a change is attested by a checkpoint that old and new members suffice for; then the new ones are enough', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', addNode('n3'));
  cluster.configure(['n1', 'n2', 'w1', 'n3']);
  const stories: readonly (readonly [string, readonly string[], number?])[] = [
    ['too few of the old', ['n1', 'n3']],
    ['too few of the new', ['n1', 'n2']],
    ['before it came into force', ['n1', 'n2', 'n3'], cluster.leaves.length - 1],
  ];
  for (const [story, signers, size] of stories) {
    t.is(cluster.attest(signers, size).reason, 'ATTESTATION_WRONG', story);
    t.is(cluster.order('ada', addNode('n4')).reason, 'CHANGE_IN_PROGRESS', story);
  }
  const wrongVersion = {
    kind: 'membershipAttested',
    version: 7,
    note: cluster.checkpointBy(['n1', 'n2', 'n3']),
  } as const;
  t.is(cluster.propose('n1', wrongVersion).reason, 'ATTESTATION_WRONG');
  const attested = cluster.attest(['n1', 'n2', 'n3']);
  t.deepEqual(typesOf(attested), ['membershipAttested']);
  const again = cluster.attest(['n1', 'n2', 'w1', 'n3']);
  t.is(again.leaf, attested.leaf, 'a second one makes no second record');
  t.deepEqual(again.records, []);
  t.is(cluster.stateMachine.checkpointPolicy(cluster.leaves.length).previous, null);
  t.true(cluster.order('ada', addNode('n4')).accepted);
});

test('an addition that never completes can be withdrawn, and leaves the members unchanged', (t) => {
  const cluster = new Cluster();
  const ordered = cluster.order('ada', addNode('n3'));
  cluster.configure(['n1', 'n2', 'w1'], ['n3:staging']);
  const withdrawn = cluster.order('ada', removeNode('n3'));
  t.is(withdrawn.records[0]?.get('withdraws'), ordered.leaf);
  t.false(cluster.stateMachine.membership().pending);
  t.false(cluster.configure(['n1', 'n2', 'w1']).records[0]?.get('inForce'));
  t.is(cluster.stateMachine.membership().current.version, 0);
  t.is(cluster.propose('n3', { kind: 'checkpoint' }).reason, 'NODE_UNKNOWN');
  t.true(cluster.order('ada', addNode('n4')).accepted, 'nothing stands in the way of the next');
});

test('if an addition is withdrawn midway, consensus completes and reverts it without an anomaly', (t) => {
  const cluster = raised();
  const { version } = cluster.stateMachine.membership().current;
  const before = names(cluster);
  cluster.order('ada', addNode('n3'));
  cluster.configure(before, ['n3:staging']);
  t.true(cluster.order('ada', removeNode('n3')).accepted);
  const steps = [
    cluster.configure([...before, 'n3'], [], before),
    cluster.configure([...before, 'n3']),
    cluster.configure(before, [], [...before, 'n3']),
    cluster.configure(before),
  ];
  t.deepEqual(steps.flatMap(typesOf), Array(4).fill('membershipChanged'));
  t.is(cluster.stateMachine.membership().current.version, version, 'nobody became a member by it');
  t.is(cluster.propose('n3', { kind: 'checkpoint' }).reason, 'NODE_UNKNOWN');
  t.deepEqual(typesOf(cluster.configure([...before, 'n3'])), ['membershipAnomaly'], 'it is over');
  cluster.order('ada', addNode('n4'));
  cluster.configure(before, ['n4:staging']);
  cluster.order('ada', removeNode('n4'));
  const dropped = cluster.configure([...before.slice(1), 'n4']);
  t.deepEqual(typesOf(dropped), ['membershipAnomaly'], 'it excuses nobody’s removal');
});

test('a withdrawn node stays known until consensus has removed it, also after a restore from a snapshot', (t) => {
  const withdrawn = (cluster: Cluster): readonly string[] =>
    cluster.stateMachine.membership().withdrawn.map(({ id }) => id);
  const cluster = raised();
  const before = names(cluster);
  cluster.order('ada', addNode('n3'));
  cluster.order('ada', removeNode('n3'));
  t.deepEqual(withdrawn(cluster), ['n3'], 'a configuration with it may be under way');
  cluster.configure([...before, 'n3'], [], before);
  cluster.configure(before, [], [...before, 'n3']);
  cluster.restart();
  t.deepEqual(withdrawn(cluster), ['n3'], 'its vote may be needed for the last step');
  cluster.configure(before);
  t.deepEqual(withdrawn(cluster), []);
  cluster.order('ada', addNode('n3'));
  cluster.order('ada', removeNode('n3'));
  cluster.order('ada', addNode('n3'));
  cluster.configure([...before, 'n3']);
  t.deepEqual(withdrawn(cluster), [], 'it is a member now');
});

/** With a standby whose promotion is ordered. */
function promoting(): Cluster {
  const cluster = raised();
  cluster.order('ada', addNode('s1', 'nagoya', 'standby'));
  cluster.configure(['n1', 'n2', 'w1'], ['s1:standby']);
  cluster.attest(['n1', 'n2']);
  cluster.order('ada', promoteNode('s1'));
  return cluster;
}

test('a standby that dies during its promotion can be removed, and the members can change again', (t) => {
  const cluster = promoting();
  const { leaf } = cluster.steps.at(-1) ?? {};
  cluster.configure(['n1', 'n2', 'w1'], ['s1:staging']);
  t.is(cluster.order('ada', removeNode('n2')).reason, 'CHANGE_IN_PROGRESS', 'only the one that waits');
  const removed = cluster.order('ada', removeNode('s1'));
  t.is(removed.records[0]?.get('withdraws'), leaf);
  cluster.restart();
  t.deepEqual(typesOf(cluster.configure(['n1', 'n2', 'w1'])), ['membershipChanged']);
  t.deepEqual(names(cluster), ['n1', 'n2', 'w1']);
  t.true(cluster.attest(['n1', 'n2']).accepted);
  t.true(cluster.order('ada', addNode('n4')).accepted);
});

test('if a standby is removed during its promotion, consensus completes the step and removes it without an anomaly', (t) => {
  const cluster = promoting();
  const before = ['n1', 'n2', 'w1'] as const;
  const after = ['n1', 'n2', 'w1', 's1'] as const;
  cluster.configure(after, [], before);
  cluster.order('ada', removeNode('s1'));
  const steps = [cluster.configure(after), cluster.configure(before, [], after), cluster.configure(before)];
  t.deepEqual(steps.flatMap(typesOf), Array(3).fill('membershipChanged'));
  t.deepEqual(
    steps.map(({ records }) => records[0]?.get('inForce')),
    [false, false, true],
  );
});

test('an eighth voter, which consensus would refuse for ever, is refused when it is ordered', (t) => {
  const withSeven = (): Cluster => {
    const cluster = raised();
    const voters = ['n1', 'n2', 'w1'];
    for (const id of ['n3', 'n4', 'n5', 'n6']) {
      cluster.order('ada', addNode(id));
      voters.push(id);
      cluster.configure(voters);
      cluster.attest(voters);
    }
    cluster.order('ada', addNode('s1', 'nagoya', 'standby'));
    cluster.configure(voters, ['s1:standby']);
    cluster.attest(voters);
    return cluster;
  };
  const replace = (node: string): Order => ({
    command: 'replaceNode',
    node,
    member: memberOf('n8', 'nagoya'),
    reason: 'lost',
  });
  for (const act of [promoteNode('s1'), addNode('n7'), replace('s1')]) {
    const refused = withSeven().order('ada', act);
    t.is(refused.reason, 'TOO_MANY_MEMBERS', act.command);
    t.regex(detailOf(refused), /there would be 8 voters, consensus takes 7/);
  }
  t.true(withSeven().order('ada', replace('n3')).accepted, 'one for another');
  t.true(withSeven().order('ada', addNode('s2', 'nagoya', 'standby')).accepted, 'who does not vote');
});

test('the last full voter cannot be removed', (t) => {
  const withOne = (): Cluster => {
    const cluster = raised();
    const member = memberOf('w2', 'osaka', 'witness');
    cluster.order('ada', { command: 'replaceNode', node: 'n2', member, reason: 'lost' });
    cluster.configure(['n1', 'w1', 'w2']);
    cluster.attest(['n1', 'w1']);
    return cluster;
  };
  const refused = withOne().order('ada', removeNode('n1'));
  t.is(refused.reason, 'TOO_FEW_REMAIN');
  t.regex(detailOf(refused), /add a full member first/);
  t.true(withOne().order('ada', removeNode('w1')).accepted);
});

test('an invalid membership order is refused with its reason, is recorded, and changes nothing', (t) => {
  const stories: readonly (readonly [string, string, Order, string])[] = [
    ['an operator', 'olga', addNode('n3'), 'ROLE_NOT_ALLOWED'],
    ['a security officer', 'sven', removeNode('n2'), 'ROLE_NOT_ALLOWED'],
    ['a name that is there', 'ada', addNode('n2'), 'NAME_OR_KEY_USED'],
    ['a stranger leaves', 'ada', removeNode('n9'), 'MEMBER_UNKNOWN'],
    [
      'a stranger is replaced',
      'ada',
      { command: 'replaceNode', node: 'n9', member: memberOf('n3', 'x'), reason: '' },
      'MEMBER_UNKNOWN',
    ],
    ['a voter is promoted', 'ada', { command: 'promoteNode', node: 'n1' }, 'NOT_A_STANDBY'],
    ['a stranger is promoted', 'ada', { command: 'promoteNode', node: 'n9' }, 'MEMBER_UNKNOWN'],
    ['a name that consensus does not take', 'ada', addNode('N3'), 'MEMBER_NOT_ALLOWED'],
    ['a site without a name', 'ada', addNode('n3', ''), 'MEMBER_NOT_ALLOWED'],
    [
      'somebody else’s log key',
      'ada',
      { command: 'addNode', member: { ...memberOf('n3', 'x'), logKey: memberOf('n2', 'x').logKey } },
      'NAME_OR_KEY_USED',
    ],
    [
      'somebody else’s issuing key',
      'ada',
      { command: 'addNode', member: { ...memberOf('n3', 'x'), issuingKey: memberOf('n2', 'x').issuingKey } },
      'NAME_OR_KEY_USED',
    ],
    [
      'an issuing certificate of another key',
      'ada',
      {
        command: 'addNode',
        member: { ...memberOf('n3', 'x'), issuingCertificate: memberOf('n4', 'x').issuingKey },
      },
      'MEMBER_NOT_ALLOWED',
    ],
    [
      'a log key of low order',
      'ada',
      { command: 'addNode', member: { ...memberOf('n3', 'x'), logKey: new Uint8Array(32) } },
      'MEMBER_NOT_ALLOWED',
    ],
    [
      'another identity',
      'ada',
      { command: 'addNode', member: { ...memberOf('n3', 'x'), tlsIdentity: 'taa://taa.test/node/n4' } },
      'MEMBER_NOT_ALLOWED',
    ],
  ];
  for (const [story, signer, act, reason] of stories) {
    const cluster = new Cluster();
    const before = hex(cluster.stateMachine.snapshot());
    const step = cluster.order(signer, act);
    t.is(step.reason, reason, story);
    t.deepEqual(typesOf(step), ['refused'], story);
    const { pending, current } = cluster.stateMachine.membership();
    t.false(pending, story);
    t.is(current.version, 0, story);
    t.not(hex(cluster.stateMachine.snapshot()), before, 'the statement is used up');
  }
});

test('a change must leave enough sites, and enough of the present voters to attest it', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', removeNode('w1'));
  cluster.configure(['n1', 'n2']);
  cluster.attest(['n1', 'n2']);
  t.is(cluster.order('ada', removeNode('n2')).reason, 'TOO_FEW_SITES');
  t.is(
    cluster.order('ada', { command: 'replaceNode', node: 'n2', member: memberOf('n3', 'tokyo'), reason: '' })
      .reason,
    'TOO_FEW_SITES',
  );
  t.is(
    cluster.order('ada', { command: 'replaceNode', node: 'n2', member: memberOf('n4', 'nagoya'), reason: '' })
      .reason,
    'TOO_FEW_REMAIN',
    'of two members both must sign, and who has left signs no more',
  );
  t.true(cluster.order('ada', addNode('n4', 'nagoya')).accepted, 'a third one is the way out');
});

test('the only voter of the second site cannot be removed, because no checkpoint could be published', (t) => {
  const genesis = genesisOf();
  const members = genesis.members.map((member) =>
    member.id === 'n2' ? { ...member, site: 'tokyo' } : member,
  );
  const begun = (): Cluster => new Cluster({ ...genesis, members });
  const member = memberOf('w2', 'fukuoka', 'witness');
  const replace: Order = { command: 'replaceNode', node: 'w1', member, reason: 'old' };
  const refused = begun().order('ada', replace);
  t.is(refused.reason, 'TOO_FEW_REMAIN');
  t.regex(detailOf(refused), /fewer than the 2 sites .*; add a voter at another site first/);

  const cluster = begun();
  t.true(cluster.order('ada', addNode('n3', 'nagoya')).accepted, 'the way out');
  cluster.configure(['n1', 'n2', 'w1', 'n3']);
  cluster.attest(['n1', 'n2', 'w1', 'n3']);
  t.true(cluster.order('ada', replace).accepted);
  cluster.configure(['n1', 'n2', 'n3', 'w2']);
  t.true(cluster.attest(['n1', 'n2', 'n3']).accepted);
});

test('a replaced node’s open audits are voided, and its name and keys no longer count', (t) => {
  const cluster = withFour();
  const device = cluster.device('tsa1');
  cluster.measure('n2', factsOf(device, 'tsa1', 1, 0n, 'n2'));
  cluster.order('ada', {
    command: 'replaceNode',
    node: 'n2',
    member: memberOf('n4', 'osaka'),
    reason: 'lost',
  });
  t.is(cluster.audit(device, 1).outcome, null, 'only ordered');
  cluster.configure(['n1', 'n2', 'n3', 'w1'], ['n4:staging']);
  const step = cluster.configure(['n1', 'n3', 'w1', 'n4']);
  t.deepEqual(typesOf(step), ['membershipChanged', 'voided']);
  t.deepEqual(cluster.audit(device, 1).outcome, {
    kind: 'voided',
    leaf: cluster.leaves.length - 1,
    reason: 'NODE_REMOVED',
  });
  t.is(cluster.propose('n2', { kind: 'checkpoint' }).reason, 'NODE_UNKNOWN');
  cluster.attest(['n1', 'n3', 'w1', 'n4']);
  t.is(cluster.order('ada', addNode('n2')).reason, 'NAME_OR_KEY_USED', 'names are used once');
  const reborn = { ...memberOf('n5', 'osaka'), logKey: memberOf('n2', 'x').logKey };
  t.is(cluster.order('ada', { command: 'addNode', member: reborn }).reason, 'NAME_OR_KEY_USED', 'and keys');
  t.is(cluster.stateMachine.member('n2')?.site, 'osaka', 'certificates that it signed still name it');
});

test('a standby neither votes nor cosigns until it is promoted', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', addNode('s1', 'sapporo', 'standby'));
  t.true(cluster.configure(['n1', 'n2', 'w1'], ['s1:standby']).records[0]?.get('inForce'));
  const policy = cluster.stateMachine.checkpointPolicy(cluster.leaves.length);
  t.deepEqual(
    policy.nodes.map(({ name }) => name),
    ['n1', 'n2', 'w1'],
  );
  const device = cluster.device('tsa1');
  t.is(cluster.measure('s1', factsOf(device, 'tsa1', 1, 0n)).reason, 'NODE_IS_WITNESS');
  cluster.attest(['n1', 'n2']);
  t.true(cluster.order('ada', { command: 'promoteNode', node: 's1' }).accepted);
  t.false(cluster.configure(['n1', 'n2', 'w1'], ['s1:staging']).records[0]?.get('inForce'));
  t.true(cluster.configure(['n1', 'n2', 'w1', 's1']).records[0]?.get('inForce'));
  t.is(cluster.stateMachine.membership().current.members.at(-1)?.kind, 'full');
});

test('a consensus change without an order is recorded as an anomaly, and makes nobody a member', (t) => {
  const stories: readonly (readonly [string, (cluster: Cluster) => ReturnType<Cluster['configure']>])[] = [
    ['a stranger votes', (cluster) => cluster.configure(['n1', 'n2', 'w1', 'x9'])],
    ['a stranger learns', (cluster) => cluster.configure(['n1', 'n2', 'w1'], ['x9:standby'])],
    ['a voter is dropped', (cluster) => cluster.configure(['n1', 'n2'])],
    ['old voters that never were', (cluster) => cluster.configure(['n1', 'n2', 'w1'], [], ['n1'])],
    [
      'another one than was ordered',
      (cluster) => {
        cluster.order('ada', addNode('n3'));
        return cluster.configure(['n1', 'n2', 'w1', 'x9']);
      },
    ],
  ];
  for (const [story, act] of stories) {
    const cluster = new Cluster();
    const step = act(cluster);
    t.deepEqual(typesOf(step), ['membershipAnomaly'], story);
    t.is(eventsOf(step, 'membershipAnomaly').length, 1, story);
    t.deepEqual(names(cluster), ['n1', 'n2', 'w1'], story);
    t.is(cluster.propose('x9', { kind: 'checkpoint' }).reason, 'NODE_UNKNOWN', story);
  }
});

test('the first leader records the members’ data directories, without changing the membership', (t) => {
  const cluster = new Cluster();
  t.is(cluster.stateMachine.membership().configuration, null);
  const step = cluster.configure(['n1', 'n2', 'w1']);
  t.deepEqual(typesOf(step), ['membershipChanged']);
  const { configuration, current } = cluster.stateMachine.membership();
  t.is(current.version, 0);
  t.is(configuration?.index, cluster.index);
  t.deepEqual(configuration?.incarnations.get('n2'), directoryOf('n2'));
});

test('raising the version waits for the program of a node that is being added', (t) => {
  const cluster = new Cluster();
  const started = (node: string, supports: number) =>
    cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '1', supports });
  for (const node of ['n1', 'n2', 'w1']) started(node, 2);
  cluster.order('ada', addNode('n3'));
  started('n3', 1);
  t.is(cluster.order('ada', { command: 'raiseVersion', version: 2 }).reason, 'VERSION_NOT_ALLOWED');
});

test('a snapshot restores the same state at every step of a change, and an older one restores the founding members', (t) => {
  const device = 'tsa1';
  const steps: readonly ((cluster: Cluster) => unknown)[] = [
    (cluster) => cluster.configure(['n1', 'n2', 'w1']),
    (cluster) => cluster.order('ada', addNode('n3')),
    (cluster) => cluster.configure(['n1', 'n2', 'w1'], ['n3:staging']),
    (cluster) => cluster.configure(['n1', 'n2', 'w1', 'n3']),
    (cluster) => cluster.attest(['n1', 'n2', 'n3']),
    (cluster) => cluster.order('ada', removeNode('n2')),
    (cluster) => cluster.device(device),
    (cluster) => cluster.configure(['n1', 'w1', 'n3']),
    (cluster) => cluster.attest(['n1', 'w1', 'n3']),
  ];
  const straight = new Cluster();
  const restarted = new Cluster();
  for (const [i, step] of steps.entries()) {
    step(straight);
    step(restarted);
    restarted.restart();
    t.is(hex(restarted.stateMachine.snapshot()), hex(straight.stateMachine.snapshot()), `step ${i}`);
    for (let size = 1; size <= straight.leaves.length; size++) {
      t.deepEqual(
        restarted.stateMachine.checkpointPolicy(size),
        straight.stateMachine.checkpointPolicy(size),
      );
    }
  }
  t.deepEqual(restarted.leaves.map(hex), straight.leaves.map(hex));
});

test('a verifier who has only the genesis follows the same changes to the same policy', (t) => {
  const cluster = withFour();
  cluster.order('ada', {
    command: 'replaceNode',
    node: 'n2',
    member: memberOf('n4', 'osaka'),
    reason: 'lost',
  });
  cluster.configure(['n1', 'n3', 'w1', 'n4']);
  const trust = membershipTrust(cluster.genesis);
  const size = cluster.leaves.length;
  const joint = followMembership(cluster.stateMachine.membershipSteps(size), trust, deps.verifier);
  if (!joint.ok) throw new Error(joint.detail);
  t.deepEqual(joint.policy, cluster.stateMachine.checkpointPolicy(size));
  t.true(verifyCheckpoint(cluster.checkpointBy(['n1', 'n3', 'w1']), joint.policy, deps.verifier).ok);
  cluster.attest(['n1', 'n3', 'w1', 'n4']);
  const later = cluster.leaves.length;
  const followed = followMembership(cluster.stateMachine.membershipSteps(later), trust, deps.verifier);
  if (!followed.ok) throw new Error(followed.detail);
  t.deepEqual(followed.policy, cluster.stateMachine.checkpointPolicy(later));
  t.deepEqual([...possibleMeasurers(followed.policy)].sort(), ['n1', 'n3', 'n4', 'w1']);
  t.deepEqual(cluster.stateMachine.membershipSteps(3), [], 'a checkpoint of before needs no step');
});

test('a verifier does not follow membership orders that were refused or wrongly signed', (t) => {
  const cluster = withFour();
  const steps = cluster.stateMachine.membershipSteps(cluster.leaves.length);
  const [step] = steps;
  if (step === undefined) throw new Error('no step');
  const trust = membershipTrust(cluster.genesis);
  const stray = cluster.signed('ada', addNode('x9'));
  const byOlga = cluster.signed('olga', addNode('x9'));
  const elsewhere = cluster.signed('ada', addNode('x9'), { cluster: 'other.test' });
  const unreadable = cluster.signed('ada', { command: 'raiseVersion', version: 2 });
  const note = cluster.checkpointBy(['n1', 'n2', 'n3']);
  const byEd25519 = signLine(keyOf('ada'), orderToBeSigned(step.order.statement));
  const stories: readonly (readonly [string, Parameters<typeof followMembership>[0], RegExp])[] = [
    ['never attested', [step, { order: stray, note }], /its checkpoint does not hold \(otherMembership\)/],
    ['in place of the one that was', [{ order: stray, note: step.note }], /otherMembership/],
    ['not by an administrator', [{ order: byOlga, note }], /olga, who signed it, is not an administrator/],
    ['of another cluster', [{ order: elsewhere, note }], /other.test/],
    ['no order about members', [{ order: unreadable, note }], /cannot be read/],
    [
      'altered',
      [{ ...step, order: { ...step.order, signature: new Uint8Array(32) } }],
      /signature of ada is wrong/,
    ],
    [
      'a weak algorithm',
      [{ ...step, order: { ...step.order, algorithm: 'ed25519', signature: byEd25519 } }],
      /signature of ada is wrong/,
    ],
    ['twice', [step, step], /NAME|name or a key/],
    ['unattested in the middle', [{ ...step, note: null }, step], /attested by no checkpoint/],
    ['attested by nothing readable', [{ ...step, note: new Uint8Array(3) }], /malformed/],
  ];
  for (const [story, given, detail] of stories) {
    const followed = followMembership(given, trust, deps.verifier);
    if (followed.ok) t.fail(story);
    else t.regex(followed.detail, detail, story);
  }
});

test('membership changes are limited to as many as a receipt can carry', (t) => {
  const last = { ...membershipOfGenesis(genesisOf()), version: MAX_MEMBERSHIP_VERSION };
  const change = changeMembership(last, { command: 'addNode', member: memberOf('n3', 'x') });
  t.false(change.ok);
  t.is(change.ok ? '' : change.fault, 'TOO_MANY_CHANGES');
});

test('a membership order has the same effect whichever node carried it', (t) => {
  const made = ['n1', 'n2'].map((carrier) => {
    const cluster = new Cluster();
    cluster.order('ada', addNode('n3'), { carrier });
    cluster.configure(['n1', 'n2', 'w1', 'n3']);
    return cluster.stateMachine.membership().current;
  });
  t.deepEqual(made[0], made[1]);
  t.deepEqual(
    bootstrapStateMachine(genesisOf(), deps).authority.membership().current,
    membershipOfGenesis(genesisOf()),
  );
});
