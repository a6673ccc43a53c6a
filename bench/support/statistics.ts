/** Percentiles, medians, and how a number is printed. */

/** The smallest value with at least `share` of the ascending values at or below it; NaN of none. */
export function percentile(ascending: readonly number[], share: number): number {
  return ascending[Math.min(ascending.length - 1, Math.floor(ascending.length * share))] ?? Number.NaN;
}

export function median(values: readonly number[]): number {
  const ascending = [...values].sort((a, b) => a - b);
  const middle = ascending.length >> 1;
  const upper = ascending[middle] ?? Number.NaN;
  return ascending.length % 2 === 1 ? upper : ((ascending[middle - 1] ?? Number.NaN) + upper) / 2;
}

/** Three significant digits, or a whole number: none of these measurements is more precise. */
export function rounded(value: number): number {
  return Math.abs(value) >= 100 ? Math.round(value) : Number(value.toPrecision(3));
}

/** Where the median of what was sampled lies, with a confidence of 95 % and whatever its distribution; of fewer than six values, their range. */
export function medianInterval(values: readonly number[]): readonly [number, number] {
  const ascending = [...values].sort((a, b) => a - b);
  const { length } = ascending;
  // The median lies below the value at `outside` as often as at most that many of `length` coins show heads.
  let outside = 0;
  let exactly = 2 ** -length;
  for (let atMost = exactly; ; outside++) {
    exactly *= (length - outside) / (outside + 1);
    atMost += exactly;
    if (atMost > 0.025) break;
  }
  return [ascending[outside] ?? Number.NaN, ascending[length - 1 - outside] ?? Number.NaN];
}
