/** Queries the clock sums over a list of segments that cover the log without a gap. */

import { ClockSums, type ClockSum } from './clock-sums.js';
import type { Stretch } from './stretch.js';

/** A range of leaves; `end` is exclusive. */
export interface ClockQuestion {
  readonly start: number;
  readonly end: number;
}

/** The sums of all segments that overlap the range, which therefore include some earlier and later times. */
export function clocksIn(stretches: readonly Stretch[], { start, end }: ClockQuestion): readonly ClockSum[] {
  const sums = new ClockSums();
  for (const stretch of stretches)
    if (stretch.end > start && stretch.first < end) for (const sum of stretch.clocks()) sums.add(sum);
  return sums.all;
}
