/**
 * Keeps the time before a TSA's first audit from counting against the TSA on the pages of a report.
 *
 * The report's data gives that time the cause `notStarted` only if the TSA was registered or first audited around that month. For a spare
 * TSA that was registered in October and never started, November's report says `noAudit`, as for a TSA that broke down. Further facts from
 * the log (../core/background.ts) distinguish the two cases.
 */

import { durNs } from '#base/time/types.js';
import { TIME_TO_RESUME } from '../core/availability.js';
import type { DeviceBackground } from '../core/background.js';
import type { DeviceReport, Span } from '../core/format.js';
import { intersectSpans } from '../core/spans.js';
import { cutOut } from './service-end.js';

/** The part of the month in which the TSA was registered and had never been audited. Null if there is none, or nothing proves it. */
export function timeBeforeFirstAudit(
  { registered, removed, availability }: DeviceReport,
  known: DeviceBackground | undefined,
  period: Span,
): Span | null {
  if (known === undefined) return availability.periods.find(({ cause }) => cause === 'notStarted') ?? null;
  return intersectSpans({ from: registered, to: known.firstAudit ?? removed ?? period.to }, period);
}

/** The first certificate follows its audit by a moment, which is no loss either. @param lacking the periods without a certificate */
function untilFirstCertificate(waited: Span, lacking: readonly Span[]): Span {
  const starting = lacking.find(
    ({ from, to }) => from <= waited.to && waited.to < to && to - waited.to <= TIME_TO_RESUME,
  );
  return { from: waited.from, to: starting?.to ?? waited.to };
}

/** A TSA that has not joined yet lacks no certificate. */
export function withoutGapBeforeStart(device: DeviceReport, waited: Span | null): DeviceReport {
  if (waited === null) return device;
  const { gaps, uncovered } = cutOut(device, [untilFirstCertificate(waited, device.gaps)]);
  return { ...device, gaps, uncovered };
}

/** Gives the cause `notStarted` to the time before the first audit, unless the report's bytes have done so. */
export function withLateStart(device: DeviceReport, waited: Span | null): DeviceReport {
  const { totals, periods } = device.availability;
  if (waited === null || totals.length === 0) return device;
  if (totals.some(({ cause }) => cause === 'notStarted')) return device;
  const span = untilFirstCertificate(
    waited,
    periods.filter(({ cause }) => cause === 'noAudit'),
  );
  const length = durNs(span.to - span.from);
  // `cutOut` cannot remove periods that are too short to be listed, so a TSA that only waited is treated apart.
  const hasOnlyWaited = totals.reduce((sum, total) => sum + total.length, 0n) === length;
  const rest = hasOnlyWaited ? { totals: [], periods: [] } : cutOut(device, [span]).availability;
  const availability = {
    totals: [{ cause: 'notStarted', count: 1, length } as const, ...rest.totals],
    periods: [{ ...span, cause: 'notStarted' } as const, ...rest.periods],
  };
  return { ...device, availability };
}
