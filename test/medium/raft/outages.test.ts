/**
 * Tests that the leader at a lost site is replaced quickly, while a merely busy leader stays. The tests use the timers of `timing: wan`, and
 * the hints that Raft gets when a peer's clock stops answering datagrams.
 */

import test from 'ava';
import { voter } from '../../support/raft/members.js';
import { runOutage, type Aftermath, type Outage } from '../../support/raft/outage-world.js';
import { runs } from '../../support/runs.js';

const SEEDS = runs(100, 5);
const NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const FIVE = NAMES.map((name) => voter(name));
const THREE = FIVE.slice(0, 3);
const LOST = { kind: 'cut', lastsMs: 20_000 } as const;

const outages = (outage: Pick<Outage, 'kind' | 'lastsMs'> & Partial<Outage>): readonly Aftermath[] =>
  Array.from({ length: SEEDS }, (_, at) => runOutage(at + 1, { roundTripMs: 20, voters: THREE, ...outage }));

const longestGapMs = (all: readonly Aftermath[]): number => Math.max(...all.map(({ gapMs }) => gapMs));
const elections = (all: readonly Aftermath[]): number[] => all.map((one) => one.elections);
const each = (count: number): number[] => Array.from({ length: SEEDS }, () => count);

for (const voters of [THREE, FIVE])
  test(`of ${voters.length} voters, the first in turn replaces a lost leader after a second`, (t) => {
    const all = outages({ ...LOST, voters });
    t.deepEqual(elections(all), each(1));
    // The wait, half a round trip for the last heartbeat, and one each for pre-vote, vote and commit, with their syncs.
    t.true(longestGapMs(all) < 1120, `${longestGapMs(all)} ms`);
  });

test('a follower whose log is too short to win does not cost the others a turn', (t) => {
  const all = outages({ ...LOST, isBusy: true, roundTripMs: 2 });
  t.true(longestGapMs(all) < 1100, `${longestGapMs(all)} ms`);
});

test('a witness takes its turn after the full voters, although its name comes first', (t) => {
  const voters = [voter('n1', { kind: 'witness' }), ...THREE.slice(1)];
  const all = outages({ ...LOST, voters });
  t.deepEqual(new Set(all.map(({ successor }) => successor?.kind)), new Set(['full']));
  t.true(longestGapMs(all) < 1120, `${longestGapMs(all)} ms`);
});

test('a preferred site takes the first turn, although its name comes last', (t) => {
  const voters = [...FIVE.slice(0, 3), ...NAMES.slice(3).map((name) => voter(name, { priority: 1 }))];
  const all = outages({ ...LOST, voters });
  t.deepEqual(new Set(all.map(({ successor }) => successor?.priority)), new Set([1]));
});

for (const kind of ['cut', 'pause'] as const)
  for (const roundTripMs of [20, 200])
    test(`a ${kind} of 0.5 s causes no election at a round trip of ${roundTripMs} ms`, (t) => {
      t.deepEqual(elections(outages({ kind, lastsMs: 500, roundTripMs })), each(0));
    });

for (const [title, outage] of [
  ['a stalled main thread', { kind: 'stall', lastsMs: 1600 }],
  ['a stall soon after UDP was blocked', { kind: 'stall', lastsMs: 1600, udpBlockedForMs: 1200 }],
  ['a pause where UDP was never open', { kind: 'pause', lastsMs: 1600, udpBlockedForMs: 60_000 }],
] as const)
  test(`${title} has the same aftermath as without hints`, (t) => {
    t.deepEqual(outages(outage), outages({ ...outage, withoutHints: NAMES }));
  });

test('a follower that gets no hints leaves the election to the random timers', (t) => {
  // Each term takes at most the longest random timer and the messages after it. Random timers may split the vote, which costs a term.
  const isLate = (one: Aftermath): boolean => one.gapMs >= 3120 * Math.min(one.elections, 2);
  t.deepEqual(outages({ ...LOST, withoutHints: ['n2'] }).filter(isLate), []);
});
