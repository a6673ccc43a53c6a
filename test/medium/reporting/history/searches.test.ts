/** Tests that searches of a log index with many files are complete, do bounded work in each step, and end when their caller goes away. */

import test from 'ava';
import { queryAudits } from '#reporting/history/past-audits.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { readSegmentOutline, StoredSegment } from '#reporting/history/stored-segment.js';
import { queryTrend } from '#reporting/history/trend.js';
import {
  searchAudits,
  searchRecords,
  searchTrend,
  type AskIndex,
} from '#node/runtime/backends/history-searches.js';
import { answerTurn } from '#node/runtime/backends/history-turn.js';
import type { NodeBackend } from '#rpc/backend.js';
import type { CallerScope } from '#rpc/services/caller-scope.js';
import { handleFindEntries, type SearchLimits } from '#rpc/services/history.js';
import { ownEvidence } from '#rpc/services/own-evidence.js';
import { FILES_PER_TURN, History } from '#node/store/history-files/history.js';
import { DAY, MINUTE } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import type { FindEntriesRequest } from '#platform/wire/gen/taa/v1/FindEntriesRequest.js';
import { S, START } from '../../../support/state-machine/cluster.js';
import { GATE, ListingDevice, hashOf } from '../../../support/state-machine/recording.js';
import { temporaryDirectory } from '../../../support/node/store/harness.js';

const ROUNDS = 40;
const timeOf = (round: number): bigint => START + BigInt(round) * 91n * DAY;

/** Ten years, in which each list is recorded a day after its token. The second device joins at the end. */
const tsa = ListingDevice.recording();
const { cluster, id: device } = tsa;
const lists = Array.from({ length: ROUNDS }, (_, round) => {
  cluster.now = timeOf(round);
  tsa.audit(GATE);
  cluster.now += DAY;
  return tsa.list({ earliest: timeOf(round), latest: timeOf(round) + S, hashes: hashOf(round) }).leaf ?? -1;
});
const newcomer = ListingDevice.recording(cluster, 'tsa2');
const lastList = newcomer.list({ earliest: 0n, latest: 1n << 62n }).leaf;
const { leaves } = cluster;
const { FindEntries, ListAudits } = serviceDefinition('taa.v1.LogService');
const { signal } = new AbortController();

function built(first: number, length: number): SegmentBuilder {
  const builder = new SegmentBuilder(first);
  for (const leaf of leaves.slice(first, first + length)) builder.add(leaf);
  return builder;
}

/** A node whose turns end after three reads. */
function indexed(length = 4) {
  const counts = { reads: 0, turns: 0 };
  const segments = Array.from({ length: Math.ceil(leaves.length / length) }, (_, i) => {
    const parts = built(i * length, length).encode();
    const read = (part: number) => parts[part] as Uint8Array;
    return new StoredSegment(readSegmentOutline(read), (part) => ((counts.reads += 1), read(part)));
  });
  const ask: AskIndex = (query) => {
    const spentAt = counts.reads + 3;
    counts.turns += 1;
    return Promise.resolve(answerTurn(segments, query(leaves.length), () => counts.reads >= spentAt));
  };
  const backend = {
    log: {
      size: () => leaves.length,
      entries: (start, count) => Promise.resolve<readonly Uint8Array[]>(leaves.slice(start, start + count)),
    },
    history: { records: (query, options) => searchRecords(ask, query, options) },
  } as NodeBackend;
  const find = async (request: FindEntriesRequest) =>
    indexesOf(await handleFindEntries(backend, sent(request), signal));
  return { counts, ask, backend, find };
}

const sent = (request: FindEntriesRequest) =>
  FindEntries.requestDeserialize(FindEntries.requestSerialize({ count: 256, ...request }));
const indexesOf = ({ entries }: Awaited<ReturnType<typeof handleFindEntries>>) =>
  entries.map(({ index }) => index);
const listsAt = (from: bigint, to = from): FindEntriesRequest => ({
  type: 'tokenList',
  device,
  tokensFromTaiNs: String(from),
  tokensToTaiNs: String(to),
});

test('the record of a token takes two reads of the index in the first and in the tenth year', async (t) => {
  for (const round of [1, ROUNDS - 2]) {
    const { counts, find } = indexed();
    t.deepEqual(await find({ ...listsAt(timeOf(round)), tokenHash: hashOf(round) }), [lists[round]]);
    t.is(counts.reads, 2);
  }
});

test('lists are found by their device, the times of their tokens within the window, and a hash', async (t) => {
  for (const { find } of [indexed(), indexed(leaves.length)]) {
    t.deepEqual(await find(listsAt(timeOf(3) + S, timeOf(9))), lists.slice(3, 10));
    t.deepEqual(await find(listsAt(timeOf(3) + MINUTE, timeOf(4) - 1n)), []);
    t.deepEqual(await find({ ...listsAt(timeOf(3)), tokenHash: hashOf(4) }), []);
    t.deepEqual(await find({ ...listsAt(timeOf(3)), device: newcomer.id }), []);
    t.deepEqual(await find({ ...listsAt(cluster.now), device: newcomer.id }), [lastList]);
    await t.throwsAsync(find({ device, tokenHash: hashOf(4) }), { message: /needs a period/ });
    await t.throwsAsync(find({ ...listsAt(START), device: '' }), { message: /a device/ });
  }
  t.deepEqual(
    built(0, leaves.length).tokenListsOf(device, { from: timeOf(3), to: timeOf(4) }),
    lists.slice(3, 5),
  );
});

test('a search of many turns fills its page from either end, and from a time on', async (t) => {
  const { find, backend } = indexed();
  const request = { types: ['tokenList'], device, count: 10 };
  t.deepEqual(await find(request), lists.slice(0, 10));
  t.deepEqual(await find({ ...request, newest: true }), lists.slice(-10));
  const later = await handleFindEntries(backend, sent({ ...request, fromTaiNs: String(timeOf(35)) }), signal);
  t.deepEqual(indexesOf(later), lists.slice(35));
  t.is(
    later.timeIndexPlusOne - 1,
    leaves.findIndex((leaf) => recordOf(leaf)?.get('time') === timeOf(35)),
  );
});

test('audits and trends are the same wherever turns end, also between a measurement and its certificate', async (t) => {
  const whole = [built(0, leaves.length)];
  const period = { from: START, to: timeOf(ROUNDS) };
  const trend = { of: { device }, period, step: 365n * DAY, start: 0, end: Infinity };
  const decoded = (bytes: Uint8Array) => ListAudits.responseDeserialize(Buffer.from(bytes));
  for (const { ask } of [indexed(1), indexed(5)]) {
    const query = { device, period, from: 0, failed: false, limit: 100 };
    t.deepEqual(
      decoded(await searchAudits(ask, query)),
      decoded(await searchAudits(indexed(leaves.length).ask, query)),
    );
    const page = decoded(await searchAudits(ask, { ...query, limit: 7 }));
    t.is(page.audits.length, 7);
    t.is(queryAudits(whole, { ...query, from: Number(page.next) }).audits[0]?.sequence, 8);
    t.deepEqual(await searchTrend(ask, trend), queryTrend(whole, trend).steps);
  }
});

test('a search through years ends after one turn if its caller has gone, or takes a partial page', async (t) => {
  const { counts, ask, backend } = indexed();
  const caller = new AbortController();
  const request = { device: newcomer.id, end: lists.at(-1) ?? 0, newest: true };
  const period = { from: 0n, to: cluster.now };
  const searches = [
    handleFindEntries(backend, sent(request), caller.signal),
    searchAudits(ask, { device, period, from: 0, failed: true, limit: 1 }, caller),
    searchTrend(ask, { of: { node: 'n1' }, period, step: DAY, start: 0, end: Infinity }, caller.signal),
  ];
  caller.abort();
  await Promise.all(searches.map((search) => t.throwsAsync(search, { message: /CANCELLED/ })));
  const { entries, next } = await handleFindEntries(backend, sent({ ...request, partial: true }), signal);
  t.true(entries.length === 0 && next > 0 && next < request.end);
  t.deepEqual(counts, { turns: 4, reads: 13 });
});

test('the years before a device joined cost no reads in a search for its audits', async (t) => {
  const { counts, find } = indexed(1);
  const types = ['measurement', 'certificate', 'stopOrder'];
  t.is((await find({ device: newcomer.id, types, newest: true })).length, 2);
  t.deepEqual(await find({ fromTaiNs: String(timeOf(3)), end: 1 }), []);
  t.is(counts.reads, 2);
});

test('a turn opens a bounded number of files', (t) => {
  const history = new History(temporaryDirectory(), 1);
  t.teardown(() => history.close());
  for (const leaf of leaves.slice(0, FILES_PER_TURN + 2)) history.add([leaf]);
  const records = { filter: { device: newcomer.id }, start: 0, end: Infinity, limit: 1, newest: false };
  t.deepEqual(
    history.query([], (segments, isSpent) => answerTurn(segments, { kind: 'records', records }, isSpent)),
    { leaves: [], next: FILES_PER_TURN },
  );
});

test('a subscriber gets token lists only of its own devices, and only by asking for them', async (t) => {
  const { backend } = indexed();
  const scope = {
    requireDevice: (id: string) => {
      if (id !== device) throw new Error('not its own');
    },
  } as CallerScope;
  const find = async (request: FindEntriesRequest) =>
    indexesOf(await ownEvidence(backend, sent(request), scope, signal));
  t.deepEqual(await find(listsAt(timeOf(3))), [lists[3]]);
  t.false((await find({ device })).some((leaf) => lists.includes(leaf)));
  await t.throwsAsync(find({ ...listsAt(cluster.now), device: newcomer.id }), { message: 'not its own' });
  await t.throwsAsync(find({ device, types: ['sessionOpened'] }), { message: /only filter/ });
});

const tokenOf = (round: number, hash = hashOf(round)) => ({
  fromTaiNs: String(timeOf(round)),
  toTaiNs: String(timeOf(round)),
  hash,
});

async function matchesOf(
  tokens: NonNullable<FindEntriesRequest['tokens']>,
  limits: SearchLimits = {},
  backend = indexed().backend,
) {
  const request = sent({ type: 'tokenList', device, tokens });
  const answer = await handleFindEntries(backend, request, signal, limits);
  const matches = 'tokenMatches' in answer ? answer.tokenMatches.map((match) => match.leaves) : null;
  return { matches, entries: indexesOf(answer) };
}

test('one call finds the lists of many tokens, and says which token has none', async (t) => {
  t.deepEqual(await matchesOf([tokenOf(30), tokenOf(3, hashOf(4)), tokenOf(5), tokenOf(30)]), {
    matches: [[lists[30]], [], [lists[5]], [lists[30]]],
    entries: [lists[5], lists[30]],
  });
  await t.throwsAsync(matchesOf(Array(257).fill(tokenOf(1))), { message: /at most 256/ });
  await t.throwsAsync(matchesOf([tokenOf(1, new Uint8Array(0))]), { message: /tokens.hash/ });
});

test('a search for many tokens ends at the rate limit, and says nothing about the remaining tokens', async (t) => {
  const tokens = lists.map((_, round) => tokenOf(round));
  const { matches } = await matchesOf(tokens, { mayContinue: () => false });
  t.deepEqual(
    matches,
    lists.slice(0, 15).map((leaf) => [leaf]),
  );
});

test('each further bundle that a search for many tokens reads counts as a call', async (t) => {
  const leaf = leaves[lists[0] ?? 0] as Uint8Array;
  let searches = 0;
  let allowed = 2;
  const scattered = {
    log: { size: () => 9000, entries: () => Promise.resolve([leaf]) },
    history: { records: () => Promise.resolve({ leaves: [256 * searches++], next: null, size: 9000 }) },
  } as unknown as NodeBackend;
  const { matches } = await matchesOf(
    Array(9).fill(tokenOf(0)),
    { mayContinue: () => allowed-- > 0 },
    scattered,
  );
  t.deepEqual(matches, [[0], [256], [512]]);
});

test('a token whose search does not end in one turn is left unanswered, and never called unrecorded', async (t) => {
  const long = { ...tokenOf(39), fromTaiNs: String(timeOf(1)) };
  t.deepEqual((await matchesOf([tokenOf(2), long, tokenOf(3)])).matches, [[lists[2]]]);
});
