/**
 * Tells a program what to do about an answer: wait, fetch something, or ask the sender of the document. This *next step* comes from the same
 * reasons that tell a person what to do (../reasons/table.ts), so programs and people get the same advice. The step changes no answer.
 */

import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '../reasons/reason.js';
import type { NextStep, Row } from '../reasons/row.js';
import { reasonTable } from '../reasons/table.js';
import { isYes } from '../moment/rules/answer.js';
import type { Verdict } from './token-verdict.js';

export type { NextStep };

export interface StepFacts extends Partial<Pick<Verdict, 'askAgainAt' | 'awaitsDecision' | 'missingLists'>> {
  readonly answer: string;
  readonly reasons: readonly Reason[];
}

/** Of several steps the first in this list counts, because the later ones do not help without it. */
const byUrgency: readonly NextStep[] = [
  'askSender',
  'fetchLists',
  'askForProof',
  'fetchEvidence',
  'review',
  // Before `wait`, so that a program which accepts provisional answers does not accept an unaudited one in the same ZIP file.
  'unaudited',
  'wait',
  'none',
];

export const mostUrgentFirst = (a: NextStep, b: NextStep): number =>
  byUrgency.indexOf(a) - byUrgency.indexOf(b);

/** @param now without it, an `askAgainAt` counts as still to come */
export function chooseNextStep(facts: StepFacts, now?: TaiNs): NextStep {
  const { answer, reasons, askAgainAt, awaitsDecision, missingLists = [] } = facts;
  if (isYes(answer)) return 'none';
  if (answer === 'valid') return 'unaudited';
  if (answer === 'no' || answer === 'altered') return 'askSender';
  if (missingLists.length > 0) return 'fetchLists';
  if (awaitsDecision === true) return 'wait';
  const step = mostUrgentStep(reasons, 'advice') ?? mostUrgentStep(reasons, 'cause') ?? 'askSender';
  const isTooEarly = askAgainAt !== undefined && (now === undefined || now < askAgainAt);
  return step === 'fetchEvidence' && isTooEarly ? 'wait' : step;
}

const mostUrgentStep = (reasons: readonly Reason[], wanted: Row['kind']): NextStep | undefined =>
  reasons
    .map(({ code }) => reasonTable[code])
    .flatMap(({ kind, next }) => (kind === wanted && next !== null ? [next] : []))
    .sort(mostUrgentFirst)[0];
