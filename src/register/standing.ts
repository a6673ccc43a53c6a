/** What an entry lacks, and whether its time has come. Pure: lists, alarms and the table of the criteria say the same. */

import { drillDaysOf, type DrillDays } from './drills.js';
import type { Day, Entry } from './entry.js';
import { entryKinds, type Demand } from './kinds.js';

/** From the best to the worst; `closed` entries are no longer judged. */
export const standings = ['closed', 'complete', 'soon', 'incomplete', 'overdue', 'expired'] as const;
export type Standing = (typeof standings)[number];

/** How long before its day an entry is shown as due soon. */
export const SOON = 30;

/** The last day on which it is valid; null while nothing ends it. No entry of a drill can outlast what the policy says. */
export function lastDay({ kind, from, until }: Entry, drillDays: DrillDays = {}): Day | null {
  const ordered = drillDaysOf(kind, drillDays);
  if (ordered !== undefined && from !== null) return Math.min(from + ordered, until ?? Infinity);
  const { days } = entryKinds[kind];
  return until ?? (from === null || days === null ? null : from + days);
}

/** With `erased` for each of its documents. */
type Judged = Entry & { readonly erased: readonly boolean[] };

export function lacksOf(entry: Judged): readonly Demand[] {
  const lacks = { documents: !entry.erased.includes(false), until: lastDay(entry) === null } as const;
  return entryKinds[entry.kind].demands.filter((demand) =>
    demand === 'documents' || demand === 'until' ? lacks[demand] : entry[demand] === null,
  );
}

export function standingOf(entry: Judged, today: Day, drillDays: DrillDays = {}): Standing {
  if (entry.closed !== null) return 'closed';
  const last = lastDay(entry, drillDays);
  if (last !== null && last < today) return 'expired';
  if (entry.due !== null && entry.due < today) return 'overdue';
  if (lacksOf(entry).length > 0) return 'incomplete';
  const isNear = (day: Day | null): boolean => day !== null && day <= today + SOON;
  return isNear(last) || isNear(entry.due) ? 'soon' : 'complete';
}
