/**
 * Tells a program what to do about an answer: wait, fetch something, or ask the sender. The step comes from the same clauses of the reason
 * that tell a person what to do, so the field and the sentence agree. It changes no answer.
 */

import type { TaiNs } from '#base/time/types.js';
import type { JudgedMoment } from '../moment/index.js';
import type { Judged } from './answer.js';
import { coveredReason } from './covered-reason.js';
import { clausesOf, joinClauses, type Bilingual, type Remedy } from './text.js';
import { verdictOfMoment, type TokenVerdict } from './token-verdict.js';

/** What the reader should do about an answer. Only a final Yes has `none`. */
export type NextStep =
  /** The answer is a final Yes. */
  | 'none'
  /** The evidence does not exist yet. Check again with newer evidence: after `askAgainAt`, or the next day if that is null. */
  | 'wait'
  /** Newer evidence should exist by now. Fetch the TSA's evidence file, or a new proof file or doubts file. */
  | 'fetchEvidence'
  /** Fetch the hourly lists that `missingLists` names. They are published beside the TSA's evidence file. */
  | 'fetchLists'
  /** Published evidence will not decide. Ask the sender, the TSA or the TAA for a proof file. */
  | 'askForProof'
  /** No evidence is known to give a Yes. Ask the sender for the original, for its token, or for another stamp. */
  | 'askSender';

export interface StepFacts extends Partial<
  Pick<TokenVerdict, 'askAgainAt' | 'awaitsDecision' | 'missingLists'>
> {
  readonly answer: string;
  /** As clauses. */
  readonly reason: Bilingual;
}

/** Of several steps the first in this list counts, because the later ones do not help without it. */
const byUrgency: readonly NextStep[] = [
  'askSender',
  'fetchLists',
  'askForProof',
  'fetchEvidence',
  'wait',
  'none',
];

export const mostUrgentFirst = (a: NextStep, b: NextStep): number =>
  byUrgency.indexOf(a) - byUrgency.indexOf(b);

/** @param now without it, an `askAgainAt` counts as still to come */
export function chooseNextStep(facts: StepFacts, now?: TaiNs): NextStep {
  const { answer, reason, askAgainAt, awaitsDecision, missingLists = [] } = facts;
  if (answer === 'yes' || answer === 'yesWithoutInterlock') return 'none';
  if (answer === 'no' || answer === 'altered') return 'askSender';
  if (answer === 'noEvidence') return 'askForProof';
  if (missingLists.length > 0) return 'fetchLists';
  if (awaitsDecision === true) return 'wait';
  const remedy = remedyIn(reason) ?? 'askSender';
  const isTooEarly = askAgainAt !== undefined && (now === undefined || now < askAgainAt);
  return remedy === 'fetchEvidence' && isTooEarly ? 'wait' : remedy;
}

export const nextStepOfMoment = (judged: JudgedMoment, now: TaiNs): NextStep =>
  chooseNextStep(verdictOfMoment(judged), now);

/** A certificate needs no settlement, so only its doubts can be missing. */
export function nextStepOfCertificate(judged: Judged): NextStep {
  const { answer, covered, doubts } = judged;
  const reason = covered ? coveredReason(judged) : joinClauses();
  return chooseNextStep({ answer, reason, ...(doubts.awaitsDecision && { awaitsDecision: true }) });
}

function remedyIn(reason: Bilingual): Remedy | undefined {
  const remedies = clausesOf(reason)
    .filter(({ isProspect }) => isProspect !== true)
    .flatMap(({ remedy }) => remedy ?? []);
  return remedies.sort(mostUrgentFirst)[0];
}
