/** Finds the periods in which a TSA had no lease. A disconnected TSA is not audited, so a list of its audits would show no failure for these periods. */

import type { Span } from '#reporting/reports/core/format.js';
import { addSpan, endSpansAt, subtractSpans } from '#reporting/reports/core/spans.js';
import { min } from '#base/time/arithmetic.js';
import { taiNs } from '#base/time/types.js';
import { taiFromDate } from '#base/time/leap-table.js';
import type { PastAuditMessage } from '#platform/wire/past-audits.js';
import type { Period } from '../view/plot.js';
import type { Lapses } from '../view/tsas/api.js';
import { label, posixMs } from './instants.js';

const secondsOf = ({ from, to }: Span): number => Number(to - from) / 1e9;

/**
 * The search begins with the first certificate among the audits, or once a lease from before the period has surely ended.
 * @param audits consecutive audits up to the end of the period, oldest first
 * @param stops when the device was ordered to stop, oldest first. Unit: TAI ns.
 * @param areAll whether the period has no earlier ones
 */
export function findLapses(
  audits: readonly PastAuditMessage[],
  stops: readonly bigint[],
  period: Period,
  areAll: boolean,
): { readonly lapses: Lapses | null; readonly secondsBefore: (audit: PastAuditMessage) => number } {
  const to = taiFromDate(period.to);
  const leased: Span[] = [];
  // While its policy gives no lease, a device lacks none.
  const expected: Span[] = [];
  const [first] = audits;
  if (areAll && first !== undefined && first.sequence > 1 && first.lease > 0n)
    addSpan(expected, { from: taiNs(taiFromDate(period.from) + first.lease), to });
  for (const { end, found, lease, recorded, verdict } of audits) {
    if (lease === 0n) endSpansAt(expected, recorded);
    else if (verdict === 'fail') endSpansAt(leased, recorded);
    else if (end?.kind === 'certified') {
      const leaseEnd = (found?.earliest ?? recorded) + lease;
      const stop = stops.find((time) => time >= end.recorded) ?? leaseEnd;
      addSpan(leased, { from: end.recorded, to: taiNs(min(leaseEnd, stop)) });
      addSpan(expected, { from: end.recorded, to });
    }
  }
  const spans = subtractSpans(expected, leased).filter((span) => secondsOf(span) >= 1);
  const from = expected[0]?.from ?? to;
  const lapses = {
    since: label(from),
    examinedS: secondsOf({ from, to }),
    totalS: spans.reduce((sum, span) => sum + secondsOf(span), 0),
    periods: spans.map((span) => ({ from: posixMs(span.from), to: posixMs(span.to) })),
  };
  const secondsBefore = ({ end }: PastAuditMessage): number => {
    const ended = spans.find((span) => span.to === end?.recorded);
    return ended === undefined ? 0 : secondsOf(ended);
  };
  return { lapses: spans.length === 0 ? null : lapses, secondsBefore };
}
