/**
 * Combines the answers of several TAAs about one token into one answer, for a holder whose TSA has moved from one TAA to another
 * (docs/reference/check.md, "Several TAAs").
 *
 *   the old TAA serves   [─────────────────────────]
 *   the new TAA serves                   [─────────────────────────]
 *   whose no counts      [───── old ─────][─ both ─][───── new ─────]
 *
 * ./from-facts.ts decides the answer. This file adds the key thefts that each TAA knows of. It also names every other TAA in the answer's
 * reason, so that the holder notices if the evidence of a TAA is missing.
 */

import { hexOf } from '#base/bytes.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { areSameReasons, findReason, hasReason, type Reason } from '../reasons/reason.js';
import { isCovered, isYes } from './answer.js';
import { doubtReasons } from './doubt-reasons.js';
import { MAX_DOUBTS_AGE } from './findings.js';
import { answerFromFacts, isServed } from './from-facts.js';
import type { Theft } from './theft.js';
import { noFacts, objection } from './token-facts.js';
import { bareVerdict, isUnrelated, withReasons, type TaaName, type Verdict } from './token-verdict.js';

export interface TaaAnswer {
  readonly taa: TaaName;
  /** Null if no unit in its evidence signed the token. */
  readonly verdict: Verdict | null;
  /** Of the keys that `keysAtStake` names. A thief chooses the date, so a theft counts even if this TAA has nothing else about the token. */
  readonly thefts: readonly Theft[];
  /** The program itself has searched this TAA's log, so no sender has chosen its evidence. */
  readonly isFromLog?: boolean | undefined;
}

const isOnRecord = (verdict: Verdict | null): boolean => verdict?.facts?.isRecorded === true;

const hasServed = (verdict: Verdict | null): boolean => isServed(verdict?.facts?.service ?? 'notShown');

/**
 * The keys whose theft would count against the token. Two TAAs may have registered one key in two encodings. Empty if no theft would count,
 * or if the only TAA has already judged that.
 */
export function keysAtStake(verdicts: readonly (Verdict | null)[]): readonly Uint8Array[] {
  if (verdicts.length < 2 || verdicts.some(isOnRecord)) return [];
  const keys = verdicts.flatMap((verdict) => verdict?.facts?.key ?? []);
  return [...new Map(keys.map((key) => [hexOf(key), key])).values()];
}

/** Whether a proof needs the files of this TAA to give the same answer, even if the TAA does not decide it. */
export const hasWeight = ({ verdict }: TaaAnswer): boolean => hasServed(verdict) || isOnRecord(verdict);

/** Null if no TAA knows the signer. */
export function combineAnswers(answers: readonly TaaAnswer[]): Verdict | null {
  const given = answers.flatMap(({ taa, verdict }) => (verdict === null ? [] : { ...verdict, taa }));
  if (answers.length === 1) return given[0] ?? null;
  const tsa = given.find((verdict) => verdict.tsa !== null)?.tsa ?? null;
  const thefts = answers.flatMap((one) => one.thefts.map((theft) => verdictOfTheft(theft, one, tsa)));
  const deciding = answerFromFacts(
    [...given, ...thefts, ...unheardTaas(answers)].map((verdict) => ({ verdict })),
  )?.verdict;
  if (deciding === undefined) return null;
  const isRecorded = isOnRecord(deciding);
  const others = answers.filter(({ taa }) => taa !== deciding.taa);
  const remarks = others.flatMap((other) => [
    remarkOn(other, deciding, isRecorded),
    ...(isCovered(deciding.answer) && !isRecorded ? remarkOnAge(other, deciding) : []),
  ]);
  // The reasons of the deciding TAA already name its own contradiction.
  const unnamed = hasReason(deciding.reasons, 'DOUBTS_CONTRADICT') ? others : answers;
  return {
    ...withReasons(deciding, [...remarks, ...unnamed.flatMap(remarkOnContradiction)]),
    otherTaas: others.map(({ taa, verdict }) => ({
      ...taa,
      answer: verdict?.answer ?? 'noEvidence',
      isServed: hasServed(verdict),
    })),
  };
}

/** A contradiction is named whichever TAA decides. */
function remarkOnContradiction({ taa, verdict }: TaaAnswer): readonly Reason[] {
  const contradiction = findReason(verdict?.reasons ?? [], 'DOUBTS_CONTRADICT');
  return contradiction === undefined ? [] : [{ ...contradiction, taa: taa.name }];
}

/**
 * Whoever sends files can leave out those of the TAA that served, and send the No of the TAA that the TSA had left. So beside such a No, a
 * TAA without evidence about the token says that nothing is shown.
 */
function unheardTaas(answers: readonly TaaAnswer[]): readonly Verdict[] {
  if (!answers.some(({ verdict, isFromLog }) => verdict?.answer === 'no' && isFromLog !== true)) return [];
  return answers
    .filter(({ verdict, isFromLog }) => isFromLog !== true && (verdict === null || isUnrelated(verdict)))
    .map(({ taa }) => ({
      ...bareVerdict('notShown', [
        { code: 'OTHER_TAA_NOT_HEARD', taa: taa.name },
        { code: 'ASK_OTHER_TAA', taa: taa.name },
      ]),
      taa,
    }));
}

/** @param tsa as another TAA names it */
function verdictOfTheft({ doubt, knownAt }: Theft, { taa, verdict }: TaaAnswer, tsa: string | null): Verdict {
  return {
    answer: 'inDoubt',
    reasons: [...doubtReasons(doubt, builtinLeapTable), { code: 'NO_TAA_HAS_RECORD' }],
    tsa: verdict?.tsa ?? tsa,
    device: verdict?.device ?? doubt.devices[0] ?? null,
    knownAt,
    taa,
    facts: { ...noFacts, objections: [objection('theft', 'everywhere')], doubtsAsOf: knownAt },
    ...(doubt.proposed && { awaitsDecision: true }),
  };
}

function remarkOn(
  { taa: { name: taa }, verdict }: TaaAnswer,
  deciding: Verdict,
  isRecorded: boolean,
): Reason {
  if (verdict === null) return { code: 'OTHER_TAA_NOT_HEARD', taa };
  const { answer, reasons, facts = noFacts, knownAt } = verdict;
  if (isYes(answer)) return { code: 'OTHER_TAA_ANSWERS', taa, answer: 'yes', quoted: [] };
  // A verdict without a date says only why there is no evidence.
  if (knownAt !== null && !hasServed(verdict)) return { code: 'OTHER_TAA_NOT_SERVING', taa, answer };
  const agrees =
    areSameReasons(reasons, deciding.reasons) || (isCovered(answer) && answer === deciding.answer);
  if (agrees) return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: [] };
  const kinds = facts.objections.map(({ kind }) => kind);
  const lacksOnlyRecord =
    kinds.length > 0 && kinds.every((kind) => kind === 'theft' || kind === 'missingRecord');
  if (isRecorded && lacksOnlyRecord) return { code: 'RECORD_COUNTS_FOR_OTHER_TAA', taa };
  return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: reasons };
}

/** An old list of doubts would not show a later theft, so the reader must learn its date. */
function remarkOnAge({ taa: { name: taa }, verdict }: TaaAnswer, { knownAt }: Verdict): readonly Reason[] {
  if (verdict?.facts?.key == null) return [];
  const asOf = verdict.facts.doubtsAsOf;
  if (asOf === null) return [{ code: 'OTHER_TAA_DOUBTS_MISSING', taa }];
  if ((knownAt ?? asOf) - asOf <= MAX_DOUBTS_AGE) return [];
  return [{ code: 'OTHER_TAA_DOUBTS_OLD', taa, at: asOf }];
}
