/** Finds the periods that a monthly report may call "as announced": those inside an interruption of service that the TAA had announced. */

import type { ReportContent, ReportedConcern, Span } from '../../core/format.js';
import { addSpan, type Spans } from '../../core/spans.js';

/**
 * The report has the time at which the end of an interruption was recorded, and not the announced end. The two differ if the TAA was down
 * at the announced end. For example, maintenance that is announced until 05:00 and overruns until 09:00 is recorded as ending at 09:00. Only
 * the time before such an outage is certain to have been announced.
 */
export function announcedPart({ since, until, reported }: ReportedConcern, content: ReportContent): Span {
  const from = since ?? reported;
  const end = until ?? content.period.to;
  const lastOutage = content.outages.find((outage) => outage.from < end && end <= outage.to);
  if (lastOutage === undefined) return { from, to: end };
  return { from, to: lastOutage.from > from ? lastOutage.from : from };
}

/**
 * The announced time in which a TSA was to have no service. The interruption of one site is left out, because the other sites go on.
 * @param device empty for the time that was announced for all the subscriber's TSAs
 */
export function announcedTime(content: ReportContent, device: string): Spans {
  const spans: Span[] = [];
  for (const concern of content.concerns)
    if (concern.kind === 'interruption' && stopsService(concern, device))
      addSpan(spans, announcedPart(concern, content));
  return spans;
}

export const stopsService = (concern: ReportedConcern, device: string): boolean =>
  !concern.withdrawn && concern.site === '' && (concern.device === '' || concern.device === device);
