/**
 * The rules that choose the reason for a Yes or a provisional answer, and tell the holder of a document what a final answer still needs.
 * They change no answer. The first rule that applies decides. docs/reference/formats.md, "The answer", has the same list under the same
 * names.
 */

import type { TaiNs } from '#base/time/types.js';
import { isOutdated, type Outdated } from '../age/overdue.js';
import { isConfirmed } from '../moment/recording.js';
import { applyRules } from '../moment/rules/rule.js';
import type { Reason } from '../reasons/reason.js';
import { shownAnswer, type Judged } from '../moment/rules/answer.js';
import { prospectReasons, type Prospects } from './prospects.js';

export const reasonRules = [
  closedWithoutRecord,
  finalYes,
  closedBeforeFinal,
  overdueEvidence,
  awaitedDoubts,
  awaitedSettlement,
  awaitedEvidence,
] as const;

type Covered = Prospects & Pick<Judged, 'doubts' | 'overdue' | 'formerly'>;

export interface ReasonFacts extends Covered {
  /** From when on new evidence can make the answer final; null if no such time is known. */
  readonly finalOn: TaiNs | null;
}

/** The reasons of a Yes or Provisional, followed by the answer that a provisional one can become. */
export function coveredReasons(judged: Covered, finalOn: TaiNs | null = null): readonly Reason[] {
  const reasons = applyRules(reasonRules, { ...judged, finalOn });
  return [...formerAnswerReasons(judged), ...reasons, ...prospectReasons(judged)];
}

/** Most readers of an overdue answer hold a good proof that has only grown old, so they first learn what it answered on its own date. */
function formerAnswerReasons({ formerly, signer, record = null }: Covered): readonly Reason[] {
  if (formerly === undefined) return [];
  const answer = signer === null ? formerly.answer : shownAnswer(formerly.answer, isConfirmed(record));
  return [{ code: 'EVIDENCE_GENUINE', at: formerly.at, answer }];
}

export const overdueReasons: Readonly<Record<Outdated, { readonly cause: Reason; readonly advice: Reason }>> =
  {
    unsettled: { cause: { code: 'EVIDENCE_UNSETTLED' }, advice: { code: 'GET_NEWER_EVIDENCE' } },
    noDoubts: { cause: { code: 'DOUBTS_NOT_GIVEN' }, advice: { code: 'ADD_CURRENT_DOUBTS' } },
    oldDoubts: { cause: { code: 'DOUBTS_TOO_OLD' }, advice: { code: 'ADD_CURRENT_DOUBTS' } },
  };

/**
 * After the TAA has closed, nobody can report the theft of a unit's key. Only a token on record is then safe.
 *
 * Example: a token of a unit that does not record is checked after the closing. The holder should have the document stamped again.
 */
function closedWithoutRecord({ doubts: { closed }, missing }: ReasonFacts): readonly Reason[] | null {
  if (closed === undefined || !missing.includes('record')) return null;
  return [{ code: 'STAMP_AGAIN_WITH_RECORD' }, { code: 'THEFT_UNREPORTABLE', at: closed.at }];
}

/**
 * Nothing is missing, so the reason says what the Yes rests on.
 *
 * Example: a confirmed token is checked after three days. "The time was checked and confirmed."
 */
function finalYes({
  missing,
  withoutInterlock,
  doubts,
  record = null,
}: ReasonFacts): readonly Reason[] | null {
  if (missing.length > 0) return null;
  const byAudits = withoutInterlock ? 'CLOCK_SPOT_CHECKED' : 'CLOCK_VOUCHED';
  return [{ code: isConfirmed(record) ? 'TIME_CONFIRMED' : byAudits, closedAt: doubts.closed?.at ?? null }];
}

/**
 * A TAA that has closed gives out no newer evidence.
 *
 * Example: the proof file of a recorded token was made on the token's day, and the TAA has closed since. The holder needs its final export.
 */
function closedBeforeFinal({ doubts }: ReasonFacts): readonly Reason[] | null {
  if (doubts.closed === undefined) return null;
  return [{ code: 'ADD_FINAL_EVIDENCE' }, { code: 'EVIDENCE_BEFORE_FINAL' }];
}

/**
 * The evidence is too old, or lacks the doubts. A theft or a stop may have been reported since, and waiting does not help.
 *
 * Example: a proof file gave Yes a month ago. The holder needs a list of doubts from the last seven days.
 */
function overdueEvidence({ overdue }: ReasonFacts): readonly Reason[] | null {
  return isOutdated(overdue) ? [overdueReasons[overdue].advice, overdueReasons[overdue].cause] : null;
}

/**
 * Only a current doubts file is missing.
 *
 * Example: a bracket from three days after the token is given with the doubts file of the token's day. The holder needs a newer one.
 */
function awaitedDoubts({ missing }: ReasonFacts): readonly Reason[] | null {
  if (!missing.every((one) => one === 'doubts')) return null;
  return [{ code: 'CHECK_AGAIN' }, { code: 'AWAITS_DOUBTS' }];
}

/**
 * The missing records come by themselves, so the holder is told when to ask again.
 *
 * Example: a token of 1 March is checked at once. The holder should check again after 3 March.
 */
function awaitedSettlement({ missing, finalOn }: ReasonFacts): readonly Reason[] | null {
  const isUnsettled = missing.includes('settlement') || missing.includes('nextAudit');
  return isUnsettled && finalOn !== null ? [{ code: 'CHECK_AGAIN_AFTER', at: finalOn }] : null;
}

/**
 * Otherwise waiting does not help, and the holder needs more evidence.
 *
 * Example: the TSA's units changed just after the token, and the supplement with that change is not given.
 */
function awaitedEvidence(): readonly Reason[] {
  return [{ code: 'CHECK_AGAIN' }, { code: 'NEEDS_MORE_EVIDENCE' }];
}
