/** Periods of time in TAI nanoseconds, by which a node's history index is searched. */

/** Both ends are inclusive. */
export interface Period {
  readonly from: bigint;
  readonly to: bigint;
}

export const overlaps = (period: Period | null | undefined, { from, to }: Period): boolean =>
  period != null && period.from <= to && from <= period.to;

export const extendPeriod = (period: Period | null, at: bigint): Period => ({
  from: period === null || at < period.from ? at : period.from,
  to: period === null || at > period.to ? at : period.to,
});
