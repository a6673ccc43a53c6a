/** Tests the gRPC searches of the log. If a token list is missing from a response, its tokens count as unrecorded, so no limit may hide a list. */

import test, { type ExecutionContext } from 'ava';
import { concat } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { MINUTE } from '#base/time/types.js';
import { encodeDeviceReport } from '#evidence/device-reports.js';
import type { FindEntriesRequest } from '#platform/wire/gen/taa/v1/FindEntriesRequest.js';
import type { FindEntriesResponse__Output } from '#platform/wire/gen/taa/v1/FindEntriesResponse.js';
import type { GetTrendRequest } from '#platform/wire/gen/taa/v1/GetTrendRequest.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { RpcLimits } from '#rpc/limits.js';
import { answerOf, clusterId, startFake } from '../../../support/rpc/fake-node.js';
import { TwoSubscribers } from '../../../support/rpc/two-subscribers.js';

const MIB = 1 << 20;
const OF_DEVICE = { type: 'tokenList', device: 'd-1' };
const hashOf = (token: number): Uint8Array => sha256(Uint8Array.of(token));

/** The record of a list of these tokens, which all claim this time. */
function list(time: number, tokens: readonly number[], { device = 'd-1', padding = 0 } = {}): Uint8Array {
  const at = BigInt(time);
  const hashes = concat(tokens.map(hashOf));
  const report = { report: 'tokenList', at, earliest: at, latest: at, hashes } as const;
  const statement = encodeDeviceReport(clusterId, device, report);
  const signed = { device, statement, key: new Uint8Array(32), count: tokens.length };
  const window = { time: at, since: at, until: at };
  return encode({ v: 1, type: 'tokenList', ...signed, ...window, padding: new Uint8Array(padding) });
}

const searchFor = (token: number, time: number) => ({ fromTaiNs: time, toTaiNs: time, hash: hashOf(token) });
const repeated = <T>(length: number, value: T): T[] => Array.from({ length }, () => value);

/** A node whose log has these leaves from index 3 on, and an auditor who searches it. */
async function logWith(t: ExecutionContext, leaves: readonly Uint8Array[], limits: Partial<RpcLimits> = {}) {
  const { node, client } = await startFake(t, { limits });
  for (const leaf of leaves) node.append(leaf);
  const service = client('taa.v1.LogService', 'administration', ['auditor', 'eve']);
  const ask = (request: FindEntriesRequest) =>
    answerOf<FindEntriesResponse__Output>((done) => service.FindEntries(request, done));
  const find = async (request: FindEntriesRequest) => {
    const answer = await ask({ ...OF_DEVICE, ...request });
    if (answer instanceof RpcError) throw answer;
    return {
      entries: answer.entries.map(({ index }) => Number(index)),
      proven: answer.entries.filter(({ path }) => path.length > 0).map(({ index }) => Number(index)),
      matches: answer.tokenMatches.map((match) => match.leaves.map(Number)),
      next: Number(answer.next),
      size: Number(answer.size),
    };
  };
  return { node, service, ask, find };
}

const fewLists = [
  list(10, [1, 2]),
  list(10, [3]),
  list(10, [1], { device: 'd-2' }),
  list(20, [4]),
  list(10, [1]),
];

test('a search for a token finds the lists of its device and period that hold it', async (t) => {
  const { find } = await logWith(t, fewLists);
  const period = { tokensFromTaiNs: 10, tokensToTaiNs: 10, count: 256 };
  t.deepEqual((await find(period)).entries, [3, 4, 7]);
  t.deepEqual((await find({ tokensToTaiNs: 10, count: 256 })).entries, [3, 4, 7]);
  t.deepEqual((await find({ ...period, tokensToTaiNs: 20 })).entries, [3, 4, 6, 7]);
  t.deepEqual((await find({ ...period, tokenHash: hashOf(1) })).entries, [3, 7]);
  t.deepEqual((await find({ ...period, tokenHash: hashOf(4) })).entries, []);
});

test('a search for many tokens answers each in its place, and sends each list that holds one once', async (t) => {
  const { find } = await logWith(t, fewLists);
  const tokens = [searchFor(4, 20), searchFor(1, 10), searchFor(9, 10), searchFor(2, 10)];
  const expected = { matches: [[6], [3, 7], [], [3]], entries: [3, 6, 7], next: 0, size: 8 };
  t.deepEqual(await find({ tokens }), { ...expected, proven: [] });
  t.deepEqual(await find({ tokens, withProofs: true, end: 8 }), { ...expected, proven: [3, 6, 7] });
});

test('only the entries in the tree that the caller names are proven, once the node has that tree', async (t) => {
  const { find } = await logWith(t, fewLists);
  const entries = [3, 4, 6, 7];
  for (const [proofSize, proven] of [
    [0, []],
    [6, [3, 4]],
    [8, entries],
    [9, []],
  ] as const) {
    const found = await find({ count: 256, proofSize });
    t.deepEqual([found.entries, found.proven], [entries, [...proven]], `in a tree of ${proofSize}`);
  }
});

test('a search for many tokens ends before a token whose lists the index has not all found', async (t) => {
  const { find } = await logWith(t, [list(10, [1]), ...repeated(256, list(20, [9])), list(20, [2])]);
  const { matches } = await find({ tokens: [searchFor(1, 10), searchFor(2, 20), searchFor(1, 10)] });
  t.deepEqual(matches, [[3]]);
});

test('lists that are too large for one message are left to the next call, in either direction', async (t) => {
  const times = [1, 2, 3, 4, 5];
  const { find } = await logWith(
    t,
    times.map((time) => list(time, [time], { padding: MIB })),
  );
  t.like(await find({ count: 256 }), { entries: [3, 4], next: 5 });
  t.like(await find({ count: 256, newest: true }), { entries: [6, 7], next: 6 });
  t.deepEqual((await find({ tokens: times.map((time) => searchFor(time, time)) })).matches, [[3], [4]]);
});

test('a search for many tokens pays for its searches and bundles, and ends when the rate is used up', async (t) => {
  const leaves = [list(10, [1]), list(11, [2]), ...repeated(256, encode({})), list(20, [3])];
  const answeredWith = async (callBurst: number, tokens: FindEntriesRequest['tokens'] & object) => {
    const { find } = await logWith(t, leaves, { callBurst, callsPerSecond: 1e-6 });
    return (await find({ tokens })).matches.length;
  };
  const inTwoBundles = [searchFor(1, 10), searchFor(2, 11), searchFor(3, 20)];
  t.is(await answeredWith(1, inTwoBundles), 2);
  t.is(await answeredWith(2, inTwoBundles), 3);
  t.is(await answeredWith(2, repeated(40, searchFor(1, 10))), 31);
});

test('a malformed search is refused with its field, and is not answered as if nothing were on record', async (t) => {
  const { ask, service } = await logWith(t, fewLists);
  const good = { ...OF_DEVICE, tokensFromTaiNs: 10, tokensToTaiNs: 10, count: 1 };
  const faults: readonly (readonly [field: string, change: FindEntriesRequest])[] = [
    ['tokens_to_tai_ns', { tokensToTaiNs: 0 }],
    ['tokens_to_tai_ns', { tokensToTaiNs: 9 }],
    ['tokens_to_tai_ns', { tokensFromTaiNs: 0, tokensToTaiNs: 0, tokenHash: hashOf(1) }],
    ['type', { type: 'certificate' }],
    ['type', { device: '' }],
    ['type', { node: 'n1' }],
    ['token_hash', { tokenHash: new Uint8Array(20) }],
    ['tokens.hash', { tokens: [{ ...searchFor(1, 10), hash: new Uint8Array(0) }] }],
    ['tokens', { tokens: repeated(257, searchFor(1, 10)) }],
    ['types', { types: repeated(65, 'certificate') }],
    ['count', { count: 0 }],
    ['count', { count: 257 }],
    ['end', { withProofs: true }],
  ];
  t.like(await ask(good), { entries: [{ index: '3' }] });
  for (const [field, change] of faults) {
    const answer = await ask({ ...good, ...change });
    t.regex(answer instanceof RpcError ? String(answer) : '', new RegExp(`MALFORMED_MESSAGE.* ${field}: `));
  }
  const outsideTree = await answerOf((done) => service.GetInclusionProof({ leafIndex: 5, size: 5 }, done));
  t.like(outsideTree, { reason: 'MALFORMED_MESSAGE' });
});

test('a trend is of one device or one node, has at most 2,000 steps, and for a node whole five minutes', async (t) => {
  const { node, service } = await logWith(t, []);
  const step = { from: 0n, count: 3, bound: 7n, faults: 1, undecided: 2 };
  node.backend.history.trend = () =>
    Promise.resolve([
      { ...step, range: { lowest: -5n, highest: 6n } },
      { ...step, range: null },
    ]);
  const ask = (request: GetTrendRequest) => answerOf((done) => service.GetTrend(request, done));
  const minutes = (count: number): string => String(BigInt(count) * MINUTE);
  const ofDevice = { device: 'd-1', fromTaiNs: minutes(1), toTaiNs: minutes(2_001), stepNs: minutes(1) };
  const ofNode = { node: 'n1', fromTaiNs: minutes(5), toTaiNs: minutes(60), stepNs: minutes(10) };
  const measured = { measured: true, lowestNs: '-5', highestNs: '6', boundNs: '7' };
  for (const request of [ofDevice, ofNode])
    t.like(await ask(request), { steps: [measured, { measured: false }] });
  for (const request of [
    { ...ofDevice, device: '' },
    { ...ofNode, device: 'd-1' },
    { ...ofDevice, toTaiNs: minutes(1) },
    { ...ofDevice, toTaiNs: minutes(2_002) },
    { ...ofNode, stepNs: minutes(7) },
    { ...ofNode, fromTaiNs: minutes(7) },
  ])
    t.like(await ask(request), { reason: 'MALFORMED_MESSAGE' }, JSON.stringify(request));
});

test('a subscriber searches only for the evidence of its own devices, and for anchors', async (t) => {
  const world = new TwoSubscribers();
  const { device, rivalDevice } = world;
  const anchor = world.cluster.leaves.push(encode({ v: 1, type: 'anchor' })) - 1;
  const own = world.cluster.leaves.push(list(10, [1], { device })) - 1;
  const { client } = await world.serve(t);
  const service = client('taa.v1.SubscriberService', 'clients', world.person);
  const find = async (request: FindEntriesRequest): Promise<string | readonly number[]> => {
    const answer = await answerOf<FindEntriesResponse__Output>((done) =>
      service.FindEntries({ count: 256, ...request }, done),
    );
    return answer instanceof RpcError ? answer.reason : answer.entries.map(({ index }) => Number(index));
  };
  t.deepEqual(await find({ type: 'anchor' }), [anchor]);
  t.deepEqual(await find({ type: 'tokenList', device }), [own]);
  t.deepEqual(await find({ types: ['tokenList', 'certificate'], device }), [own]);
  t.deepEqual(await find({ device }), [], 'released programs do not expect lists');
  t.is(await find({ type: 'anchor', device: rivalDevice }), 'NOT_FOUND');
  for (const filter of [{ node: 'n1' }, { person: 'root-admin' }, { type: 'notice' }, { types: ['notice'] }])
    t.is(await find({ device, ...filter }), 'MALFORMED_MESSAGE', JSON.stringify(filter));
});
