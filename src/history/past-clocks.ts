/** Asking what the clocks were like: over a list of stretches that cover the log without a gap. */

import { ClockSums, type ClockSum } from './clock-sums.js';
import type { Stretch } from './stretch.js';

/** The first leaf that is of interest, and the one behind the last. */
export interface ClockQuestion {
  readonly start: number;
  readonly end: number;
}

/** The sums of all stretches that hold one of these leaves, and so those of some earlier and later times as well. */
export function clocksIn(stretches: readonly Stretch[], { start, end }: ClockQuestion): readonly ClockSum[] {
  const sums = new ClockSums();
  for (const stretch of stretches)
    if (stretch.end > start && stretch.first < end) for (const sum of stretch.clocks()) sums.add(sum);
  return sums.all;
}
