/** Tests that a leap-second list whose validity reaches 2027-05-20 never expires, because leap seconds end on that day. */

import test from 'ava';
import { indicatorVote, listVote } from '#clock/core/leap/leap-policy.js';
import { LeapTracker } from '#clock/core/leap/leap-tracker.js';
import { freshMemory } from '#clock/core/memory.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable, taiFromDate, withLeap } from '#base/time/leap-table.js';
import { decideLeap } from '#base/time/leap-votes.js';
import { DAY, HOUR, MINUTE, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { SimulatedWorld, type WorldOptions } from '../../support/clock/simulated-world.js';

const posix = (date: string): bigint => BigInt(Date.parse(date)) / 1000n;
const at = (date: string): TaiNs => taiFromDate(Date.parse(date));
const tracker = (): LeapTracker => new LeapTracker({ list: builtinLeapTable, entries: [] }, null, taiNs(0n));

function servingFrom(date: string, options: Partial<WorldOptions> = {}): SimulatedWorld {
  const world = new SimulatedWorld({ seed: 1, start: at(date), ...options });
  if (!world.runUntil(() => world.reading().state === 'synchronised')) throw new Error('never synchronised');
  return world;
}

const anomalies = ({ events }: SimulatedWorld): readonly string[] =>
  events.flatMap((event) => (event.kind === 'anomaly' ? [event.code] : []));

test('only a list that reaches 20 May 2027 speaks about the months after its expiry', (t) => {
  const voteOf = (expires: string): string =>
    listVote(
      { list: { ...builtinLeapTable, expiresPosix: posix(expires) }, entries: [] },
      posix('2031-01-01'),
    );
  t.is(voteOf('2027-05-19T23:59:59Z'), 'expired');
  t.is(voteOf('2027-05-20'), 'none');
});

test('the built-in list serves for ten years without a warning, and an auditor decides each recorded vote alike', (t) => {
  const leap = tracker();
  const seen = new Set<string>();
  for (let tai = at('2027-03-01T23:30:00Z'); tai < at('2037-07-02'); tai = taiNs(tai + DAY)) {
    seen.add(leap.stateAt(tai));
    for (const found of leap.collectFindings(tai, 1)) {
      if (found.kind === 'anomaly') seen.add(found.code);
      else seen.add(`${found.phase} ${decideLeap(found.votes).kind} ${found.daysLeft} ${found.tableHash}`);
    }
  }
  t.deepEqual([...seen], ['none', 'dailyCheck decided 99999 a9bad14584c31c70758402aab37bfd545923836a']);
});

test('a node that first starts after the stated expiry issues, also across the end of a month', (t) => {
  const world = servingFrom('2027-07-31T23:59:00Z');
  world.run(2n * MINUTE, ({ leap }) => t.is(leap, 'none'), 1);
  t.deepEqual(anomalies(world), []);
});

test('an upgrade ends the doubt that an earlier release had about a final list, but no contradiction', (t) => {
  const stored = {
    midnightPosix: posix('2027-07-01'),
    listHash: builtinLeapTable.hash,
    operator: 'silent',
  } as const;
  for (const [why, expected] of [
    ['unknown', 'none'],
    ['contradiction', 'doubtful'],
  ] as const) {
    const world = servingFrom('2027-09-15', { memory: { ...freshMemory, leapDoubt: { ...stored, why } } });
    t.is(world.reading().leap, expected, why);
  }
});

test('an operator can still enter a leap second after the stated expiry', (t) => {
  const midnightPosix = posix('2031-01-01');
  const labels = withLeap(builtinLeapTable, midnightPosix, 38, midnightPosix, 'the servers');
  const world = servingFrom('2030-12-31T23:59:30Z', { labels, entries: [{ midnightPosix, change: 1 }] });
  t.like(world.discipline.status().leap.votes, { list: 'expired', operator: 'insert' });
  const { epoch } = world.reading();
  world.run(MINUTE);
  t.like(world.reading(), { state: 'synchronised', leap: 'none', taiMinusUtc: 38, epoch });
  t.like(world.discipline.status().leap.votes, { list: 'none', operator: 'silent' });
});

test('the leap indicators have a vote only if most addresses set one', (t) => {
  for (const [indicators, vote] of [
    [[], 'silent'],
    [[1], 'insert'],
    [[1, 0], 'silent'],
    [[1, 2, 0, 0], 'silent'],
    [[2, 2, 0], 'remove'],
    [[1, 1, 2], 'insert'],
    [[1, 2, 0], 'divided'],
  ] as const)
    t.is(indicatorVote(indicators), vote, indicators.join());
});

test('the first address to answer on the last day of a month is no majority by itself', (t) => {
  const leap = tracker();
  const hear = (address: string, indicator: number, tai: TaiNs): string => {
    leap.recordIndicator({ source: 'nict', address }, indicator, true, tai);
    return leap.stateAt(tai);
  };
  const lastDay = at('2031-06-30');
  for (const address of ['a', 'b', 'c']) t.is(hear(address, 1, taiNs(lastDay - HOUR)), 'none');
  t.is(hear('a', 1, taiNs(lastDay + NS_PER_S)), 'none');
  t.is(hear('b', 1, taiNs(lastDay + MINUTE)), 'infoStale');
});

test('a leap second that all of NICT announces raises a doubt, and one that a single monitor announces does not', (t) => {
  for (const [announcer, leap, codes] of [
    ['nict', 'doubtful', ['leapContradiction']],
    ['monitor', 'none', []],
  ] as const) {
    const world = servingFrom('2031-06-30T23:00:00Z', {
      profile: profiles['public-nict'],
      addresses: ['a', 'b', 'c', 'd'],
      monitors: ['monitor', 'other'],
    });
    // Each source has four addresses here, so one source is never the majority while both monitors vote.
    for (const name of ['monitor', 'other']) world.server(name).authenticated = announcer === 'monitor';
    world.run(20n * MINUTE);
    world.server(announcer).leap = 1;
    world.run(30n * MINUTE);
    t.is(world.reading().leap, leap, announcer);
    t.deepEqual(anomalies(world), [...codes], announcer);
  }
});
