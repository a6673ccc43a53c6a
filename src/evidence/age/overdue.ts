/**
 * Decides whether a provisional answer only has to wait for later evidence, or is *overdue*: final evidence should exist by now, or never
 * will. Whoever sends the evidence can make any answer provisional, by leaving out the doubts file or by sending the files of an earlier day.
 * A program must not accept an overdue answer, so `taactl` then exits with code 6.
 *
 *   token ── two days ── settlement ───── seven days ─────┬──────────▶ the reader's present
 *   unsettled evidence:  [────────── waits ──────────────][─ overdue ─▶
 *
 * Evidence that comes straight from a running cluster is never too old, because no sender has chosen that evidence. An answer is then overdue
 * only if it can never become final.
 */

import { min } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import type { Answer, Judged, Missing } from '../moment/rules/answer.js';
import { MAX_DOUBTS_AGE, type Findings } from '../moment/doubts/findings.js';
import { coveredAnswer } from '../moment/rules/device.js';

/** Why a provisional answer cannot just wait. If several causes apply, the first is named. */
export type Overdue =
  /** The TAA has closed, and the token is not on record. No evidence can rule out a stolen key any more, so ask the sender. */
  | 'neverFinal'
  /** The evidence lacks records that the TAA has been able to give for more than seven days. */
  | 'unsettled'
  /** No doubts file is given. */
  | 'noDoubts'
  /** The doubts file is more than seven days old. */
  | 'oldDoubts';

/** The causes that newer evidence removes. */
export type Outdated = Exclude<Overdue, 'neverFinal'>;

export const isOutdated = (overdue: Overdue | undefined): overdue is Outdated =>
  overdue !== undefined && overdue !== 'neverFinal';

/** What the same evidence answered on its own date. */
export interface FormerAnswer {
  readonly answer: Answer;
  readonly at: TaiNs;
}

/** Both fields are absent unless the answer is provisional and overdue. */
export interface Age {
  /** Why this provisional answer cannot just wait. `taactl` then exits with 6. */
  readonly overdue?: Overdue;
  /** Absent for `neverFinal`, whose cause is not the age of the evidence. */
  readonly formerly?: FormerAnswer;
}

/** What the age of an answer about a moment depends on, beside the answer itself. */
export interface MomentDates {
  /** From when on evidence can settle the answer. */
  readonly settlement: TaiNs;
  /** When the oldest of the brackets was cosigned. */
  readonly signedAt: TaiNs;
  /** Those of the other devices on which the answer rests. */
  readonly groupDoubts: readonly Findings[];
}

type Concluded = Pick<Judged, 'answer' | 'missing' | 'doubts' | 'knownAt' | 'withoutInterlock'>;

/**
 * @param now the present time with which the doubts of `judged` were evaluated
 * @param dates absent for a certificate or a coverage statement, which need no later records
 */
export function ageOf(judged: Concluded, now: TaiNs | undefined, dates?: MomentDates): Age {
  const { answer, missing, knownAt, withoutInterlock } = judged;
  if (answer !== 'provisional') return {};
  if (missing.includes('record')) return { overdue: 'neverFinal' };
  if (now === undefined) return {};
  if (dates !== undefined && missing.some(isLaterRecord) && now - dates.settlement > MAX_DOUBTS_AGE)
    return { overdue: 'unsettled', formerly: { answer, at: min(knownAt, dates.signedAt) } };
  const doubts = [judged.doubts, ...(dates?.groupDoubts ?? [])];
  if (doubts.some(({ state }) => state === 'missing'))
    return { overdue: 'noDoubts', formerly: { answer, at: knownAt } };
  if (!doubts.some((one) => isOld(one, now))) return {};
  const wereDoubtsCurrent = doubts.every(wasCurrent) && knownAt >= (dates?.settlement ?? knownAt);
  const missingThen = wereDoubtsCurrent ? missing.filter((one) => one !== 'doubts') : missing;
  return {
    overdue: 'oldDoubts',
    formerly: { answer: coveredAnswer(missingThen, withoutInterlock), at: knownAt },
  };
}

/** A supplement counts too, because it can hold the very audits that a doubt concerns. */
const isLaterRecord = (missing: Missing): boolean =>
  missing === 'nextAudit' || missing === 'settlement' || missing === 'supplement';

/** The final file of a TAA that has closed stays `current` at any age. */
export const isOld = ({ state, asOf }: Findings, now: TaiNs): boolean =>
  state !== 'current' && asOf !== null && now - asOf > MAX_DOUBTS_AGE;

const wasCurrent = ({ state, isStale }: Findings): boolean => state === 'current' || isStale === true;

/** Orders two equal answers: the one that only has to wait comes first. */
export const overdueLast = (a: Age, b: Age): number =>
  Number(a.overdue !== undefined) - Number(b.overdue !== undefined);
