/** Decides whether a TSA was ready to issue at the end of the month. The summary box at the top of the monthly report chooses its advice by that. */

import { DAY, type TaiNs } from '#base/time/types.js';
import { MAX_INTERVALS_APART } from '#evidence/moment/audits.js';
import type { DeviceReport } from '../../core/format.js';
import type { RenderContext } from '../context.js';
import { certifiedDays } from '../figures.js';
import { registeredWithout } from '../service-end.js';

/**
 * The TSAs that are owed service at the end of the month, if none of them can have it: each was never audited, or has no usable key. Empty
 * if one of them is ready, because a spare beside a working TSA needs no advice.
 */
export function tsasToStart(shown: RenderContext): readonly DeviceReport[] {
  const { devices, period } = shown.report.content;
  const owed = devices.filter((tsa) =>
    registeredWithout(tsa, period, shown.serviceEndOf(tsa.device).notOwed).some(({ to }) => to === period.to),
  );
  const isUnready = (tsa: DeviceReport): boolean =>
    shown.unstartedOf(tsa.device)?.to === period.to || isKeylessAtEnd(tsa, shown);
  return owed.every(isUnready) ? owed : [];
}

function isKeylessAtEnd({ device, availability }: DeviceReport, shown: RenderContext): boolean {
  const end = shown.report.content.period.to;
  const keyless =
    shown.backgroundOf(device)?.keyless ??
    availability.periods.filter(({ cause }) => cause === 'keySuspended');
  return keyless.some(({ from, to }) => from < end && (to ?? end) >= end);
}

/**
 * Whether the TSA passed an audit between the suspension of a key at this time and the end of the month. The background tells that, also
 * for a pass in an earlier month.
 *
 * Without the background only the report can show a pass. It counts passes by the day, so the day of the suspension shows nothing. On the
 * month's last day, a TSA that still has service when three more audits were due counts as having passed one.
 */
export function hasPassedSince(tsa: DeviceReport, time: TaiNs, shown: RenderContext): boolean {
  const { period, standards } = shown.report.content;
  const passes = shown.backgroundOf(tsa.device)?.passesAfterSuspensions ?? [];
  if (passes.some((pass) => time < pass && pass < period.to)) return true;
  if (certifiedDays(tsa, period).some((start) => start > time)) return true;
  const interval = (tsa.standards.at(-1) ?? standards.at(-1))?.interval;
  const isServedAtEnd = shown.hasAvailability && tsa.availability.periods.every(({ to }) => to < period.to);
  const isLastDay = time >= period.to - DAY;
  return (
    isLastDay && isServedAtEnd && interval !== undefined && period.to - time > MAX_INTERVALS_APART * interval
  );
}
