/**
 * Turns the reason of an answer into the sentences that the holder of a document reads, in the terminal, a report or a CSV file.
 *
 * The code that judges a token collects clauses with `joinClauses`, and marks with `nextStep` those that tell the reader what to do.
 * Provisional and Not shown begin with the next step, because the reader has no final answer yet. Every other answer begins with its cause.
 * An overdue answer (../age/overdue.ts) has an opening before that step.
 */

import {
  asSentence,
  bilingual,
  clausesOf,
  joinClauses,
  joinSentences,
  type Bilingual,
  type Clause,
  type Remedy,
} from './text.js';

/**
 * Makes a clause that tells the reader what to do, such as "check again after 4 January".
 * @param remedy the same for programs. They are told to wait with `fetchEvidence` until the `askAgainAt` of the verdict
 */
export const nextStep = (en: string, ja: string, remedy: Remedy = 'fetchEvidence'): Clause => ({
  en,
  ja,
  remedy,
});

export const causesOf = (reason: Bilingual): readonly Clause[] =>
  clausesOf(reason).filter((clause) => clause.remedy === undefined);

export const nextStepsOf = (reason: Bilingual): readonly Clause[] =>
  clausesOf(reason).filter((clause) => clause.remedy !== undefined);

/** For the reason of a token in an answer that depends on more than that token. For example, a changed document never becomes Yes. */
export const withoutProspects = (reason: Bilingual): Bilingual =>
  joinClauses(...clausesOf(reason).filter((clause) => clause.isProspect !== true));

/** The next step after a Not shown that no further evidence is known to change. */
const seekOtherProof = bilingual(
  'look for other proof of the date, such as another time-stamp',
  'ほかのタイムスタンプなど、日時を証明する別の手段を探してください',
);

/** Writes each clause of a text as a sentence, in the same order. */
export const asSentences = (text: Bilingual): Bilingual => joinSentences(...clausesOf(text).map(asSentence));

/** @param answer of the row or the document that gets this reason */
export function explainAnswer(answer: string, reason: Bilingual): Bilingual {
  const openings = answer === 'provisional' ? causesOf(reason).filter(({ isOpening }) => isOpening) : [];
  const causes = causesOf(reason).filter((cause) => !openings.includes(cause));
  const steps = nextStepsOf(answer === 'provisional' ? reason : withoutProspects(reason));
  const givenSteps = answer === 'notShown' && steps.length === 0 ? [seekOtherProof] : steps;
  const beginsWithStep = answer === 'provisional' || answer === 'notShown';
  const clauses = beginsWithStep ? [...givenSteps, ...causes] : [...causes, ...givenSteps];
  return joinSentences(...[...openings, ...clauses].map(asSentence));
}
