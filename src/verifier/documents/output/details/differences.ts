/**
 * Explains why the answer in the details of a stamp, which comes from the evidence alone, differs from the final answer of the check. For
 * example, the audits give "Yes, by audits", and `--confirmed` turns that into Not shown. Without an explanation, a reader would quote
 * whichever of the two answers suits them.
 */

import { isCovered, shownAnswer } from '#evidence/moment/rules/answer.js';
import { gravestFirst } from '#evidence/answer/rankings.js';
import { bilingual, joinSentences, type Bilingual } from '#evidence/messages/text.js';
import type { TaaName, Verdict } from '#evidence/answer/token-verdict.js';
import { explainAnswer } from '#evidence/messages/render.js';
import type { CheckRow } from '../../rows.js';
import { headwords } from '../table.js';

/** What the user has demanded beyond a Yes. */
export interface Demands {
  readonly confirmed: boolean;
  readonly outsideDate: boolean;
}

/** The verdict of one TAA's evidence alone, without any demand. */
type OwnVerdict = Verdict & { readonly taa: TaaName };

/** The answer about the clock of one stamp, as the table words it. */
export const clockWord = ({ clock, isConfirmed }: Required<CheckRow>): Bilingual =>
  headwords[shownAnswer(clock ?? 'noEvidence', isConfirmed)][1];

/** @returns whole sentences, or null if the answers are the same */
export function explainDifference(
  row: Required<CheckRow>,
  alone: OwnVerdict,
  demands: Demands,
): Bilingual | null {
  const ofCheck = clockWord(row);
  const [, ofEvidence] = headwords[shownAnswer(alone.answer, alone.isConfirmed)];
  if (ofCheck === ofEvidence) return null;
  return joinSentences(
    bilingual(
      `The check answers "${ofCheck.en}", although this evidence alone gives "${ofEvidence.en}".`,
      `この証拠だけによる判定は「${ofEvidence.ja}」ですが、検証の判定は「${ofCheck.ja}」です。`,
    ),
    ...explainCause(row, alone, demands),
  );
}

function explainCause(row: Required<CheckRow>, alone: OwnVerdict, demands: Demands): readonly Bilingual[] {
  if (row.taa !== null && row.taa.hash !== alone.taa.hash) return [decidedBy(row.taa), row.reason];
  const clock = row.clock ?? 'noEvidence';
  const isCheckBetter = isCovered(clock) && gravestFirst(alone.answer, clock) < 0;
  if (isCheckBetter) return [checkHadMore, explainAnswer(alone.answer, alone.reasons)];
  const unmet = isCovered(alone.answer) ? unmetDemands(row, alone, demands) : [];
  return unmet.length > 0 ? unmet : [checkKnowsMore, row.reason];
}

/** A demand gives Not shown or Provisional, so it is never the cause of a No or a doubt. */
function unmetDemands(row: Required<CheckRow>, alone: OwnVerdict, demands: Demands): readonly Bilingual[] {
  if (row.clock !== 'notShown' && row.clock !== 'provisional') return [];
  const lacksConfirmation = demands.confirmed && alone.isConfirmed !== true;
  const lacksOutsideDate = demands.outsideDate && row.outsideDate?.timing !== 'inTime';
  return [...(lacksConfirmation ? [notConfirmed] : []), ...(lacksOutsideDate ? [noOutsideDate] : [])];
}

const decidedBy = ({ name }: TaaName): Bilingual =>
  bilingual(
    `The evidence of the TAA ${name} decides, for this reason:`,
    `別の TAA（${name}）の証拠が、次の理由で判定を決めています。`,
  );

const checkHadMore = bilingual(
  "The check had further sources, such as the TAA's log itself. Whoever has only this evidence is told:",
  '検証では、TAA のログそのものなど、ほかの情報も使っています。この証拠だけを持つ人には、次のように表示されます。',
);

const checkKnowsMore = bilingual(
  'The check knows more than this evidence shows:',
  '検証では、この証拠にない次の情報も考慮しています。',
);

const notConfirmed = bilingual(
  'The stamp is not confirmed, which --confirmed demands.',
  '--confirmed は確認済みのタイムスタンプを要求しますが、このタイムスタンプは確認済みではありません。',
);

const noOutsideDate = bilingual(
  'No service under the given roots is shown to have seen the record of the stamp within two days, which --tsa-roots demands.',
  '--tsa-roots は、指定したルート証明書の外部サービスによる 2 日以内の日付の証明を要求しますが、その証明がありません。',
);
