/** In-memory summaries of many segments of the history index, with which a query skips years of the log in a few steps. */

import { extendPeriod, type Period } from './period.js';
import type { Segment } from './segment.js';
import type { SegmentSummary, StoredSegment } from './stored-segment.js';
import { mergeMentions } from './subject.js';

/** Near the square root of the 24,300 segments that 100 TSAs fill in ten years. */
export const GROUP_SEGMENTS = 128;

export interface SegmentGroup extends SegmentSummary {
  readonly segments: readonly Segment[];
}

/** Ascending, and covering the log without a gap. */
export type Segments = readonly (Segment | SegmentGroup)[];

function hull(periods: readonly (Period | null | undefined)[]): Period | null {
  let all: Period | null = null;
  for (const period of periods)
    if (period != null) all = extendPeriod(extendPeriod(all, period.from), period.to);
  return all;
}

/** @param segments consecutive */
export function groupOf(segments: readonly StoredSegment[]): SegmentGroup {
  const summaries = segments.map(({ summary }) => summary);
  return {
    segments,
    first: segments[0]?.first ?? 0,
    end: segments.at(-1)?.end ?? 0,
    measured: hull(summaries.map(({ measured }) => measured)),
    listed: hull(summaries.map(({ listed }) => listed)) ?? undefined,
    mentions: mergeMentions(summaries.map(({ mentions }) => mentions)),
    hasAuditsOf: (device) => summaries.some(({ hasAuditsOf }) => hasAuditsOf?.(device) ?? true),
  };
}

/**
 * Yields the segments that overlap a range of leaves.
 * @param mayMatch is asked when the walk reaches a group; if it returns false, the group's segments are left out
 */
export function* segmentsIn(
  all: Segments,
  range: { readonly start: number; readonly end: number; readonly newest?: boolean },
  mayMatch: (group: SegmentSummary) => boolean = () => true,
): Generator<Segment> {
  const parts = overlapping(all, range.start, range.end);
  for (const part of range.newest === true ? parts.toReversed() : parts) {
    if (!('segments' in part)) yield part;
    else if (mayMatch(part)) yield* segmentsIn(part.segments, range);
  }
}

const overlapping = (all: Segments, start: number, end: number): Segments =>
  all.filter((part) => part.end > start && part.first < end);

/** Narrows a list to a range of leaves. Groups within the range stay whole. */
export const narrowSegments = (all: Segments, start: number, end: number): Segments =>
  overlapping(all, start, end).flatMap((part) =>
    'segments' in part && (part.first < start || part.end > end)
      ? overlapping(part.segments, start, end)
      : part,
  );
