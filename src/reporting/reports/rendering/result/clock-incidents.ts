/**
 * Tells the subscriber that an incident of the TAA's clocks may have caused a loss. While those clocks fail, a sound TSA gets no audits, or
 * inconclusive ones. An incident lasts until the staff close it, and so proves no cause. The advice about the TSA therefore stays.
 */

import type { IncidentCause } from '#state-machine/register/kinds.js';
import type { DeviceReport, ReportedConcern } from '../../core/format.js';
import { intersectSpans } from '../../core/spans.js';
import type { RenderContext } from '../context.js';
import type { Phrases } from './phrases.js';

const CLOCK_INCIDENT: IncidentCause = 'clockOutOfTolerance';

/** One sentence for all such losses of the month, or none. */
export function adviceAboutClockIncidents({ report }: RenderContext, phrases: Phrases): readonly string[] {
  const { concerns, devices, period: month } = report.content;
  const overlapsLoss = ({ since, reported, until }: ReportedConcern, tsa: DeviceReport): boolean => {
    const lasted = { from: since ?? reported, to: until ?? month.to };
    return tsa.availability.periods
      .filter(({ cause }) => cause === 'noAudit' || cause === 'inconclusive')
      .some((loss) => intersectSpans(loss, lasted) !== null);
  };
  const incidents = concerns
    .filter(({ kind, cause, withdrawn }) => kind === 'incident' && cause === CLOCK_INCIDENT && !withdrawn)
    .filter((incident) => devices.some((tsa) => overlapsLoss(incident, tsa)));
  if (incidents.length === 0) return [];
  const affected = devices.filter((tsa) => incidents.some((incident) => overlapsLoss(incident, tsa)));
  const when = phrases.days(incidents.map(({ reported }) => ({ from: reported, to: reported })));
  return [phrases.say.advice.clockIncident(phrases.who(affected), when)];
}
