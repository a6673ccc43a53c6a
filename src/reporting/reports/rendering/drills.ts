/**
 * Distinguishes the stops of a drill from real stops on the pages of a monthly report. The report's data lists both kinds alike, so the
 * records of drills are looked up in the log (../core/stop-drills.ts).
 */

import type { DeviceReport, ReportedConcern, Span, UnservedCause } from '../core/format.js';
import type { RenderContext } from './context.js';
import { cutOut, lengthOfSpans } from './service-end.js';
import { timeWithoutClock } from './frozen-time.js';

/** The causes of time without service that the pages name. */
export type ShownCause = UnservedCause | 'drill' | 'noClock';

export interface ShownAvailability {
  readonly totals: readonly Readonly<{ cause: ShownCause; count: number; length: bigint }>[];
  readonly periods: readonly (Span & { readonly cause: ShownCause })[];
}

export const isOfDrill = ({ leaf }: ReportedConcern, { names }: RenderContext): boolean =>
  names.background?.drillRecords?.includes(leaf) === true;

/** The TSA's time without service, in which drills and outages of the TAA's clocks have causes of their own. */
export function shownAvailability(tsa: DeviceReport, shown: RenderContext): ShownAvailability {
  const outages = timeWithoutClock(tsa, shown);
  const { totals, periods } = availabilityWithDrills(cutOut(tsa, outages), shown);
  if (outages.length === 0) return { totals, periods };
  const cause = 'noClock' as const;
  return {
    totals: [...totals, { cause, count: outages.length, length: lengthOfSpans(outages) }],
    periods: [...periods, ...outages.map((span) => ({ ...span, cause }))].sort((a, b) =>
      Number(a.from - b.from),
    ),
  };
}

function availabilityWithDrills(tsa: DeviceReport, shown: RenderContext): ShownAvailability {
  const drills = tsa.availability.periods
    .filter(({ cause }) => cause === 'stop' || cause === 'interruption')
    .filter((period) => isDrillPeriod(tsa.device, period, shown));
  if (drills.length === 0) return tsa.availability;
  const total = { cause: 'drill', count: drills.length, length: lengthOfSpans(drills) } as const;
  return {
    totals: [...cutOut(tsa, drills).availability.totals, total],
    periods: tsa.availability.periods.map((period) =>
      drills.includes(period) ? { ...period, cause: 'drill' } : period,
    ),
  };
}

const stoppingKinds: readonly string[] = ['stop', 'hold', 'emergency', 'interruption', 'termination'];

/** Whether only a drill stopped the TSA in this period without service. A drill that ran into a real stop makes one real period with it. */
export function isDrillPeriod(device: string, period: Span, shown: RenderContext): boolean {
  const stops = shown.report.content.concerns
    .filter(({ kind, withdrawn, site }) => stoppingKinds.includes(kind) && !withdrawn && site === '')
    .filter((stop) => stop.device === device || stop.device === '')
    .filter(({ since, until }) => (since ?? 0n) < period.to && (until ?? period.to) >= period.from);
  return stops.length > 0 && stops.every((stop) => isOfDrill(stop, shown));
}
