/**
 * The rules that give a Yes or Provisional its reason, and tell the holder of a document what a final answer still needs. They change no
 * answer. The first rule that applies decides. docs/reference/formats.md, "The answer", has the same list under the same names.
 */

import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { genuineEvidence, overdueCauses, overdueSteps } from '../age/messages.js';
import { isOutdated } from '../age/overdue.js';
import { isConfirmed } from '../moment/recording.js';
import { applyRules } from '../moment/rules/rule.js';
import type { Judged } from './answer.js';
import { afterClosing, asKnownAtClosing, theftUnreportable } from './messages/closing.js';
import { missingNames } from './messages/findings.js';
import { shownAnswer } from './plain-yes.js';
import { checkAgain, prospectsOf, type Prospects } from './prospects.js';
import { nextStep } from './reason.js';
import { bilingual, joinClauses, wholeSecond, type Bilingual, type Clause } from './text.js';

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

/** The reason of a Yes or Provisional, followed by the answer that a provisional one can become. */
export function coveredReason(judged: Covered, finalOn: TaiNs | null = null): Bilingual {
  const reason = applyRules(reasonRules, { ...judged, finalOn });
  return joinClauses(...openingOf(judged), reason, ...prospectsOf(judged));
}

/** Empty unless the answer is overdue. */
const openingOf = ({ formerly, record = null }: Covered): readonly Bilingual[] =>
  formerly === undefined
    ? []
    : [genuineEvidence(formerly, shownAnswer(formerly.answer, isConfirmed(record)))];

export const yesReasons = {
  yes: bilingual('the clock was vouched for', '時計は保証されていました'),
  yesWithoutInterlock: bilingual('audits vouch for the clock', '時計は時刻監査で保証されていました'),
  confirmed: bilingual('the time was checked and confirmed', '時刻は検査され、確認済みです'),
} as const;

export const stampAgainWithRecord = nextStep(
  'have the document stamped again by a TSA that records its tokens',
  'トークンを記録する TSA で、文書にタイムスタンプを付与し直してください',
  'askSender',
);

export function checkAgainAfter(time: TaiNs): Clause {
  const { en, ja } = wholeSecond(time, builtinLeapTable);
  const step = nextStep(
    `check again with newer evidence after ${en}`,
    `${ja}以降に、新しい証拠で検証し直してください`,
  );
  return { ...step, afterAskAgainAt: checkAgain };
}

/**
 * After the TAA has closed, nobody can report the theft of a unit's key. Only a token on record is then safe.
 *
 * Example: a token of a unit that does not record is checked after the closing. The holder should have the document stamped again.
 */
function closedWithoutRecord({ doubts: { closed }, missing }: ReasonFacts): Bilingual | null {
  if (closed === undefined || !missing.includes('record')) return null;
  return joinClauses(stampAgainWithRecord, theftUnreportable(closed));
}

/**
 * Nothing is missing, so the reason says what the Yes rests on.
 *
 * Example: a confirmed token is checked after three days. "The time was checked and confirmed."
 */
function finalYes({ missing, withoutInterlock, doubts, record = null }: ReasonFacts): Bilingual | null {
  if (missing.length > 0) return null;
  const byAudits = withoutInterlock ? yesReasons.yesWithoutInterlock : yesReasons.yes;
  const reason = isConfirmed(record) ? yesReasons.confirmed : byAudits;
  if (doubts.closed === undefined) return reason;
  const { en, ja } = asKnownAtClosing(doubts.closed);
  return bilingual(`${en}, ${reason.en}`, `${ja}と、${reason.ja}`);
}

/**
 * A TAA that has closed gives out no newer evidence.
 *
 * Example: the proof file of a recorded token was made on the token's day, and the TAA has closed since. The holder needs its final export.
 */
function closedBeforeFinal({ doubts }: ReasonFacts): Bilingual | null {
  if (doubts.closed === undefined) return null;
  return joinClauses(
    afterClosing.finalEvidence,
    bilingual('this evidence is too early for a final answer', 'この証拠は、判定が確定する前のものです'),
  );
}

/**
 * The evidence is too old, or lacks the doubts. A theft or a stop may have been reported since, and waiting does not help.
 *
 * Example: a proof file gave Yes a month ago. The holder needs a list of doubts from the last seven days.
 */
function overdueEvidence({ overdue }: ReasonFacts): Bilingual | null {
  return isOutdated(overdue) ? joinClauses(overdueSteps[overdue], overdueCauses[overdue]) : null;
}

/**
 * Only a current doubts file is missing.
 *
 * Example: a bracket from three days after the token is given with the doubts file of the token's day. The holder needs a newer one.
 */
function awaitedDoubts({ missing }: ReasonFacts): Bilingual | null {
  if (!missing.every((one) => one === 'doubts')) return null;
  const { en, ja } = missingNames.doubts;
  return joinClauses(checkAgain, bilingual(`the answer awaits ${en}`, `判定は${ja}を待っています`));
}

/**
 * The missing records come by themselves, so the holder is told when to ask again.
 *
 * Example: a token of 1 March is checked at once. The holder should check again after 3 March.
 */
function awaitedSettlement({ missing, finalOn }: ReasonFacts): Bilingual | null {
  const isUnsettled = missing.includes('settlement') || missing.includes('nextAudit');
  return isUnsettled && finalOn !== null ? checkAgainAfter(finalOn) : null;
}

/**
 * Otherwise waiting does not help, and the holder needs more evidence.
 *
 * Example: the TSA's units changed just after the token, and the supplement with that change is not given.
 */
function awaitedEvidence(): Bilingual {
  return joinClauses(
    checkAgain,
    bilingual('a final answer needs more evidence from the TAA', '確定には、TAA からの追加の証拠が必要です'),
  );
}
