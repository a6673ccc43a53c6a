/**
 * The rule for the word "Yes" about a token or a document: only a confirmed token gets it plain. Any other yes rests on audits of a clock,
 * which miss an error that came and went between two of them, and so it says what it rests on.
 *
 * Only the words for people differ. The `answer` that programs read is `yes` in both cases.
 */

import { bilingual } from './text.js';

/** An answer as people read it. */
export type Shown<Answer> = Answer | 'yesByAudits';

export const shownAnswer = <Answer>(answer: Answer, isConfirmed: boolean | undefined): Shown<Answer> =>
  answer === 'yes' && isConfirmed !== true ? 'yesByAudits' : answer;

export const plainYes = ['good', bilingual('Yes', 'はい')] as const;
export const yesByAudits = ['good', bilingual('Yes, by audits', 'はい（監査による）')] as const;
/** What people read for `yesWithoutInterlock`. */
export const yesBySpotChecks = ['good', bilingual('Yes, by spot checks', 'はい（抜き取り検査）')] as const;
