/** Tests `taactl node …` without a running node: the input that is refused before an order is signed, and how responses are interpreted. */

import test from 'ava';
import { stringify } from 'yaml';
import { memberRows, survivalOf } from '../../../../cmd/taactl/commands/node/list.js';
import { encodePem } from '#platform/pki/pem.js';
import { signGenesis } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';
import { isOneSentence, taactl } from '../../../support/taactl/run.js';
import { twoNodes } from '../../../support/taactl/two-nodes.js';
import type { Status } from '#operations/cluster-client/messages.js';

test('node add refuses an invalid address before the order is signed', async (t) => {
  for (const address of [
    'nonsense',
    '192.0.2.40',
    '192.0.2.40:',
    '192.0.2.40:0',
    '192.0.2.40:70000',
    '::1:7401',
  ]) {
    for (const command of [['add'], ['replace', 'osaka', '--reason', 'lost']]) {
      const ran = await taactl(['node', ...command, 'member.yaml', '--address', address]);
      t.is(ran.code, 2, ran.err);
      t.regex(ran.err, /--address: .* is not host:port/);
      t.true(isOneSentence(ran.err));
    }
  }
  const reachable = await taactl(['node', 'add', 'member.yaml', '--address', '[2001:db8::1]:7401']);
  t.regex(reachable.err, /--endpoints is missing/, 'the next thing that is looked at');
});

test('only node replace and node remove advise --force', async (t) => {
  const { first, ask, file } = await twoNodes(t);
  const { base, n4 } = new MembersFixture();
  const genesis = signGenesis(base.genesis, base.admin);
  // By its status, this node leads and hears of no other.
  first.backend.admin.genesis = () => genesis;
  const member = stringify({
    identity: n4.tlsIdentity,
    site: n4.site,
    kind: n4.kind,
    logKey: Buffer.from(n4.logKey).toString('base64'),
    issuingCertificate: encodePem('CERTIFICATE', n4.issuingCertificate),
  });
  const added = await ask('node', 'add', file('member.yaml', member), '--address', '192.0.2.4:7401');
  t.regex(added.err, /^taactl: TOO_FEW_SIGN: .* until n2 or n3 is back.* replace it before the others\n$/);
  const removed = await ask('node', 'remove', 'n2', '--reason', 'lost');
  t.regex(removed.err, /TOO_FEW_SIGN: .* until n3 is back.*; --force gives the order anyway\n$/);
});

test('a command that removes a member waits for a leader', async (t) => {
  const { first, second, ask } = await twoNodes(t);
  const { base } = new MembersFixture();
  let leader = '';
  for (const { backend } of [first, second]) {
    backend.admin.genesis = () => signGenesis(base.genesis, base.admin);
    const status = backend.admin.status.bind(backend.admin);
    const role = () =>
      leader === 'n1' && backend === first.backend ? 'RAFT_ROLE_LEADER' : 'RAFT_ROLE_FOLLOWER';
    backend.admin.status = () => ({ ...status(), role: role(), leader });
  }
  const remove = () => ask('node', 'remove', 'n2', '--reason', 'lost');
  const refused = await remove();
  t.is(refused.code, 3);
  t.regex(refused.err, /^taactl: NO_QUORUM: there is no leader, .*; --force gives the order anyway\n$/);
  t.true(isOneSentence(refused.err));
  const later = remove();
  setTimeout(() => {
    leader = 'n1';
  }, 700);
  t.regex((await later).err, /TOO_FEW_SIGN: .* until n3 is back/);
});

test('after a recovery, a refused addition names what to wait for, and not the lost nodes', async (t) => {
  const { first, ask, file } = await twoNodes(t);
  const { base, n4 } = new MembersFixture();
  first.backend.admin.genesis = () => signGenesis(base.genesis, base.admin);
  const { admin } = first.backend;
  const status = admin.status.bind(admin);
  const nagoya = {
    ...status().nodes[0],
    node: 'n1',
    inForce: true,
    kind: 'full',
  } as ReturnType<typeof status>['nodes'][number];
  first.backend.admin.status = () => ({
    ...status(),
    nodes: [nagoya],
    membershipVersion: '1',
    membershipAttested: false,
  });
  first.clockState = 'acquiring';
  const member = stringify({
    identity: n4.tlsIdentity,
    site: n4.site,
    kind: n4.kind,
    logKey: Buffer.from(n4.logKey).toString('base64'),
    issuingCertificate: encodePem('CERTIFICATE', n4.issuingCertificate),
  });
  const add = () => ask('node', 'add', file('member.yaml', member), '--address', '192.0.2.4:7401');
  const early = await add();
  t.is(early.code, 1);
  t.regex(early.err, /CHANGE_IN_PROGRESS: .*wait for the clock of n1 \(acquiring\); taactl clock status/);
  t.notRegex(early.err, /n2|n3|back/);
  first.clockState = 'synchronised';
  t.regex((await add()).err, /takes a few seconds; then repeat the order/);
});

test('a version that is not a number is a usage error', async (t) => {
  for (const version of ['abc', '1.5', '0']) {
    const ran = await taactl(['node', 'raise-version', version]);
    t.is(ran.code, 2);
    t.regex(ran.err, /the version must be a whole number/);
  }
});

test('a node that says that its log is damaged is suspect, although its leader has noticed nothing', (t) => {
  const rows = ['tokyo', 'osaka'].map((node) => ({ node, suspect: false, matchIndex: 7n }));
  const answer = (node: string, role: string, impairments: readonly string[]) => ({
    node,
    value: { node, role, impairments, lastIndex: 9n, nodes: rows } as unknown as Status,
  });
  const leader = answer('tokyo', 'leader', []);
  const damaged = answer('osaka', 'follower', ['LOG_SUSPECT']);
  const seen = memberRows(leader.value, [leader, damaged]);
  t.deepEqual(
    seen.map(({ node, suspect, lag }) => [node, suspect, lag]),
    [
      ['tokyo', false, 2n],
      ['osaka', true, 2n],
    ],
  );
});

test('without a leader, node list does not say whether a site may fail', (t) => {
  const view = (
    role: string,
    leader: string,
    criticalSites: readonly string[] = [],
    service: unknown = null,
  ) => survivalOf({ role, leader, criticalSites, service } as unknown as Status);
  t.is(view('candidate', ''), 'unknown: nobody leads');
  t.is(view('follower', 'tokyo'), 'unknown: the leader did not answer');
  t.is(view('leader', 'tokyo'), 'yes, any');
  t.is(
    view('leader', 'tokyo', [], {
      connected: 1,
      reach: [{ node: 'osaka', reached: 0, failed: 0 }],
    }),
    'yes, if the TSAs can reach osaka, which is not checked',
  );
  t.is(view('leader', 'tokyo', ['osaka', 'fukuoka']), 'no: the loss of osaka or fukuoka stops the service');
});
