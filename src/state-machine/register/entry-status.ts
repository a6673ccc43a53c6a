/** Computes what an entry lacks and whether it is due. Lists, alarms and the compliance table share these pure functions, so they agree. */

import { drillDaysOf, isDrill, isProtocol, type DrillDays } from './drills.js';
import type { Day, Entry } from './entry.js';
import { entryKinds, type Demand, type EntryKind } from './kinds.js';

/** From the best to the worst; `closed` entries are no longer judged. */
export const entryStatuses = [
  'closed',
  'complete',
  'soon',
  'incomplete',
  'overdue',
  'expired',
  'failed',
] as const;
export type EntryStatus = (typeof entryStatuses)[number];

const DUE_SOON_DAYS = 30;
/** A monthly paper is valid for 45 days. With a warning of 30 days, it would be due soon for half of each month although filed on time. */
const MONTHLY_DUE_SOON_DAYS = 7;

/** How many days before its due date or last day an entry is shown as due soon. */
export function dueSoonDays(kind: EntryKind): number {
  const { days } = entryKinds[kind];
  const isMonthly = days !== null && days < 2 * DUE_SOON_DAYS;
  return isMonthly ? MONTHLY_DUE_SOON_DAYS : DUE_SOON_DAYS;
}

/** `filed` is the day on which its newest document was filed, if the log was read for it. */
type Dated = Entry & { readonly filed?: Day | null };

/**
 * The last day on which the entry is valid; null if it does not expire. An entry is never valid for longer than the period of its kind, or
 * the policy's period for a drill. The period runs from its first day, or from the day on which it was filed if that was earlier.
 */
export function lastDay({ kind, from, until, filed = null }: Dated, drillDays: DrillDays = {}): Day | null {
  const days = drillDaysOf(kind, drillDays) ?? entryKinds[kind].days;
  if (days === null || (from === null && until === null)) return until;
  // One day of tolerance, because the local date east of Greenwich can be ahead of the UTC date.
  const start = from !== null && (filed === null || from <= filed + 1) ? from : filed;
  return start === null ? until : Math.min(start + days, until ?? Infinity);
}

/** An entry with an `erased` flag for each of its documents, and their file names if known. */
type Judged = Dated & { readonly erased: readonly boolean[]; readonly files?: readonly string[] };

/** A drill that passes leaves the stage `planned`; one that fails stays there, with the log of its attempt attached. */
const hasFailed = ({ kind, stage, files = [] }: Judged): boolean =>
  isDrill(kind) && stage === 'planned' && files.some(isProtocol);

export function unmetDemandsOf(entry: Judged): readonly Demand[] {
  const lacks = { documents: !entry.erased.includes(false), until: lastDay(entry) === null } as const;
  return entryKinds[entry.kind].demands.filter((demand) =>
    demand === 'documents' || demand === 'until' ? lacks[demand] : entry[demand] === null,
  );
}

export function entryStatusOf(entry: Judged, today: Day, drillDays: DrillDays = {}): EntryStatus {
  if (entry.closed !== null) return 'closed';
  if (hasFailed(entry)) return 'failed';
  const last = lastDay(entry, drillDays);
  if (last !== null && last < today) return 'expired';
  if (entry.due !== null && entry.due < today) return 'overdue';
  if (unmetDemandsOf(entry).length > 0) return 'incomplete';
  const isNear = (day: Day | null): boolean => day !== null && day <= today + dueSoonDays(entry.kind);
  return isNear(last) || isNear(entry.due) ? 'soon' : 'complete';
}
