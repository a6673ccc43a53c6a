/** Collapses consecutive routine comparisons in `taactl clock history` into one row, so that a day's clock events stay visible. */

import type { TaiNs } from '#base/time/types.js';
import type { ClockHistoryFact, ComparisonFact } from '#operations/auditor/clock-charts/history.js';
import { longestPause } from '#operations/auditor/clock-charts/phases.js';

type DatedComparison = ComparisonFact & { readonly time: TaiNs };

/** Consecutive comparisons of one clock with one source, in the same state and at the same level. */
export interface ComparisonRun {
  readonly kind: 'comparisons';
  readonly facts: [DatedComparison, ...DatedComparison[]];
}

/** Fewer comparisons do not show how often a source is asked, and so what a pause is. They stay single rows. */
const FEWEST_TO_FOLD = 10;

const isFoldable = (fact: ClockHistoryFact): fact is DatedComparison =>
  fact.kind === 'comparison' && fact.time !== null;

const seriesOf = ({ node, source }: ComparisonFact): string => `${node} ${source}`;

/** For each series that is long enough to be folded, the longest time between two comparisons that is no pause. */
function pausesOf(facts: readonly ClockHistoryFact[]): ReadonlyMap<string, bigint> {
  const series = Map.groupBy(facts.filter(isFoldable), seriesOf);
  const long = [...series].filter(([, comparisons]) => comparisons.length >= FEWEST_TO_FOLD);
  return new Map(
    long.map(([name, comparisons]) => [name, longestPause(comparisons.map(({ time }) => time))]),
  );
}

function continues({ facts }: ComparisonRun, next: DatedComparison, longest: bigint | undefined): boolean {
  const last = facts.at(-1) ?? facts[0];
  const isEqual = (['role', 'state', 'level', 'delayed'] as const).every((key) => last[key] === next[key]);
  return isEqual && longest !== undefined && next.time - last.time <= longest;
}

/** A run stands at the place of its first comparison. A pause ends it, and so does any other event of its node, such as an anomaly. */
export function foldComparisons(
  facts: readonly ClockHistoryFact[],
): readonly (ClockHistoryFact | ComparisonRun)[] {
  const pauses = pausesOf(facts);
  const rows: (ClockHistoryFact | ComparisonRun)[] = [];
  const openRuns = new Map<string, ComparisonRun>();
  for (const fact of facts) {
    if (!isFoldable(fact)) {
      for (const [series, run] of openRuns) if (run.facts[0].node === fact.node) openRuns.delete(series);
      rows.push(fact);
      continue;
    }
    const series = seriesOf(fact);
    const open = openRuns.get(series);
    if (open !== undefined && continues(open, fact, pauses.get(series))) {
      open.facts.push(fact);
      continue;
    }
    const run: ComparisonRun = { kind: 'comparisons', facts: [fact] };
    openRuns.set(series, run);
    rows.push(run);
  }
  return rows.map((row) => (row.kind === 'comparisons' && row.facts.length === 1 ? row.facts[0] : row));
}
