/** Tests the SDK's list of the cluster's members and their addresses. In the fixture, node n4 replaces node n2. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { Directory, type DirectoryOptions } from '#sdk/core/directory.js';
import { historyOf } from '#evidence/members/member-history.js';
import { encode } from '#base/cbor.js';
import { leafHash } from '#evidence/log/merkle.js';
import { policyOfMembership } from '#evidence/members/membership.js';
import { encodeRecordProof } from '#evidence/log/record-proof.js';
import { rootKeyHash } from '#evidence/roots.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';

const fixture = new MembersFixture();
const replaced = historyOf([fixture.step()]);
const unchanged = historyOf([]);
const hints = (...nodes: string[]) => nodes.map((node) => ({ node, address: `${node}.hint:1` }));

const directoryWith = (change: Partial<DirectoryOptions> = {}): Directory =>
  new Directory({
    genesis: fixture.genesis,
    verifier: nodeVerifier,
    endpoints: [{ node: 'n2', address: 'n2.configured:1' }],
    discover: true,
    isAddress: (text) => text.includes(':'),
    ...change,
  });

test('members are learnt, a removed one is dropped although it is configured, and a restart forgets nothing', (t) => {
  const directory = directoryWith();
  directory.learn(unchanged, hints('n1', 'n3'));
  t.deepEqual(directory.nodes, ['n2', 'n1', 'n3']);
  directory.learn(replaced, hints('n4'));
  t.deepEqual(directory.endpoints, hints('n1', 'n3', 'n4'));
  t.deepEqual(directory.tlsKeyOf('n4'), fixture.n4.tlsKey);
  const restarted = directoryWith();
  t.true(restarted.restore(directory.encode()));
  t.deepEqual(restarted.endpoints, directory.endpoints);
  t.deepEqual(restarted.tlsKeyOf('n4'), fixture.n4.tlsKey);
});

for (const [what, history] of [
  ['no history', unchanged],
  ['an order that no checkpoint attests', historyOf([{ order: fixture.replaceOrder, note: null }])],
  ['a checkpoint of too few members', historyOf([fixture.step(['n1', 'n4'])])],
  ['bytes that are no history', Uint8Array.of(1, 2, 3)],
] as const)
  test(`an address with ${what} makes nobody a member`, (t) => {
    const directory = directoryWith();
    directory.learn(history, hints('n4'));
    t.deepEqual(directory.nodes, ['n2']);
  });

test('an older history does not bring a removed member back', (t) => {
  const directory = directoryWith();
  directory.learn(replaced, hints('n4'));
  directory.learn(unchanged, hints('n2'));
  t.deepEqual(directory.nodes, ['n4']);
});

test('a configured address wins over a hint, also when it fails', (t) => {
  const directory = directoryWith();
  directory.learn(unchanged, hints('n2'));
  directory.failed('n2', 'n2.configured:1');
  t.is(directory.addressOf('n2'), 'n2.configured:1');
});

test('a hint is tried when the confirmed address fails, and cannot erase it', (t) => {
  const directory = directoryWith({ endpoints: [{ node: 'n1', address: 'first:1', hint: true }] });
  directory.confirm('n1', 'first:1');
  directory.learn(unchanged, [{ node: 'n1', address: 'false:1' }]);
  t.is(directory.addressOf('n1'), 'first:1');
  directory.failed('n1', 'first:1');
  directory.failed('n1', 'first:1');
  t.is(directory.addressOf('n1'), 'false:1', 'two calls that failed together count once');
  directory.learn(unchanged, [{ node: 'n1', address: 'moved:1' }]);
  directory.failed('n1', 'moved:1');
  t.is(directory.addressOf('n1'), 'first:1');
  directory.confirm('n1', 'moved:1');
  t.is(directory.addressOf('n1'), 'moved:1');
});

test('a hint that is no address is ignored', (t) => {
  const directory = directoryWith();
  directory.learn(unchanged, [{ node: 'n1', address: 'nonsense' }]);
  t.deepEqual(directory.nodes, ['n2']);
});

test('without discovery no node is added, and a removed one is still dropped', (t) => {
  const directory = directoryWith({ endpoints: hints('n1', 'n2'), discover: false });
  directory.learn(replaced, hints('n3', 'n4'));
  t.deepEqual(directory.nodes, ['n1']);
});

test('a stored directory that is damaged, or of another cluster, is refused as a whole', (t) => {
  const directory = directoryWith();
  directory.learn(replaced, hints('n1', 'n4'));
  const stored = directory.encode();
  t.false(directoryWith().restore(stored.subarray(0, -1)));
  const stranger = directoryWith({ genesis: new MembersFixture().genesis });
  t.false(stranger.restore(stored));
  t.deepEqual(stranger.nodes, ['n2']);
});

test('a root is distrusted only by a published record of that order, and stays so after a restart', (t) => {
  const second = genesisFixture().rootDer;
  const genesis = { ...fixture.genesis, trustAnchors: [fixture.base.rootDer, second] };
  const recordOf = (type: string): Uint8Array =>
    encode({ v: 1, type, key: rootKeyHash(fixture.base.rootDer) });
  const proofOf = (leaf: Uint8Array, signers: readonly string[], inTree = leaf): Uint8Array => {
    const checkpoint = fixture.note(policyOfMembership(fixture.first), 1, leafHash(inTree), signers);
    return encodeRecordProof({ checkpoint, members: [], record: { leaf, index: 0, path: [] } });
  };
  const order = recordOf('rootDistrusted');
  const other = recordOf('keyDestroyed');
  const directory = directoryWith({ genesis });
  const quorum = ['n1', 'n2'];
  for (const wrong of [proofOf(order, ['n1']), proofOf(other, quorum), proofOf(order, quorum, other), order])
    t.false(directory.distrust(wrong));
  t.is(directory.remainingRoots, null);
  t.true(directory.distrust(proofOf(order, quorum)));
  t.false(directory.distrust(proofOf(order, ['n2', 'n3'])));
  const restarted = directoryWith({ genesis });
  t.true(restarted.restore(directory.encode()));
  t.deepEqual(restarted.remainingRoots, [second]);
});
