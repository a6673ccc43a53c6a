/** Tests the recovery after most members are lost for good: when one member may continue alone, the cluster's state afterwards, and what a verifier sees. */

import test from 'ava';
import { followMembership, membershipTrust } from '#evidence/members/membership-chain.js';
import { recoverySignaturesFault, decodeRecovery } from '#evidence/members/recovery.js';
import { policyOfMembership } from '#evidence/members/membership.js';
import { verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { hex } from '../../../support/evidence/random.js';
import {
  Cluster,
  deps,
  detailOf,
  factsOf,
  memberOf,
  typesOf,
} from '../../../support/state-machine/cluster.js';
import {
  recoveryCommand,
  personKey,
  raised,
  recoveryFile,
} from '../../../support/state-machine/people-story.js';

const recover = (cluster: Cluster, options: Parameters<typeof recoveryFile>[1] = {}, carrier = 'n1') =>
  cluster.propose(carrier, recoveryCommand(cluster, options));

const memberNames = (cluster: Cluster): readonly string[] =>
  cluster.stateMachine.membership().current.members.map(({ id }) => id);

function recovered(): Cluster {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  recover(cluster);
  cluster.configure(['n1']);
  return cluster;
}

test('after a recovery the survivor continues alone, voids the audits of lost nodes, and accepts new members', (t) => {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  const device = cluster.device('tsa1');
  cluster.measure('n2', factsOf(device, 'tsa1', 1, 0n, 'n2'));
  const step = recover(cluster);
  t.like(typesOf(step), ['recovery', 'stopOrder', 'voided']);
  t.deepEqual(step.records[0]?.get('lost'), ['n2', 'w1']);
  t.deepEqual(memberNames(cluster), ['n1', 'n2', 'w1'], 'in force only by the configuration behind it');
  t.deepEqual(typesOf(cluster.configure(['n1'])), ['membershipChanged']);
  t.deepEqual(memberNames(cluster), ['n1']);
  t.is(cluster.stateMachine.audit(device, 1)?.outcome?.kind, 'voided');
  const { current } = cluster.stateMachine.membership();
  t.deepEqual([current.quorum, current.distinctSites], [1, 1]);
  t.true(cluster.attest(['n1']).accepted);
  for (const [id, site, quorum, sites] of [
    ['n4', 'osaka', 2, 2],
    ['n5', 'nagoya', 2, 2],
  ] as const) {
    t.true(cluster.order('ada', { command: 'addNode', member: memberOf(id, site) }).accepted);
    cluster.configure([...memberNames(cluster), id]);
    t.true(cluster.attest(['n1', 'n4', 'n5']).accepted);
    const after = cluster.stateMachine.membership().current;
    t.deepEqual([after.quorum, after.distinctSites], [quorum, sites]);
  }
  t.is(
    cluster.order('ada', { command: 'addNode', member: memberOf('n2', 'osaka') }).reason,
    'NAME_OR_KEY_USED',
  );
});

test('a recovery needs an administrator’s order, and the log keys of a checkpoint quorum', (t) => {
  const stories: readonly (readonly [string, Parameters<typeof recoveryFile>[1], RegExp])[] = [
    ['too few', { signers: ['n1'] }, /2 keys from 2 sites, it carries 1 from 1/],
    ['one twice', { signers: ['n1', 'n1'] }, /carries 1 from 1/],
    ['nobody', { signers: [] }, /carries 0 from 0/],
    ['a stranger', { signers: ['n1', 'n2', 'x9'] }, /x9, whose key signed, is not a member/],
    ['other keys', { forged: true }, /signature with the key of n1 is wrong/],
    ['not ordered by an administrator', { by: 'olga' }, /olga, who signed it, is not an administrator/],
    ['with another key', { key: personKey('ada') }, /signature of ada is wrong/],
    ['another cluster', { cluster: 'other.test' }, /another cluster, other.test/],
    ['a witness alone', { node: 'w1' }, /w1 is a witness/],
    ['another node', { node: 'n2' }, /it is for n2/],
    ['another log', { lastIndex: 7 }, /a log that ends at entry 7/],
    ['no member', { node: 'x9' }, /x9 is not a member/],
  ];
  for (const [story, options, detail] of stories) {
    const cluster = new Cluster();
    cluster.configure(['n1', 'n2', 'w1']);
    const step = recover(cluster, options, options?.node === 'w1' ? 'w1' : 'n1');
    t.is(step.reason, 'RECOVERY_NOT_ALLOWED', story);
    t.regex(detailOf(step), detail, story);
    t.deepEqual(memberNames(cluster), ['n1', 'n2', 'w1']);
  }
  const cluster = new Cluster();
  t.is(cluster.propose('n1', { kind: 'recovery', file: new Uint8Array(9) }).reason, 'MALFORMED');
});

test('a standby that is the only survivor becomes a voting member', (t) => {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  cluster.order('ada', { command: 'addNode', member: memberOf('s1', 'sapporo', 'standby') });
  cluster.configure(['n1', 'n2', 'w1'], ['s1:standby']);
  cluster.attest(['n1', 'n2']);
  t.is(recover(cluster, { node: 's1', signers: ['n1'] }, 's1').reason, 'RECOVERY_NOT_ALLOWED');
  t.true(
    recover(cluster, { node: 's1', signers: ['n1', 'n2'] }, 's1').accepted,
    'its own key allows nothing',
  );
  cluster.configure(['s1']);
  const [survivor] = cluster.stateMachine.membership().current.members;
  t.deepEqual([survivor?.id, survivor?.kind], ['s1', 'full']);
  t.true(cluster.propose('s1', { kind: 'checkpoint' }).accepted);
});

test('applying a recovery file a second time does nothing', (t) => {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  const command = recoveryCommand(cluster);
  t.true(cluster.propose('n1', command).accepted);
  cluster.configure(['n1']);
  t.is(cluster.propose('n1', command).reason, 'RECOVERY_NOT_ALLOWED');
});

test('a recovery works even while a change of members is unfinished or not yet attested', (t) => {
  const pending = new Cluster();
  pending.configure(['n1', 'n2', 'w1']);
  pending.order('ada', { command: 'addNode', member: memberOf('n3', 'nagoya') });
  t.true(recover(pending).accepted);
  pending.configure(['n1']);
  t.deepEqual(memberNames(pending), ['n1']);

  const unattested = new Cluster();
  unattested.configure(['n1', 'n2', 'w1']);
  unattested.order('ada', { command: 'addNode', member: memberOf('n3', 'nagoya') });
  unattested.configure(['n1', 'n2', 'w1', 'n3']);
  t.is(recover(unattested).reason, 'RECOVERY_NOT_ALLOWED', 'four members need three keys');
  t.true(recover(unattested, { signers: ['n1', 'n2', 'n3'] }).accepted);
  unattested.configure(['n1']);
  unattested.attest(['n1']);
  const steps = unattested.stateMachine.membershipSteps(unattested.leaves.length);
  const followed = followMembership(steps, membershipTrust(unattested.genesis), deps.verifier);
  if (!followed.ok) throw new Error(followed.detail);
  t.deepEqual(
    followed.recoveries.map(({ version, node }) => [version, node]),
    [[2, 'n1']],
  );
});

test('a recovery after an unattested change also needs the keys of the previous members', (t) => {
  const replaced = (): Cluster => {
    const cluster = raised();
    cluster.configure(['n1', 'n2', 'w1']);
    const member = memberOf('n4', 'osaka');
    cluster.order('ada', { command: 'replaceNode', node: 'n2', member, reason: 'lost' });
    cluster.configure(['n1', 'w1', 'n4']);
    return cluster;
  };
  const refused = recover(replaced(), { signers: ['n1', 'n4'] });
  t.is(refused.reason, 'RECOVERY_NOT_ALLOWED');
  t.regex(detailOf(refused), /previous members/);
  t.true(recover(replaced(), { signers: ['n1', 'n2', 'n4'] }).accepted);
});

test('a verifier with only the genesis follows and reports a recovery, and refuses one with too few signatures', (t) => {
  const cluster = recovered();
  cluster.attest(['n1']);
  cluster.order('ada', { command: 'addNode', member: memberOf('n4', 'osaka') });
  cluster.configure(['n1', 'n4']);
  cluster.attest(['n1', 'n4']);
  const size = cluster.leaves.length;
  const trust = membershipTrust(cluster.genesis);
  const steps = cluster.stateMachine.membershipSteps(size);
  const followed = followMembership(steps, trust, deps.verifier);
  if (!followed.ok) throw new Error(followed.detail);
  t.deepEqual(followed.policy, cluster.stateMachine.checkpointPolicy(size));
  t.true(verifyCheckpoint(cluster.checkpointBy(['n1', 'n4']), followed.policy, deps.verifier).ok);
  t.deepEqual(followed.recoveries, [
    {
      version: 1,
      node: 'n1',
      lastIndex: 1,
      reason: 'the sites of n2 and w1 burnt down',
      orderedBy: 'ada',
      allowedBy: ['n1', 'n2'],
    },
  ]);
  const [step, later] = steps;
  if (step?.allowed === undefined || later === undefined) throw new Error('no recovery');
  const { allowed, ...bare } = step;
  const forgeries: readonly (readonly [string, Parameters<typeof followMembership>[0], RegExp])[] = [
    ['without the members', [bare, later], /cannot be read/],
    ['with one member', [{ ...bare, allowed: allowed.slice(1) }, later], /carries 1/],
    ['nobody else signs for the survivor', [{ ...step, note: null }, later], /attested by no checkpoint/],
    ['an order that is none', [{ ...later, allowed }, later], /key of n1 is wrong/],
  ];
  for (const [story, given, detail] of forgeries) {
    const verdict = followMembership(given, trust, deps.verifier);
    if (verdict.ok) t.fail(story);
    else t.regex(verdict.detail, detail, story);
  }
});

test('a recovered cluster’s state survives a snapshot', (t) => {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  const straight = [() => recover(cluster), () => cluster.configure(['n1']), () => cluster.attest(['n1'])];
  for (const step of straight) {
    step();
    const before = hex(cluster.stateMachine.snapshot());
    cluster.restart();
    t.is(hex(cluster.stateMachine.snapshot()), before);
  }
});

test('a recovery file with too few signatures is reported with the number of keys and sites needed', (t) => {
  const cluster = new Cluster();
  const recovery = decodeRecovery(recoveryFile(cluster, { signers: ['n1'] }));
  const policy = policyOfMembership(cluster.stateMachine.membership().current);
  t.regex(String(recoverySignaturesFault(recovery, policy, deps.verifier)), /2 keys from 2 sites/);
});
