import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { LeapEvent } from '#clock/core/events.js';
import { LeapTracker } from '#clock/core/leap/leap-tracker.js';
import { freshMemory } from '#clock/core/memory.js';
import { effectiveTable, nearLeap, nextPossibleLeap } from '#clock/core/leap/leap-policy.js';
import { profiles } from '#clock/core/profile.js';
import { builtinLeapTable, leapTableExpiry, posixNsFromTai, withLeap } from '#base/time/leap-table.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import type { ClockReading, LeapState, TaiNs } from '#base/time/types.js';
import { formatUtc, parseUtc } from '#base/time/utc-label.js';
import { allVotes, outcomeOf } from '../../support/clock/leap-votes.js';
import { SimulatedWorld, symmetricPath } from '../../support/clock/simulated-world.js';
import { runs } from '../../support/runs.js';

const JULY_2026 = 1_782_864_000n;
const AUGUST_2026 = 1_785_542_400n;
const FAR = 1_900_000_000n;
const inserted = withLeap(builtinLeapTable, JULY_2026, 38, FAR, 'with an insertion');
const removed = withLeap(builtinLeapTable, JULY_2026, 36, FAR, 'with a removal');
const silent: LeapTable = { ...builtinLeapTable, expiresPosix: FAR };
/** Ends on 2026-06-28, two days before the midnight of these stories, and while leap seconds still exist. */
const expired: LeapTable = {
  ...builtinLeapTable,
  updatedPosix: 1_767_657_600n,
  expiresPosix: 1_782_604_800n,
};

const nict = (address: string) => ({ source: 'nict', address });

const at = (label: string, table: LeapTable = builtinLeapTable): TaiNs => {
  const tai = parseUtc(label, table);
  if (tai === null) throw new RangeError(label);
  return tai;
};

const keeper = (list: LeapTable, ...entries: readonly (-1 | 0 | 1)[]): LeapTracker =>
  new LeapTracker(
    { list, entries: entries.map((change) => ({ midnightPosix: JULY_2026, change })) },
    null,
    taiNs(0n),
  );

// ---- the decision --------------------------------------------------------------------------------------------------

test('the examples in docs/internals/clock.md are what the code decides', (t) => {
  const docs = readFileSync(join(import.meta.dirname, '../../../../docs/internals/clock.md'), 'utf8');
  const [, table = ''] = docs.split('| list | leap indicators | operator | decision |');
  const examples = (table.split('\n\n')[0] ?? '').split('\n').slice(2);
  t.true(examples.length >= 6);
  const known = allVotes.map(
    (votes) => `| ${votes.list} | ${votes.indicator} | ${votes.operator} | ${outcomeOf(votes)} |`,
  );
  for (const example of examples) t.true(known.includes(example), example);
});

test('no combination of leap votes leads to an unsafe decision', (t) => {
  for (const votes of allVotes) {
    const { list, indicator, operator } = votes;
    const outcome = outcomeOf(votes);
    const spoken = [list, indicator, operator].filter((vote) => vote !== 'silent' && vote !== 'expired');
    const name = JSON.stringify(votes);
    if (new Set(spoken).size > 1 || indicator === 'divided') t.is(outcome, 'doubt: contradiction', name);
    // An indicator alone causes nothing.
    if (list === 'expired' && operator === 'silent' && indicator !== 'divided')
      t.is(outcome, 'doubt: unknown', name);
    if (!outcome.startsWith('doubt')) t.true([list, operator].includes(outcome as typeof list), name);
  }
});

test('an operator’s entry counts after the list has expired, and never overrides the list', (t) => {
  const entry = { midnightPosix: JULY_2026, change: 1 } as const;
  t.is(effectiveTable({ list: expired, entries: [entry] }).entries.at(-1)?.taiMinusUtc, 38);
  t.is(effectiveTable({ list: silent, entries: [entry] }), silent);
  t.is(effectiveTable({ list: inserted, entries: [entry] }), inserted);
  t.is(effectiveTable({ list: expired, entries: [{ ...entry, change: 0 }] }), expired);
  t.is(
    effectiveTable({ list: expired, entries: [{ ...entry, change: -1 }] }).entries.at(-1)?.taiMinusUtc,
    36,
  );
});

// ---- the day -------------------------------------------------------------------------------------------------------

test('a reading states what is known about the next leap second', (t) => {
  const rows: [string, LeapTracker, string, LeapState][] = [
    ['nothing listed', keeper(builtinLeapTable), '2026-11-24T00:00:00Z', 'none'],
    ['expired, weeks before', keeper(expired), '2026-06-28T00:00:01Z', 'infoStale'],
    ['expired, an hour before', keeper(expired), '2026-06-30T23:00:00Z', 'doubtful'],
    ['expired, 61 minutes before', keeper(expired), '2026-06-30T22:59:00Z', 'infoStale'],
    ['expired, the operator knows of none', keeper(expired, 0), '2026-06-30T23:59:59Z', 'none'],
    ['expired, the operator knows of one', keeper(expired, 1), '2026-06-30T23:00:00Z', 'announced'],
    [
      'expired, right after the one that was entered',
      keeper(expired, 1),
      '2026-07-01T00:00:03Z',
      'inProgress',
    ],
    ['the list knows of none, the operator of one', keeper(silent, 1), '2026-06-30T23:00:00Z', 'doubtful'],
    ['listed', keeper(inserted), '2026-06-30T23:00:00Z', 'announced'],
    ['six seconds before', keeper(inserted), '2026-06-30T23:59:53Z', 'announced'],
    ['five seconds before', keeper(inserted), '2026-06-30T23:59:55Z', 'inProgress'],
    ['within', keeper(inserted), '2026-06-30T23:59:60Z', 'inProgress'],
    ['five seconds after', keeper(inserted), '2026-07-01T00:00:05Z', 'inProgress'],
    ['six seconds after', keeper(inserted), '2026-07-01T00:00:06Z', 'none'],
    ['removal', keeper(removed), '2026-06-30T23:59:58Z', 'inProgress'],
  ];
  for (const [name, leap, label, expected] of rows) t.is(leap.stateAt(at(label, leap.table)), expected, name);
});

test('leap indicators count only on the last day of a month, and a server may correct its own', (t) => {
  const leap = keeper(silent);
  leap.recordIndicator(nict('a'), 1, true, at('2026-06-29T12:00:00Z'));
  t.is(leap.stateAt(at('2026-06-29T12:00:00Z')), 'none', 'a day early');
  leap.recordIndicator(nict('a'), 1, false, at('2026-06-30T12:00:00Z'));
  t.is(leap.stateAt(at('2026-06-30T12:00:00Z')), 'none', 'anyone could forge that');
  leap.recordIndicator(nict('a'), 1, true, at('2026-06-30T12:00:00Z'));
  t.is(leap.stateAt(at('2026-06-30T12:00:00Z')), 'infoStale');
  leap.recordIndicator(nict('b'), 2, true, at('2026-06-30T12:01:00Z'));
  t.is(leap.nextMidnight(at('2026-06-30T12:01:00Z')).votes.indicator, 'divided');
  leap.recordIndicator(nict('b'), 0, true, at('2026-06-30T12:02:00Z'));
  leap.recordIndicator(nict('a'), 0, true, at('2026-06-30T12:02:00Z'));
  t.is(leap.stateAt(at('2026-06-30T12:02:00Z')), 'none');
  leap.recordIndicator(nict('a'), 1, true, at('2026-06-30T12:03:00Z'));
  t.is(leap.stateAt(at('2026-07-01T00:00:06Z')), 'none', 'never lowered');
});

test('a midnight passed in doubt is settled by the reference’s label in the same epoch, a new table, or an operator', (t) => {
  const before = at('2026-06-30T23:59:59Z');
  const after = at('2026-07-01T00:00:00Z');
  const through = (): LeapTracker => {
    const leap = keeper(expired);
    leap.collectFindings(before, 3);
    t.deepEqual(
      leap.collectFindings(after, 3).map((finding) => finding.kind === 'leap' && finding.phase),
      ['doubtful', 'dailyCheck'],
    );
    t.is(leap.stateAt(at('2026-07-01T09:00:00Z')), 'doubtful');
    return leap;
  };
  const labels = through();
  labels.confirmed(at('2026-07-01T00:00:05Z'), 3);
  t.is(labels.stateAt(at('2026-07-01T00:00:06Z')), 'doubtful', 'too near to tell');
  labels.confirmed(at('2026-07-01T00:00:07Z'), 4);
  t.is(labels.stateAt(at('2026-07-01T00:00:07Z')), 'doubtful', 'another epoch may count another second');
  labels.confirmed(at('2026-07-01T00:00:08Z'), 3);
  t.is(labels.stateAt(at('2026-07-01T00:00:08Z')), 'infoStale');
  const table = through();
  table.learn({ list: silent, entries: [] });
  t.is(table.stateAt(at('2026-07-01T00:00:08Z')), 'none');
  const released = through();
  released.release();
  t.is(released.stateAt(at('2026-07-01T00:00:08Z')), 'infoStale');
});

test('preset, daily check and execution are on record, each once', (t) => {
  for (const [list, change] of [
    [inserted, 1],
    [removed, -1],
  ] as const) {
    const leap = keeper(list);
    const seen: string[] = [];
    for (let tai = at('2026-06-29T22:00:00Z', list); tai < at('2026-07-01T02:00:00Z', list);) {
      for (const finding of leap.collectFindings(tai, 1)) {
        if (finding.kind !== 'leap') continue;
        seen.push(`${formatUtc(tai, list).slice(5, 19)} ${finding.phase} ${finding.change}`);
        if (finding.phase === 'executed') t.is(finding.midnight, at('2026-07-01T00:00:00Z', list));
      }
      tai = taiNs(tai + NS_PER_S);
    }
    t.deepEqual(
      seen,
      [
        `06-29T22:00:00 dailyCheck ${change}`,
        `06-30T00:00:00 dailyCheck ${change}`,
        change === 1 ? `06-30T00:00:00 preset ${change}` : `06-29T23:59:58 preset ${change}`,
        `07-01T00:00:00 executed ${change}`,
        '07-01T00:00:00 dailyCheck 0',
      ].sort((a, b) => (a.slice(0, 14) < b.slice(0, 14) ? -1 : 1)),
    );
  }
});

test('an expiring list is warned of from 60 days ahead, weekly and then daily; an expired one is reported once', (t) => {
  const leap = keeper(expired);
  const told: string[] = [];
  for (let day = 0n; day < 70n; day += 1n) {
    const tai = taiNs(at('2026-04-25T12:00:00Z') + day * 86_400n * NS_PER_S);
    for (const finding of leap.collectFindings(tai, 1)) {
      if (finding.kind !== 'anomaly') continue;
      told.push(`${formatUtc(tai, builtinLeapTable).slice(5, 10)} ${finding.code.slice(9)}`);
    }
  }
  const weekly = ['04-28', '05-05', '05-12', '05-19', '05-26', '06-02', '06-09', '06-16'];
  const daily = ['06-20', '06-21', '06-22', '06-23', '06-24', '06-25', '06-26', '06-27'];
  t.deepEqual(told, [...[...weekly, ...daily].map((day) => `${day} Expiring`), '06-28 Expired']);
});

test('an unknown leap second is expected at the end of any month', (t) => {
  const rows: [string, string][] = [
    ['2026-11-24T12:00:00Z', '2026-12-01T00:00:00.000000000Z'],
    ['2026-12-31T23:59:59Z', '2027-01-01T00:00:00.000000000Z'],
    ['2027-01-01T00:00:00Z', '2027-02-01T00:00:00.000000000Z'],
    ['2028-02-29T23:59:59Z', '2028-03-01T00:00:00.000000000Z'],
  ];
  for (const [now, expected] of rows) {
    t.is(formatUtc(nextPossibleLeap(at(now), 37), builtinLeapTable), expected, now);
  }
});

test('samples within five seconds of a leap second count as taken during it', (t) => {
  const near = (label: string): boolean => nearLeap(inserted, posixNsFromTai(at(label, inserted), inserted));
  t.false(near('2026-06-30T23:59:53Z'));
  t.true(near('2026-06-30T23:59:55Z'));
  t.true(near('2026-06-30T23:59:60Z'));
  t.true(near('2026-07-01T00:00:05Z'));
  t.false(near('2026-07-01T00:00:06Z'));
  t.false(near('2026-06-15T00:00:00Z'));
});

// ---- the whole clock -----------------------------------------------------------------------------------------------

const anomalies = (world: SimulatedWorld, code: string): number =>
  world.events.filter((event) => event.kind === 'anomaly' && event.code === code).length;
/** Whoever is served time without a doubt is served the truth. */
const isTrue = (world: SimulatedWorld, { state, leap, earliest, latest }: ClockReading): boolean =>
  (state !== 'synchronised' && state !== 'holdover') ||
  leap === 'doubtful' ||
  (earliest <= world.truth && world.truth <= latest);
const phases = (world: SimulatedWorld): readonly string[] =>
  world.events.filter((event): event is LeapEvent => event.kind === 'leap').map(({ phase }) => phase);

for (const [name, list, labels, entries] of [
  ['an inserted', inserted, inserted, []],
  ['a removed', removed, removed, []],
  ['an inserted second, entered by an operator after the list had ended: a', expired, inserted, [1]],
] as const) {
  test(`the clock goes through ${name} second in TAI: no disruption, no backward step, truth inside`, (t) => {
    const world = new SimulatedWorld({
      seed: 9,
      table: list,
      labels,
      entries: entries.map((change) => ({ midnightPosix: JULY_2026, change })),
      start: at('2026-06-30T23:59:30Z', labels),
    });
    world.ratePpb = 20_000n;
    let last: TaiNs = taiNs(0n);
    let bad = 0;
    world.run(
      60n * NS_PER_S,
      (reading) => {
        if (reading.state !== 'synchronised' && reading.state !== 'holdover') return;
        if (reading.best < last || world.truth < reading.earliest || world.truth > reading.latest) bad++;
        last = reading.best;
      },
      50,
    );
    t.is(bad, 0);
    t.deepEqual(
      world.events.filter((e) => e.kind === 'transition' && e.to === 'disrupted'),
      [],
    );
    t.true(world.events.some((e) => e.kind === 'sampleRejected' && e.test === 'awayFromLeap'));
    t.true(world.truth > (labels.entries.at(-1)?.sinceTai ?? 0n));
    t.is(world.reading().state, 'synchronised');
    t.is(world.reading().taiMinusUtc, labels === inserted ? 38 : 36);
    t.deepEqual(phases(world), ['dailyCheck', 'preset', 'executed', 'dailyCheck']);
  });
}

test('a clock whose table lacks a leap second stops when the server’s next time contradicts it', (t) => {
  const world = new SimulatedWorld({
    seed: 9,
    table: silent,
    labels: inserted,
    start: at('2026-06-30T23:59:30Z', silent),
  });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  const { epoch } = world.reading();
  world.run(34n * NS_PER_S);
  t.is(world.reading().epoch, epoch + 1);
});

test('a list that expires in a few days is announced once a day', (t) => {
  const start = taiNs(leapTableExpiry(expired) - 3n * 86_400n * NS_PER_S - 3_600n * NS_PER_S);
  const profile = { pollNs: 20n * NS_PER_S, startPollNs: NS_PER_S, staleAfterNs: 120n * NS_PER_S };
  const world = new SimulatedWorld({ seed: 9, table: expired, profile, start });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.run(600n * NS_PER_S);
  t.is(anomalies(world, 'leapTableExpiring'), 1);
  world.run(3_600n * NS_PER_S);
  t.is(anomalies(world, 'leapTableExpiring'), 2);
});

test('with an expired list nothing is issued across the month’s end, until the times after it settle the doubt', (t) => {
  const world = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-06-30T23:59:30Z', expired) });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  t.is(world.reading().leap, 'doubtful');
  world.run(35n * NS_PER_S);
  t.is(world.reading().leap, 'doubtful', 'five seconds after');
  world.run(5n * NS_PER_S);
  t.is(world.reading().leap, 'infoStale');
  t.is(world.reading().state, 'synchronised');
  t.is(anomalies(world, 'leapTableExpired'), 1);
});

test('after a leap second that is neither listed nor entered, the doubt lasts until an operator says what happened', (t) => {
  const entries = [{ midnightPosix: JULY_2026, change: 1 }] as const;
  for (const [name, leap, settled] of [
    ['a new list', { list: inserted, entries: [] }, 'none'],
    ['an entry', { list: expired, entries }, 'infoStale'],
  ] as const) {
    const world = new SimulatedWorld({
      seed: 9,
      table: expired,
      labels: inserted,
      // Seconds without a sample: what was known before must not be served until one comes.
      profile: { pollNs: 10n * NS_PER_S, staleAfterNs: 60n * NS_PER_S },
      start: at('2026-06-30T23:59:30Z', expired),
    });
    t.true(world.runUntil(() => world.reading().state === 'synchronised'));
    const { epoch } = world.reading();
    t.true(world.runUntil(() => world.reading().epoch > epoch && world.reading().state === 'synchronised'));
    t.is(world.reading().leap, 'doubtful', name);
    t.true(world.truth > world.reading().latest, `${name}: a second behind, and in doubt`);
    const disruptions = world.discipline.memory().disruptions.length;
    world.input({ kind: 'leapKnowledge', leap });
    t.is(world.reading().state, 'unsynchronised', name);
    world.run(30n * NS_PER_S, (reading) => t.true(isTrue(world, reading), name), 20);
    t.is(world.reading().state, 'synchronised', name);
    t.is(world.reading().leap, settled, name);
    t.is(world.discipline.memory().disruptions.length, disruptions, `${name}: no disruption`);
  }
});

test('learning of a leap second causes no outage if no sample has arrived since', (t) => {
  const world = new SimulatedWorld({
    seed: 9,
    table: expired,
    labels: inserted,
    start: at('2026-06-30T23:59:30Z', expired),
  });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.server().up = false;
  world.run(60n * NS_PER_S);
  const { epoch } = world.reading();
  world.input({ kind: 'leapKnowledge', leap: { list: inserted, entries: [] } });
  world.server().up = true;
  world.run(10n * NS_PER_S, (reading) => t.true(isTrue(world, reading)), 20);
  t.is(world.reading().state, 'synchronised');
  t.is(world.reading().leap, 'none');
  t.is(world.reading().epoch, epoch);
});

test('a future leap second, or a list that changes nothing, causes no outage', (t) => {
  const world = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-06-30T12:00:00Z', expired) });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  for (const list of [inserted, silent]) {
    world.input({ kind: 'leapKnowledge', leap: { list, entries: [] } });
    t.is(world.reading().state, 'synchronised');
  }
});

test('an indicator that contradicts the table is an anomaly, told once, and shown until the server takes it back', (t) => {
  const world = new SimulatedWorld({ seed: 4, table: silent, start: at('2026-06-30T12:00:00Z', silent) });
  world.server().leap = 1;
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.run(5n * NS_PER_S);
  t.is(anomalies(world, 'leapContradiction'), 1);
  t.is(world.reading().leap, 'infoStale');
  world.server().leap = 0;
  world.run(NS_PER_S);
  t.is(world.reading().leap, 'none');
});

test('an expired table is reported once, and time is still served with a flag', (t) => {
  const world = new SimulatedWorld({ seed: 4, table: expired, start: at('2026-06-28T00:00:01Z') });
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  world.run(3n * NS_PER_S);
  t.is(anomalies(world, 'leapTableExpired'), 1);
  t.is(world.reading().leap, 'infoStale');
});

test('a reference that smears the leap second is refused, although its rate stays within the assumption', (t) => {
  // Coarse polls: a whole day of them would prove nothing more.
  const profile = {
    pollNs: 20n * NS_PER_S,
    startPollNs: NS_PER_S,
    staleAfterNs: 120n * NS_PER_S,
    rhoFloorPpb: 15_000n,
    coldForNs: 600n * NS_PER_S,
  };
  const world = new SimulatedWorld({
    seed: 5,
    table: inserted,
    profile,
    start: at('2026-06-29T22:00:00Z', inserted),
  });
  world.run(7_200n * NS_PER_S);
  t.is(world.reading().state, 'synchronised');
  const begin = world.truth;
  for (let i = 0; i < 180 && world.reading().state !== 'quarantined'; i++) {
    world.server().error = -(world.truth - begin) / 86_400n;
    world.run(20n * NS_PER_S);
  }
  t.is(world.reading().state, 'quarantined');
  t.is(anomalies(world, 'smearSuspected'), 1);
});

test('a release near a leap second ends the suspicion of smearing, and a changed oscillator does not renew it', (t) => {
  // The drift in memory is of a machine that this one no longer is.
  const memory = { ...freshMemory, driftPpb: -9_000, released: 0 };
  const profile = { pollNs: 20n * NS_PER_S, startPollNs: NS_PER_S, staleAfterNs: 120n * NS_PER_S };
  const start = at('2026-06-30T12:00:00Z', inserted);
  const restored = (): SimulatedWorld => {
    const world = new SimulatedWorld({ seed: 7, table: inserted, profile, start, memory });
    world.ratePpb = 5_000n;
    return world;
  };
  const world = restored();
  t.true(world.runUntil(() => world.reading().state === 'quarantined', 7_200n * NS_PER_S));
  t.is(anomalies(world, 'smearSuspected'), 1);
  world.input({ kind: 'release', what: 'latch', number: 1 });
  world.run(7_200n * NS_PER_S);
  t.is(world.reading().state, 'synchronised');
  t.is(anomalies(world, 'smearSuspected'), 1);

  const migrated = restored();
  migrated.input({ kind: 'machineDisrupted', detail: 'migrated' });
  migrated.run(7_200n * NS_PER_S);
  t.is(migrated.reading().state, 'synchronised');
});

test('a clock that starts near a leap second suspects no smearing from its first rough rate, even after a restart', (t) => {
  const options = { table: inserted, profile: profiles['public-nict'], addresses: ['a', 'b'] };
  const run = (seed: number, start: string, minutes: bigint, memory = freshMemory): SimulatedWorld => {
    const world = new SimulatedWorld({ ...options, seed, start: at(start, inserted), memory });
    world.server().path = symmetricPath(4_000_000n, 2_000_000n);
    world.run(minutes * 60n * NS_PER_S);
    t.is(anomalies(world, 'smearSuspected'), 0, `seed ${seed}`);
    return world;
  };
  for (let seed = 1; seed <= runs(30); seed++) {
    run(seed, '2026-06-30T12:00:00Z', 180n);
    const short = run(seed, '2026-06-29T12:00:00Z', 2n);
    run(seed + 100, '2026-06-30T12:00:00Z', 180n, short.discipline.memory(true));
  }
});

test('a monitor that smears is reported once, and is no evidence against the reference', (t) => {
  const monitors = ['a', 'b', 'c'];
  const world = new SimulatedWorld({
    seed: 6,
    table: inserted,
    monitors,
    start: at('2026-06-30T18:00:00Z', inserted),
  });
  for (const name of monitors) world.server(name).authenticated = true;
  t.true(world.runUntil(() => world.reading().state === 'synchronised'));
  for (const name of monitors) world.server(name).error = -250_000_000n;
  world.run(10n * NS_PER_S);
  t.is(world.reading().state, 'synchronised');
  t.is(anomalies(world, 'smearSuspected'), 3);
  t.is(anomalies(world, 'referenceSuspected'), 0);
  for (const name of monitors) world.server(name).error = -2_000_000_000n;
  world.run(10n * NS_PER_S);
  t.is(world.reading().state, 'quarantined', 'more than a smear explains');
});

// ---- over a restart ------------------------------------------------------------------------------------------------

const restarted = (world: SimulatedWorld, start: string, table: LeapTable): SimulatedWorld =>
  new SimulatedWorld({ seed: 10, table, start: at(start, table), memory: world.discipline.memory() });

/** Synchronised on the last day, while the server's indicator contradicts the list. */
function contradicted(): SimulatedWorld {
  const world = new SimulatedWorld({ seed: 9, table: silent, start: at('2026-06-30T23:20:00Z', silent) });
  world.server().leap = 1;
  untilServing(world);
  return world;
}

/** Synchronised on the last day, with a list that has ended. */
function unknowing(): SimulatedWorld {
  const world = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-06-30T23:20:00Z', expired) });
  untilServing(world);
  return world;
}

function untilServing(world: SimulatedWorld): void {
  if (!world.runUntil(() => world.reading().state === 'synchronised')) throw new Error('never synchronised');
}

test('a contradiction stands over a restart before the midnight, although the server has taken it back', (t) => {
  const world = contradicted();
  t.is(world.reading().leap, 'doubtful');
  const again = restarted(world, '2026-06-30T23:50:00Z', silent);
  t.is(again.reading().leap, 'doubtful', 'before anything was heard');
  untilServing(again);
  t.is(again.reading().leap, 'doubtful', 'the same list says nothing new');
  again.input({ kind: 'leapKnowledge', leap: { list: silent, entries: [] } });
  t.is(again.reading().leap, 'doubtful');
  const entries = [{ midnightPosix: JULY_2026, change: 0 }] as const;
  again.input({ kind: 'leapKnowledge', leap: { list: silent, entries } });
  t.is(again.reading().leap, 'none', 'an entry about that midnight settles it');
  t.is(again.discipline.memory().leapDoubt, null);
});

test('a doubtful midnight that passed while the node was down is settled only by a person or a list, not by samples', (t) => {
  for (const [name, world, table] of [
    ['contradicted', contradicted(), silent],
    ['nobody may say', unknowing(), expired],
  ] as const) {
    const again = restarted(world, '2026-07-01T00:10:00Z', table);
    untilServing(again);
    again.run(30n * NS_PER_S);
    t.is(again.reading().leap, 'doubtful', name);
    t.deepEqual(
      phases(again).filter((phase) => phase === 'doubtful'),
      ['doubtful'],
      `${name}: told once`,
    );
    const third = restarted(again, '2026-07-02T00:00:00Z', table);
    untilServing(third);
    t.is(third.reading().leap, 'doubtful', `${name}: over another restart, too`);
    third.input({ kind: 'release', what: 'leap', number: 5 });
    t.not(third.reading().leap, 'doubtful');
    t.is(restarted(third, '2026-07-03T00:00:00Z', table).discipline.memory().leapDoubt, null);
  }
});

test('a node that runs through a doubtful midnight settles it by the times after it', (t) => {
  const world = restarted(contradicted(), '2026-06-30T23:59:30Z', silent);
  untilServing(world);
  t.is(world.reading().leap, 'doubtful');
  world.run(60n * NS_PER_S);
  t.is(world.reading().leap, 'none');
  t.is(world.discipline.memory().leapDoubt, null);
});

test('a passed doubt is settled by another list', (t) => {
  const world = restarted(contradicted(), '2026-07-01T00:10:00Z', silent);
  untilServing(world);
  t.is(world.reading().leap, 'doubtful');
  world.input({
    kind: 'leapKnowledge',
    leap: { list: { ...silent, hash: 'cd'.repeat(20) }, entries: [] },
  });
  t.is(world.reading().leap, 'none');
});

test('a month’s end that a node missed after its list expired is in doubt', (t) => {
  const stopped = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-06-29T12:00:00Z') });
  untilServing(stopped);
  t.is(stopped.discipline.memory().leapDoubt, null, 'more than a day before: nothing is in doubt yet');
  for (const [name, memory] of [
    ['a first start', undefined],
    ['stopped before', stopped.discipline.memory(true)],
  ] as const) {
    const start = at('2026-07-02T00:00:00Z', inserted);
    const world = new SimulatedWorld({
      seed: 10,
      table: expired,
      labels: inserted,
      start,
      ...(memory && { memory }),
    });
    untilServing(world);
    world.run(10n * NS_PER_S);
    t.is(world.reading().leap, 'doubtful', name);
    t.deepEqual(phases(world), ['doubtful', 'dailyCheck'], name);
    const again = new SimulatedWorld({
      seed: 11,
      table: expired,
      labels: inserted,
      start: taiNs(start + 60n * NS_PER_S),
      memory: world.discipline.memory(),
    });
    untilServing(again);
    t.is(again.reading().leap, 'doubtful', `${name}: over a restart, too`);
    again.input({ kind: 'leapKnowledge', leap: { list: inserted, entries: [] } });
    again.run(10n * NS_PER_S, (reading) => t.true(isTrue(again, reading), name), 20);
    t.is(again.reading().state, 'synchronised', name);
    t.is(again.reading().leap, 'none', name);
  }
});

test('a node that runs, but has no time for weeks, misses midnights like one that is down', (t) => {
  const left = at('2026-05-20T00:00:00Z');
  const running = keeper(expired);
  running.collectFindings(left, 1);
  const started = new LeapTracker({ list: expired, entries: [] }, null, left);
  for (const [name, node] of Object.entries({ running, started })) {
    for (const [label, doubtful] of [
      ['2026-07-03T00:00:00Z', 1],
      // The midnight that it waited for, and the first of those after it.
      ['2026-10-03T00:00:00Z', 2],
    ] as const) {
      const back = at(label);
      const told = node
        .collectFindings(back, doubtful)
        .filter((found) => found.kind === 'leap' && found.phase === 'doubtful');
      t.is(told.length, doubtful, `${name}, ${label}`);
      t.is(node.stateAt(back), 'doubtful', `${name}, ${label}`);
      node.release();
      t.is(node.stateAt(back), 'infoStale', `${name}, ${label}`);
    }
  }
});

test('a midnight just before a clock lost its time counts as missed', (t) => {
  const world = new SimulatedWorld({
    seed: 9,
    table: expired,
    labels: inserted,
    // Nobody looks for two minutes: as when the clock's thread stands still.
    profile: { pollNs: 120n * NS_PER_S, staleAfterNs: 600n * NS_PER_S },
    limits: { syncNs: 10_000_000n, holdNs: 13_000_000n },
    start: at('2026-06-30T23:57:00Z'),
  });
  untilServing(world);
  world.server().up = false;
  t.true(world.runUntil(() => world.discipline.published().state === 'outOfTolerance'));
  t.true(world.truth > at('2026-07-01T00:00:00Z', inserted));
  const again = restarted(world, '2026-07-01T01:00:00Z', expired);
  untilServing(again);
  t.is(again.reading().leap, 'doubtful');
});

test('each missed midnight needs its own entry, and a release settles all of them', (t) => {
  const entries = [JULY_2026, AUGUST_2026].map((midnightPosix) => ({ midnightPosix, change: 0 }) as const);
  const world = (): SimulatedWorld => {
    const first = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-08-15T00:00:00Z') });
    untilServing(first);
    return first;
  };
  const entered = world();
  for (const [known, leap] of [
    [entries.slice(0, 1), 'doubtful'],
    [entries, 'infoStale'],
  ] as const) {
    entered.input({ kind: 'leapKnowledge', leap: { list: expired, entries: known } });
    t.is(entered.reading().leap, leap);
  }
  const released = world();
  released.input({ kind: 'release', what: 'leap', number: 5 });
  released.run(NS_PER_S);
  t.is(released.reading().leap, 'infoStale');
  t.is(restarted(released, '2026-08-31T00:00:00Z', expired).reading().leap, 'infoStale');
});

test('a node that ran at every month’s end keeps working with an expired list, also across restarts', (t) => {
  const world = new SimulatedWorld({ seed: 9, table: expired, start: at('2026-06-30T23:59:30Z') });
  untilServing(world);
  world.run(60n * NS_PER_S);
  const again = restarted(world, '2026-07-20T00:00:00Z', expired);
  untilServing(again);
  t.is(again.reading().leap, 'infoStale');
});

test('after a restart, the first samples are read with a leap second that an operator entered', (t) => {
  const start = at('2026-07-02T00:00:00Z', inserted);
  const entries = [{ midnightPosix: JULY_2026, change: 1 }] as const;
  const first = new SimulatedWorld({ seed: 9, table: expired, labels: inserted, entries, start });
  untilServing(first);
  const world = new SimulatedWorld({
    seed: 10,
    table: expired,
    labels: inserted,
    start: taiNs(start + 60n * NS_PER_S),
    memory: first.discipline.memory(),
  });
  // The node has its list at once; the log says again what was entered when there is a leader.
  world.input({ kind: 'leapKnowledge', leap: { list: expired, entries: [] } });
  untilServing(world);
  t.true(isTrue(world, world.reading()));
  t.is(world.reading().leap, 'infoStale');
  world.input({ kind: 'leapKnowledge', leap: { list: expired, entries } });
  world.run(10n * NS_PER_S, (reading) => t.true(isTrue(world, reading)), 20);
  t.deepEqual(
    world.events.flatMap((event) => (event.kind === 'transition' ? [event.reason] : [])),
    ['firstSample', 'acquired'],
  );
});
