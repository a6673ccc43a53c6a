/** Set operations on periods of time. A set is a list of spans in ascending order that neither overlap nor touch. */

import { max, min } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import type { Span } from './format.js';

export type Spans = readonly Span[];

/** Adds a span in place. The search starts at the end, where most spans belong, so adding tens of thousands stays fast. */
export function addSpan(spans: Span[], { from, to }: Span): void {
  if (from >= to) return;
  const first = spans.findLastIndex((span) => span.to < from) + 1;
  let end = first;
  let joined: Span = { from, to };
  for (let next = spans[end]; next !== undefined && next.from <= to; next = spans[++end])
    joined = { from: min(joined.from, next.from), to: max(joined.to, next.to) };
  spans.splice(first, end - first, joined);
}

/** What lies in `spans` and in none of `others`. */
export function subtractSpans(spans: Spans, others: Spans): Spans {
  const left: Span[] = [];
  let at = 0;
  for (const { from, to } of spans) {
    let begin = from;
    while (at < others.length && (others[at] as Span).to <= begin) at += 1;
    for (let i = at; i < others.length && (others[i] as Span).from < to; i++) {
      const other = others[i] as Span;
      if (other.from > begin) left.push({ from: begin, to: other.from });
      begin = max(begin, other.to);
    }
    if (begin < to) left.push({ from: begin, to });
  }
  return left;
}

/** The part of a span that lies in another one; null if none does. */
export function intersectSpans({ from, to }: Span, outer: Span): Span | null {
  const common = { from: max(from, outer.from), to: min(to, outer.to) };
  return common.from < common.to ? common : null;
}

/** Removes everything from `end` on, in place. */
export function endSpansAt(spans: Span[], end: TaiNs): void {
  spans.length = spans.findLastIndex(({ from }) => from < end) + 1;
  const last = spans.pop();
  if (last !== undefined) spans.push({ from: last.from, to: min(last.to, end) });
}

/** At most so many of the longest spans, in their order. Of two equally long spans, the earlier is kept. */
export function longestSpans<S extends Span>(spans: readonly S[], most: number): readonly S[] {
  const longest = new Set(spans.toSorted((a, b) => Number(b.to - b.from - (a.to - a.from))).slice(0, most));
  return spans.filter((span) => longest.has(span));
}
