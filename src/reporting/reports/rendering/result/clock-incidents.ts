/**
 * Adds a hint to a monthly report if an incident of the TAA's clocks may have caused a TSA's loss of service. While those clocks fail, a sound
 * TSA gets no audits, or inconclusive ones. An incident does not prove the cause, so the report still advises checking the TSA. A period in
 * which no node's clock served time is reported with its own cause (../frozen-time.ts), and needs no hint.
 */

import { abs } from '#base/time/arithmetic.js';
import { HOUR } from '#base/time/types.js';
import type { IncidentCause } from '#state-machine/register/kinds.js';
import type { DeviceReport, ReportedConcern, Span } from '../../core/format.js';
import { intersectSpans } from '../../core/spans.js';
import type { RenderContext } from '../context.js';
import { shownAvailability } from '../drills.js';
import type { Phrases } from './phrases.js';

const CLOCK_INCIDENT: IncidentCause = 'clockOutOfTolerance';
/** An incident lasts until the staff close it, perhaps weeks after the clock has recovered. So only its beginning can fit a loss. */
const LARGEST_DISTANCE = HOUR;

function mayHaveCaused({ since, reported, until }: ReportedConcern, loss: Span, month: Span): boolean {
  const incident = { from: since ?? reported, to: until ?? month.to };
  if (intersectSpans(loss, incident) === null) return false;
  // The report does not say when a loss of the month before began.
  const wasUnderWay = loss.from <= month.from;
  return wasUnderWay || abs(loss.from - incident.from) <= LARGEST_DISTANCE;
}

/** One sentence for all such losses of the month, or none. */
export function adviceAboutClockIncidents(shown: RenderContext, phrases: Phrases): readonly string[] {
  const { concerns, devices, period: month } = shown.report.content;
  const losses = new Map(devices.map((tsa) => [tsa, shownAvailability(tsa, shown).periods]));
  const fitsLoss = (incident: ReportedConcern, tsa: DeviceReport): boolean =>
    (losses.get(tsa) ?? [])
      .filter(({ cause }) => cause === 'noAudit' || cause === 'inconclusive')
      .some((loss) => mayHaveCaused(incident, loss, month));
  const incidents = concerns
    .filter(({ kind, cause, withdrawn }) => kind === 'incident' && cause === CLOCK_INCIDENT && !withdrawn)
    .filter((incident) => devices.some((tsa) => fitsLoss(incident, tsa)));
  if (incidents.length === 0) return [];
  const affected = devices.filter((tsa) => incidents.some((incident) => fitsLoss(incident, tsa)));
  const when = phrases.days(incidents.map(({ reported }) => ({ from: reported, to: reported })));
  const { advice } = phrases.say;
  // One record that concerns several TSAs is one incident.
  const areSeveral = new Set(incidents.map(({ leaf }) => leaf)).size > 1;
  const tell = areSeveral ? advice.clockIncidents : advice.clockIncident;
  return [tell(phrases.who(affected), when)];
}
