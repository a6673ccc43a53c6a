/** Selects the events that concerned a subscriber in one month, such as stops and incidents, and converts them for the monthly report. */

import type { Concern } from '../../history/concerns/concern.js';
import type { ReportedConcern, Span } from './format.js';

/** @param devices those of the subscriber that the report covers */
export function concernsOfMonth(
  concerns: readonly Concern[],
  devices: ReadonlySet<string>,
  { from, to }: Span,
): readonly Concern[] {
  return concerns.filter(({ kind, device, since, until, reported }) => {
    if (device !== '' && !devices.has(device)) return false;
    const wasReported = from <= reported && reported < to;
    // A stolen key is listed only in the month in which it was reported. Earlier months show the resulting doubt.
    if (kind === 'keyCompromised') return wasReported;
    return (since === null || since < to) && (until === null || until >= from || wasReported);
  });
}

/**
 * An end after the month is left out, so that the report says the same whether it is derived before or after that end. A doubt is
 * reported with its whole period.
 */
export function reportedConcern(concern: Concern, { to }: Span): ReportedConcern {
  const { kind, leaf, device, node, site, number, cause, reason, since, until, reported, withdrawn } =
    concern;
  const goesOn = kind !== 'doubt' && until !== null && until >= to;
  return {
    kind,
    leaf,
    device,
    node,
    site,
    number,
    cause,
    reason,
    since,
    reported,
    withdrawn,
    until: goesOn ? null : until,
  };
}
