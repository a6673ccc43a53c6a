/** Queries the aggregated comparisons of the nodes' clocks (./clock-sums.ts) in the history index, whose segments cover the log without a gap. */

import { ClockSums, type ClockSum } from './clock-sums.js';
import { segmentsIn, type Segments } from './segment-group.js';

/** A range of leaves; `end` is exclusive. */
export interface ClockQuery {
  readonly start: number;
  readonly end: number;
}

/** The sums of all segments that overlap the range, which therefore include some earlier and later times. */
export function queryClocks(segments: Segments, range: ClockQuery): readonly ClockSum[] {
  const sums = new ClockSums();
  for (const segment of segmentsIn(segments, range)) for (const sum of segment.clocks()) sums.add(sum);
  return sums.all;
}
