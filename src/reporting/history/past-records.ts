/** Finds records by fields such as type, node or device (./subject.ts) in the history index, whose segments cover the log without a gap. */

import { neverSpent, type Period } from './segment.js';
import { overlaps } from './period.js';
import { segmentsIn, type Segments } from './segment-group.js';
import { mayHoldRecords, type SegmentSummary } from './stored-segment.js';
import type { RecordFilter } from './subject.js';

export interface RecordQuery {
  readonly filter: RecordFilter;
  /** If given, the matches are the lists of `filter.device` that count for tokens of this period. */
  readonly tokens?: Period | undefined;
  /** The range of leaves to search; `end` is exclusive. */
  readonly start: number;
  readonly end: number;
  /** The maximum number of results. */
  readonly limit: number;
  /** If true, the last matches are returned instead of the first. */
  readonly newest: boolean;
}

export interface RecordAnswer {
  /** The results are in ascending order. */
  readonly leaves: readonly number[];
  /** The `start` of the next page or, with `newest`, the `end` of the previous page; null if there is none. */
  readonly next: number | null;
}

export function queryRecords(
  segments: Segments,
  { filter, start, end, limit, newest, tokens }: RecordQuery,
  isSpent = neverSpent,
): RecordAnswer {
  const found: number[] = [];
  const mayMatch = (group: SegmentSummary): boolean =>
    tokens === undefined ? mayHoldRecords(group, filter) : overlaps(group.listed, tokens);
  for (const segment of segmentsIn(segments, { start, end, newest }, mayMatch)) {
    if (isSpent()) return { leaves: found, next: newest ? segment.end : segment.first };
    const matches =
      tokens === undefined ? segment.leavesAbout(filter) : segment.tokenListsOf(filter.device ?? '', tokens);
    const leaves = matches.filter((leaf) => leaf >= start && leaf < end);
    if (newest) found.unshift(...leaves.slice(-limit - 1));
    else found.push(...leaves.slice(0, limit + 1));
    if (found.length > limit) break;
  }
  if (found.length <= limit) return { leaves: found, next: null };
  const leaves = newest ? found.slice(-limit) : found.slice(0, limit);
  return { leaves, next: (newest ? leaves[0] : found[limit]) ?? null };
}
