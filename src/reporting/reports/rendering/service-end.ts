/**
 * Finds the part of a month in which a TSA was entitled to the service. The report's data, on which the nodes must agree, counts the time in
 * which a TSA was retired, or its service terminated, as unserved. The pages leave that time out, because otherwise one retired TSA would
 * lower its subscriber's availability for ever.
 */

import { taaOids } from '#base/oids.js';
import { durNs, MINUTE, type TaiNs } from '#base/time/types.js';
import type { ReportBackground } from '../core/background.js';
import type { DeviceReport, MonthlyReport, Span } from '../core/format.js';
import { addSpan, intersectSpans, subtractSpans, type Spans } from '../core/spans.js';

/** When a TSA was not owed the service. All spans lie within the month. */
export interface ServiceEnd {
  /** When a termination ended the service; null if none had by the end of the month. */
  readonly ended: TaiNs | null;
  /** Since when the TSA is retired at the end of the month; null if it is not. The end of a whole subscriber's service retires no TSA. */
  readonly retiredSince: TaiNs | null;
  /** The periods of retirement, which include the time after the TSA's own termination. */
  readonly retired: Spans;
  /** Those periods, and the time after any other termination. */
  readonly notOwed: Spans;
}

const earliest = (times: readonly (TaiNs | null)[]): TaiNs | null =>
  times.reduce((first, time) => (first === null || (time !== null && time < first) ? time : first), null);

/** @param background undefined without the log; only the terminations that the report lists are known then */
export function serviceEndsOf(
  { content: { concerns, period, devices } }: MonthlyReport,
  background: ReportBackground | undefined,
): (device: string) => ServiceEnd {
  // By device, or by the empty string for all devices.
  const ends = new Map<string, TaiNs | null>();
  for (const { kind, withdrawn, device, since } of concerns)
    if (kind === 'termination' && !withdrawn && since !== null && since < period.to)
      ends.set(device, earliest([ends.get(device) ?? null, since]));
  const retirements = new Map<string, Span[]>(devices.map(({ device }) => [device, []]));
  for (const { device, from, to } of background?.retirements ?? [])
    if (from < period.to) retirements.get(device)?.push({ from, to: to ?? period.to });
  return (device) => {
    const ownEnd = ends.get(device) ?? null;
    const periods = retirements.get(device) ?? [];
    const ended = earliest([ownEnd, ends.get('') ?? null]);
    const withTimeAfter = (end: TaiNs | null): Spans => {
      const spans: Span[] = [];
      for (const span of [...periods, { from: end ?? period.to, to: period.to }]) {
        const inMonth = intersectSpans(span, period);
        if (inMonth !== null) addSpan(spans, inMonth);
      }
      return spans;
    };
    const lasting = periods.find(({ to }) => to >= period.to)?.from ?? null;
    const retiredSince = earliest([lasting, ownEnd]);
    return { ended, retiredSince, retired: withTimeAfter(ownEnd), notOwed: withTimeAfter(ended) };
  };
}

/** The part of the month in which the device was registered, without the given spans. */
export function registeredWithout({ registered, removed }: DeviceReport, period: Span, spans: Spans): Spans {
  const existed = intersectSpans({ from: registered, to: removed ?? period.to }, period);
  return existed === null ? [] : subtractSpans([existed], spans);
}

/** The part of the month in which none of the subscriber's TSAs was owed the service. An outage of the TAA cost the subscriber nothing then. */
export function owedToNone(
  { content: { devices, period } }: MonthlyReport,
  serviceEndOf: (device: string) => ServiceEnd,
): Spans {
  return devices.reduce<Spans>(
    (rest, one) => subtractSpans(rest, registeredWithout(one, period, serviceEndOf(one.device).notOwed)),
    [period],
  );
}

/** The faults that a visitor causes last minutes. A longer outage of a laboratory is time that it skipped, or a night without it. */
const LONGEST_LABORATORY_FAULT = 60n * MINUTE;

/** When a laboratory did not run. It skips to the day of its reports by being switched off. Empty for a real TAA, whose outages always count. */
export const laboratoryOffSpans = ({ content: { source, outages, period } }: MonthlyReport): Spans =>
  source.oid === taaOids.labReference
    ? outages.filter(({ from, to }) => to >= period.to || to - from > LONGEST_LABORATORY_FAULT)
    : [];

export const lengthOfSpans = (spans: readonly Span[]): bigint =>
  spans.reduce((sum, { from, to }) => sum + to - from, 0n);

/** Only listed periods can be cut. One that is too short to be listed stays in the totals, so availability is never overstated. */
export function cutOut(device: DeviceReport, cut: Spans): DeviceReport {
  if (cut.length === 0) return device;
  const kept = <T extends Span>(spans: readonly T[]): readonly T[] =>
    spans.flatMap((span) => subtractSpans([span], cut).map((rest) => ({ ...span, ...rest })));
  const lengthCut = (spans: readonly Span[]): bigint => lengthOfSpans(spans) - lengthOfSpans(kept(spans));
  const { periods } = device.availability;
  const totals = device.availability.totals.map(({ cause, count, length }) => {
    const own = periods.filter((period) => period.cause === cause);
    return { cause, count: count - own.length + kept(own).length, length: durNs(length - lengthCut(own)) };
  });
  return {
    ...device,
    stops: kept(device.stops),
    gaps: kept(device.gaps),
    uncovered: durNs(device.uncovered - lengthCut(device.gaps)),
    availability: { totals: totals.filter(({ count }) => count > 0), periods: kept(periods) },
  };
}
