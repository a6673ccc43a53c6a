/** The label and the colour with which each answer of a verifier, such as Yes or In doubt, is shown. */

import type { Answer, Shown } from '../moment/rules/answer.js';
import { bilingual, type Bilingual, type Tone } from './text.js';

export const answers: Readonly<Record<Shown<Answer>, readonly [Exclude<Tone, 'plain'>, Bilingual]>> = {
  yes: ['good', bilingual('Yes', 'はい')],
  yesByAudits: ['good', bilingual('Yes, by audits', 'はい（監査による）')],
  yesWithoutInterlock: ['good', bilingual('Yes, by spot checks', 'はい（抜き取り検査）')],
  provisional: ['doubt', bilingual('Provisional', '暫定')],
  inDoubt: ['bad', bilingual('In doubt', '疑義あり')],
  no: ['bad', bilingual('No', 'いいえ')],
  notShown: ['doubt', bilingual('Not shown', '確認できません')],
  altered: ['bad', bilingual('Altered', '改変あり')],
};

export const answerWord = (answer: Shown<Answer>): Bilingual => answers[answer][1];

/** In Japanese, the remark shares the brackets that hold the basis of the Yes. */
export function yesWithRemark(answer: Shown<Answer>, { en, ja }: Bilingual): Bilingual {
  const inJapanese: Partial<Record<Shown<Answer>, string>> = {
    yesByAudits: `はい（監査による。${ja}）`,
    yesWithoutInterlock: `はい（抜き取り検査。${ja}）`,
  };
  return bilingual(`${answerWord(answer).en}, ${en}`, inJapanese[answer] ?? `はい（${ja}）`);
}
