/**
 * Keeps the pages of a report from stating a standing cluster time as a fact. The report's bytes have the times as they were recorded, and its
 * background names the outages of the clocks (../../history/clock-outages.ts).
 */

import type { TaiNs } from '#base/time/types.js';
import type { ClockOutage } from '../../history/clock-outages.js';
import type { DeviceReport, Span, UnservedCause } from '../core/format.js';
import { addSpan, intersectSpans, type Spans } from '../core/spans.js';
import type { RenderContext } from './context.js';
import type { ReportMessages } from './messages.js';

/** Returns a function that writes the time of a record. Its `zone` follows the time, as in " UTC". */
export function recordedLabels(
  outages: readonly ClockOutage[],
  utc: (time: TaiNs) => string,
  words: ReportMessages,
): (time: TaiNs, zone?: string) => string {
  const standing = new Set(outages.map(({ standingTime }) => standingTime));
  return (time, zone = '') => {
    if (time === 0n) return words.beforeFirstTime;
    return standing.has(time) ? words.notBefore(utc(time) + zone) : utc(time) + zone;
  };
}

/** The kinds of concern by which an order causes each kind of time without service. */
const orderedBy: Readonly<Partial<Record<UnservedCause, readonly string[]>>> = {
  stop: ['stop'],
  interruption: ['emergency'],
  keySuspended: ['keySuspended', 'keyCompromised'],
};

/**
 * The time without service that the report's bytes put down to an order which was given while no clock served. Such an order bears the time
 * at which the outage began, although the TAA could serve nobody until the outage ended.
 */
export function blamedOnOrders({ device, availability }: DeviceReport, shown: RenderContext): Spans {
  const { concerns, period: month } = shown.report.content;
  const blamed: Span[] = [];
  for (const { standingTime, noClock } of shown.names.background?.clockOutages ?? []) {
    const outage = noClock && intersectSpans({ from: standingTime, to: noClock.until ?? month.to }, month);
    if (outage === null) continue;
    const kinds = concerns
      .filter((concern) => concern.reported === standingTime && [device, ''].includes(concern.device))
      .map(({ kind }) => kind);
    for (const period of availability.periods) {
      const part = intersectSpans(period, outage);
      if (part !== null && orderedBy[period.cause]?.some((kind) => kinds.includes(kind)))
        addSpan(blamed, part);
    }
  }
  return blamed;
}
