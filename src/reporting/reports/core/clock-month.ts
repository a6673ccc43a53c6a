/** Summarises for a monthly report how far each node's clock was from UTC(NICT), as measured against the node's references. */

import { mergeClockSums, type ClockSum } from '../../history/clock-sums.js';
import { durNs, NS_PER_S } from '#base/time/types.js';
import { dayOf } from './device-month.js';
import type { ClockReport, Extent, Span } from './format.js';

/**
 * Returns one report per node, sorted by site and node.
 * @param sums those outside the period are ignored
 */
export function clocksOfMonth(
  sums: readonly ClockSum[],
  period: Span,
  siteOf: (node: string) => string,
): readonly ClockReport[] {
  const within = sums.filter(({ from }) => from >= period.from && from < period.to);
  return [...sumsBy(within, ({ node }) => node)]
    .map(([node, all]): ClockReport => {
      const { count: comparisons, uncertainty, bound, exceeded } = all;
      const own = within.filter((sum) => sum.node === node);
      const days = [...sumsBy(own, ({ from }) => dayOf(from, period))]
        .sort(([a], [b]) => a - b)
        .map(([day, sum]) => ({ day, comparisons: sum.count, offset: extentOf(sum), bound: sum.bound }));
      const site = siteOf(node);
      return { node, site, comparisons, offset: extentOf(all), uncertainty, bound, exceeded, days };
    })
    .sort((a, b) => compare(a.site, b.site) || compare(a.node, b.node));
}

function sumsBy<K>(sums: readonly ClockSum[], keyOf: (sum: ClockSum) => K): ReadonlyMap<K, ClockSum> {
  const found = new Map<K, ClockSum>();
  for (const sum of sums) {
    const known = found.get(keyOf(sum));
    found.set(keyOf(sum), known === undefined ? sum : mergeClockSums(known, sum));
  }
  return found;
}

const extentOf = ({ lowest, highest, totalS, totalNs, count }: ClockSum): Extent => ({
  lowest,
  mean: durNs((totalS * NS_PER_S + totalNs) / BigInt(count)),
  highest,
});

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
