/** Tests how `taactl clock history` collapses consecutive clock comparisons into rows on a terminal. */

import test from 'ava';
import { MINUTE, taiNs } from '#base/time/types.js';
import type { ClockHistoryFact, ComparisonFact } from '#operations/auditor/clock-charts/history.js';
import { foldComparisons } from '../../../../cmd/taactl/commands/clock/comparison-runs.js';
import { foldedFactTable } from '../../../../cmd/taactl/commands/clock/history.js';

const NOON = 1_798_632_037n * 1_000_000_000n; // 2026-12-30T12:00:00Z

const at = (minute: number, node = 'tokyo') => {
  const time = taiNs(NOON + BigInt(minute) * MINUTE);
  return { leaf: minute, time, committed: time, delayed: false, node };
};

const comparison = (minute: number, change: Partial<ComparisonFact> = {}): ComparisonFact => ({
  ...at(minute),
  kind: 'comparison',
  source: 'nict',
  address: '192.0.2.1',
  role: 'reference',
  authenticated: false,
  offsetNs: 1_000n,
  uncertaintyNs: 2_000n,
  delayNs: 4_000n,
  halfWidthNs: 5_000n,
  state: 'synchronised',
  level: 'ok',
  ...change,
});

/** One comparison a minute. */
const minutes = (from: number, count: number, change: Partial<ComparisonFact> = {}): ComparisonFact[] =>
  Array.from({ length: count }, (_, i) => comparison(from + i, change));

const anomaly = (minute: number, node: string): ClockHistoryFact => ({
  ...at(minute, node),
  kind: 'anomaly',
  code: 'suspectSample',
  source: 'nict',
  detail: 'far off',
});

const rowsOf = (...facts: readonly (ClockHistoryFact | ClockHistoryFact[])[]) =>
  foldComparisons(facts.flat()).map((row) => (row.kind === 'comparisons' ? row.facts.length : row.kind));

test('a day of comparisons gives one row for each node and source, although they take turns', (t) => {
  const day = minutes(0, 1_440).flatMap((one) => [one, { ...one, node: 'osaka' }, { ...one, source: 'gps' }]);
  t.deepEqual(rowsOf(day), [1_440, 1_440, 1_440]);
});

test('a folded row of comparisons ends at a pause', (t) => {
  t.deepEqual(rowsOf(minutes(0, 10), minutes(20, 5)), [10, 5]);
});

test('a few comparisons stay single rows, because they do not show what a pause is', (t) => {
  t.deepEqual(rowsOf(comparison(0), comparison(600)), ['comparison', 'comparison']);
});

test('a folded row of comparisons ends at an event of its own node, and not at that of another', (t) => {
  t.deepEqual(rowsOf(minutes(0, 6), anomaly(6, 'tokyo'), minutes(6, 4)), [6, 'anomaly', 4]);
  t.deepEqual(rowsOf(minutes(0, 6), anomaly(6, 'osaka'), minutes(6, 4)), [10, 'anomaly']);
});

test('a comparison in another state, at another level, delayed or undated keeps a row of its own', (t) => {
  for (const change of [{ state: 'holdover' }, { level: 'alarm' }, { delayed: true }, { time: null }])
    t.deepEqual(rowsOf(minutes(0, 6), comparison(6, change), minutes(7, 4)), [6, 'comparison', 4]);
});

test('a folded row of comparisons shows its period, its largest offset and its widest bound', (t) => {
  const facts = [
    ...minutes(0, 8),
    comparison(8, { offsetNs: -7_000n }),
    comparison(9, { halfWidthNs: 9_000n }),
  ];
  t.regex(
    foldedFactTable(facts),
    /2026-12-30T12:00:00\.000 +tokyo +TAA - reference +10 comparisons until 2026-12-30T12:09:00, at worst -7 us ±2 us against nict, synchronised, bound ±9 us\n.*-o wide/,
  );
});
