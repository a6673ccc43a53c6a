/**
 * Joins the two answers of the staff's Overview. The state of the service comes from the nodes' memory, and is shown at once. What only the
 * register and the log tell is read apart, because that can take many seconds on a busy node.
 */

import type { Concern, Overview, OverviewRecords, Verdict } from './api.js';

/** Only the console reads what the log holds open, and adds that to the verdict about a sound service. */
export function verdictWith(verdict: Verdict, concerns: readonly Concern[]): Verdict {
  if ((verdict !== 'well' && verdict !== 'doubts') || concerns.length === 0) return verdict;
  // A doubt can stay for years, and must not hide that something new needs a person.
  return concerns.every((each) => each.kind === 'doubts' && !each.isLasting) ? 'doubts' : 'openMatters';
}

export function withRecords(overview: Overview, records: OverviewRecords): Overview {
  const ofState = overview.concerns.map((concern) =>
    concern.kind === 'proposedDoubts' ? { ...concern, incidents: records.awaitingDecision } : concern,
  );
  const isLast = ({ kind }: Concern): boolean => kind === 'doubts' || kind === 'untold';
  const concerns = [...ofState.filter((one) => !isLast(one)), ...records.concerns, ...ofState.filter(isLast)];
  return { ...overview, concerns, verdict: verdictWith(overview.verdict, concerns) };
}

/** An incident may be open that the page does not know of, so the page must not say that all is well. */
export function withoutCurrentRecords(overview: Overview): Overview {
  return overview.verdict === 'well' || overview.verdict === 'doubts'
    ? { ...overview, verdict: 'readingRecords' }
    : overview;
}
