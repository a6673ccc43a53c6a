/**
 * The part of a month in which a device was owed the service. The report's bytes, which nodes compare, count all time after a termination
 * as unserved. The pages leave that time out, or one retired TSA would lower its subscriber's availability for ever.
 */

import { taaOids } from '#base/oids.js';
import { durNs, type TaiNs } from '#base/time/types.js';
import type { DeviceReport, MonthlyReport, Span } from '../core/format.js';

/** When a termination ended the service for the device; null if none had by the end of the month. */
export const serviceEndOf = ({ content }: MonthlyReport, id: string): TaiNs | null =>
  content.concerns.reduce<TaiNs | null>(
    (end, { kind, withdrawn, device, since }) =>
      kind === 'termination' &&
      !withdrawn &&
      (device === '' || device === id) &&
      since !== null &&
      since < (end ?? content.period.to)
        ? since
        : end,
    null,
  );

/** A laboratory skips to the day of its reports by being switched off. Null for a real TAA, whose outages always count. */
export const laboratoryEndOf = ({ content: { source, outages, period } }: MonthlyReport): TaiNs | null =>
  source.oid === taaOids.labReference ? (outages.find(({ to }) => to >= period.to)?.from ?? null) : null;

const lengthOf = (spans: readonly Span[]): bigint => spans.reduce((sum, { from, to }) => sum + to - from, 0n);

/** Only listed periods can be cut. One that is too short to be listed stays in the totals, so availability is never overstated. */
export function cutAt(device: DeviceReport, end: TaiNs | null): DeviceReport {
  if (end === null) return device;
  const before = <T extends Span>(spans: readonly T[]): readonly T[] =>
    spans.filter(({ from }) => from < end).map((span) => (span.to > end ? { ...span, to: end } : span));
  const lengthAfter = (spans: readonly Span[]): bigint => lengthOf(spans) - lengthOf(before(spans));
  const { periods } = device.availability;
  const totals = device.availability.totals.map(({ cause, count, length }) => {
    const own = periods.filter((period) => period.cause === cause);
    return {
      cause,
      count: count - own.length + before(own).length,
      length: durNs(length - lengthAfter(own)),
    };
  });
  return {
    ...device,
    stops: before(device.stops),
    gaps: before(device.gaps),
    uncovered: durNs(device.uncovered - lengthAfter(device.gaps)),
    availability: { totals: totals.filter(({ count }) => count > 0), periods: before(periods) },
  };
}

export function untilServiceEnds(report: MonthlyReport): MonthlyReport {
  const devices = report.content.devices.map((one) => cutAt(one, serviceEndOf(report, one.device)));
  return { ...report, content: { ...report.content, devices } };
}
