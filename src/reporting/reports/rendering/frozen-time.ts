/**
 * Keeps the pages of a monthly report from stating a frozen cluster time as exact, and from blaming a TSA or an order for an outage of the
 * TAA's clocks. The report's data has the times as they were recorded, so the outages of the clocks are looked up in the log
 * (../../history/clock-outages.ts).
 */

import type { TaiNs } from '#base/time/types.js';
import type { ClockOutage } from '../../history/clock-outages.js';
import { TIME_TO_RESUME } from '../core/availability.js';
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
  const frozenTimes = new Set(outages.map(({ frozenTime }) => frozenTime));
  return (time, zone = '') => {
    if (time === 0n) return words.beforeFirstTime;
    return frozenTimes.has(time) ? words.notBefore(utc(time) + zone) : utc(time) + zone;
  };
}

/** The kinds of concern by which an order causes each kind of time without service. */
const orderedBy: Readonly<Partial<Record<UnservedCause, readonly string[]>>> = {
  stop: ['stop'],
  interruption: ['emergency'],
  keySuspended: ['keySuspended', 'keyCompromised'],
};

/** The causes that send the reader to the TSA or to its network, and the one that names the TAA's clocks only vaguely. */
const ofMissedAudits: readonly UnservedCause[] = ['noAudit', 'inconclusive', 'noToken', 'notCertified'];

/**
 * The TSA's time without service in which no clock of the TAA served, and which the report's bytes put down to something else:
 *
 * - To missed audits. The wait for the first audit after the outage belongs to the outage, as it does for the report's own causes.
 * - To an order that was given in the outage. Such an order bears the time at which the outage began.
 */
export function timeWithoutClock({ device, availability }: DeviceReport, shown: RenderContext): Spans {
  const { concerns, period: month } = shown.report.content;
  const spans: Span[] = [];
  for (const { frozenTime, noClock } of shown.names.background?.clockOutages ?? []) {
    const outage = noClock && intersectSpans({ from: frozenTime, to: noClock.until ?? month.to }, month);
    if (outage === null) continue;
    const kinds = concerns
      .filter((concern) => concern.reported === frozenTime && [device, ''].includes(concern.device))
      .map(({ kind }) => kind);
    for (const period of availability.periods) {
      const part = intersectSpans(period, outage);
      if (part === null) continue;
      if (ofMissedAudits.includes(period.cause))
        addSpan(spans, period.to - outage.to <= TIME_TO_RESUME ? { ...part, to: period.to } : part);
      else if (orderedBy[period.cause]?.some((kind) => kinds.includes(kind))) addSpan(spans, part);
    }
  }
  return spans;
}
