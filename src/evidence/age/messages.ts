/**
 * The words of an overdue answer. Most people who read them hold a good proof that has only grown old. So the words first say that the
 * evidence is genuine, and what it answered on its own date.
 */

import { builtinLeapTable } from '#base/time/leap-table.js';
import { plainYes, yesByAudits, yesBySpotChecks, type Shown } from '../answer/plain-yes.js';
import type { Answer } from '../answer/answer.js';
import { nextStep } from '../answer/reason.js';
import { bilingual, wholeSecond, type Bilingual, type Clause } from '../answer/text.js';
import type { FormerAnswer, Outdated } from './overdue.js';

const provisional = bilingual('Provisional', '暫定');

const formerWords: Partial<Record<Shown<Answer>, Bilingual>> = {
  yes: plainYes[1],
  yesByAudits: yesByAudits[1],
  yesWithoutInterlock: yesBySpotChecks[1],
};

/** @param shown the former answer as people read it */
export function answerOnItsDate({ at }: FormerAnswer, shown: Shown<Answer>): Bilingual {
  const date = wholeSecond(at, builtinLeapTable);
  const word = formerWords[shown] ?? provisional;
  return bilingual(`on ${date.en} the answer was "${word.en}"`, `${date.ja}時点の判定は「${word.ja}」でした`);
}

export function genuineEvidence(formerly: FormerAnswer, shown: Shown<Answer>): Clause {
  const { en, ja } = answerOnItsDate(formerly, shown);
  return { en: `the evidence is genuine, and ${en}`, ja: `証拠は真正で、${ja}`, isOpening: true };
}

export const overdueCauses: Readonly<Record<Outdated, Bilingual>> = {
  unsettled: bilingual(
    'the evidence lacks later records, which have been due for more than seven days',
    'この証拠には、判定の確定に必要なその後の記録がなく、確定できる時期から 7 日を過ぎています',
  ),
  noDoubts: bilingual(
    'no list of doubts is given, so a stolen key or a faulty clock would not show',
    '疑義の一覧がないため、鍵の盗難や時計の異常が報告されていても反映されません',
  ),
  oldDoubts: bilingual('the list of doubts is more than seven days old', '疑義の一覧が 7 日以上前のものです'),
};

const addDoubts = nextStep(
  'if the TAA still runs, add a current evidence file or proof file of the TSA',
  'TAA が運用中であれば、この TSA の最新の証拠ファイルまたは証明ファイルを追加してください',
);

export const overdueSteps: Readonly<Record<Outdated, Clause>> = {
  unsettled: nextStep(
    'if the TAA still runs, check again with newer evidence, such as a new proof file',
    'TAA が運用中であれば、新しい証明ファイルなど、最新の証拠で検証し直してください',
  ),
  noDoubts: addDoubts,
  oldDoubts: addDoubts,
};
