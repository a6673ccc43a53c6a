/** Aggregates a device's audits or a node's clock comparisons into time steps. A year becomes a few hundred numbers that keep every extreme. */

import { max, min } from '#base/time/arithmetic.js';
import { instantOf, resultOf, type AuditRow } from './audit-row.js';
import { forEachAudit } from './past-audits.js';
import { neverSpent, type IsSpent, type Period, type Segment } from './segment.js';
import { narrowSegments, segmentsIn, type Segments } from './segment-group.js';
import { DAY } from '#base/time/types.js';

export interface TrendQuery {
  readonly of: { readonly device: string } | { readonly node: string };
  /** The first step begins at the start of this period. */
  readonly period: Period;
  /** Unit: ns. */
  readonly step: bigint;
  /** Segments outside this range of leaves are skipped. */
  readonly start: number;
  readonly end: number;
  /** `next` of the previous answer. */
  readonly from?: number;
}

export interface TrendStep {
  readonly from: bigint;
  readonly count: number;
  /** The range of the differences from UTC(NICT); null if none was measured. */
  readonly range: { readonly lowest: bigint; readonly highest: bigint } | null;
  /** For a node, the largest stated bound of the served time. */
  readonly bound: bigint;
  /** Failed audits, or comparisons beyond the alarm level. */
  readonly faults: number;
  /** Inconclusive and voided audits. */
  readonly undecided: number;
}

export interface TrendAnswer {
  /** Ascending; steps in which nothing happened are left out. */
  readonly steps: readonly TrendStep[];
  /** The leaf at which the query must go on; null if it is complete. */
  readonly next: number | null;
}

type AddStep = (part: TrendStep) => void;

/** @param earlier the steps of the previous answer */
export function queryTrend(
  all: Segments,
  query: TrendQuery,
  isSpent = neverSpent,
  earlier: readonly TrendStep[] = [],
): TrendAnswer {
  const { of, period, step, start, end } = query;
  const segments = narrowSegments(all, query.from ?? start, end);
  const steps = new Map(earlier.map((known) => [known.from, known]));
  const add: AddStep = (part) => {
    const from = part.from - ((part.from - period.from) % step);
    const known = steps.get(from);
    steps.set(from, known === undefined ? { ...part, from } : mergeSteps(known, part));
  };
  const next =
    'device' in of
      ? eachAudit(segments, of.device, query, add, isSpent)
      : eachSum(segments, of.node, query, add, isSpent);
  return { steps: [...steps.values()].sort((a, b) => Number(a.from - b.from)), next };
}

function eachSum(
  segments: Segments,
  node: string,
  query: TrendQuery,
  add: AddStep,
  isSpent: IsSpent,
): number | null {
  for (const segment of segmentsIn(segments, query)) {
    if (isSpent()) return segment.first;
    sumsOf(segment, node, query).forEach(add);
  }
  return null;
}

function eachAudit(
  segments: Segments,
  device: string,
  { period, from = 0 }: TrendQuery,
  add: AddStep,
  isSpent: IsSpent,
): number | null {
  const found = (row: AuditRow): void => {
    const result = resultOf(row);
    add({
      from: instantOf(row),
      count: 1,
      range: row.found && { lowest: row.found.low, highest: row.found.high },
      bound: 0n,
      faults: Number(result === 'failed'),
      undecided: Number(result === 'inconclusive' || result === 'voided'),
    });
  };
  return forEachAudit(segments, { device, period, from, failed: false, limit: Infinity }, found, isSpent);
}

const sumsOf = (segment: Segment, node: string, { period, step }: TrendQuery): readonly TrendStep[] =>
  segment
    .clocks(step % DAY === 0n && period.from % DAY === 0n ? 'day' : 'minutes')
    .filter((sum) => sum.node === node && period.from <= sum.from && sum.from <= period.to)
    .map(({ from, count, lowest, highest, bound, exceeded }) => ({
      from,
      count,
      bound,
      range: { lowest, highest },
      faults: exceeded,
      undecided: 0,
    }));

const mergeSteps = (a: TrendStep, b: TrendStep): TrendStep => ({
  from: a.from,
  count: a.count + b.count,
  range:
    a.range === null || b.range === null
      ? (a.range ?? b.range)
      : { lowest: min(a.range.lowest, b.range.lowest), highest: max(a.range.highest, b.range.highest) },
  bound: max(a.bound, b.bound),
  faults: a.faults + b.faults,
  undecided: a.undecided + b.undecided,
});
