/**
 * Combines the answers of several TAAs about one token into one answer, for a holder whose TSA has moved from one TAA to another
 * (docs/reference/check.md, "Several TAAs").
 *
 *   the old TAA serves   [─────────────────────────]
 *   the new TAA serves                   [─────────────────────────]
 *   whose no counts      [───── old ─────][─ both ─][───── new ─────]
 *
 * Invariant: a yes of one TAA stands unless another TAA objects for a time at which it served the TSA, or no TAA has the token on record
 * although its key was stolen or a serving TAA demands the record. The reason names every other TAA, so a file that is left out shows.
 */

import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { overdueLast } from '../age/overdue.js';
import type { Doubt } from '../doubts/doubt.js';
import { areSameReasons, distinctReasons, findReason, hasReason, type Reason } from '../reasons/reason.js';
import { isCovered, isYes } from './answer.js';
import { doubtReasons } from './doubt-reasons.js';
import { MAX_DOUBTS_AGE } from './findings.js';
import { leastGraveFirst } from './rankings.js';
import {
  byPrecedence,
  confirmedFirst,
  isUnrelated,
  withReasons,
  type TaaName,
  type Verdict,
} from './token-verdict.js';

/** A report in force that a unit's key was stolen. */
export interface Theft {
  readonly doubt: Doubt;
  readonly knownAt: TaiNs;
  /** The doubts files that prove it. */
  readonly files: readonly Uint8Array[];
}

export interface TaaAnswer {
  readonly taa: TaaName;
  /** Null if no unit in its evidence signed the token. */
  readonly verdict: Verdict | null;
  /** Of the key that `keyAtStake` names. A thief chooses the date, so it counts even if this TAA has nothing else about the token. */
  readonly theft: Theft | null;
}

const isOnRecord = (verdict: Verdict | null): boolean => verdict?.recordedAt !== undefined;

/** The key whose theft would count against the token; null if none would, or if one TAA has already judged that. */
export const keyAtStake = (verdicts: readonly (Verdict | null)[]): Uint8Array | null =>
  verdicts.length < 2 || verdicts.some(isOnRecord)
    ? null
    : (verdicts.find((verdict) => verdict?.stance !== undefined)?.stance?.key ?? null);

/** Whether a proof needs the files of this TAA to give the same answer, even if the TAA does not decide it. */
export const hasWeight = ({ verdict }: TaaAnswer): boolean =>
  verdict?.stance?.isServed === true || isOnRecord(verdict);

/** Null if no TAA knows the signer. */
export function combineAnswers(answers: readonly TaaAnswer[]): Verdict | null {
  const isRecorded = answers.some(({ verdict }) => isOnRecord(verdict));
  const given = answers
    .flatMap(({ taa, verdict }) => (verdict === null ? [] : { ...verdict, taa }))
    .sort(bestFirst);
  const [best] = given;
  if (best === undefined || answers.length === 1) return best ?? null;
  const serving = given.filter(({ stance }) => stance?.isServed === true);
  const deciding =
    given.find(({ answer }) => answer === 'altered') ??
    serving.flatMap(withObjectionFirst).sort(byPrecedence)[0] ??
    (isRecorded ? undefined : answers.flatMap((one) => verdictOfTheft(one, best))[0]) ??
    (isRecorded ? undefined : serving.find(({ stance }) => stance?.needsRecord === true)) ??
    (isCovered(best.answer) ? best : (serving[0] ?? best));
  const others = answers.filter(({ taa }) => taa !== deciding.taa);
  const remarks = others.flatMap((other) => [
    remarkOn(other, deciding, isRecorded),
    ...(isCovered(deciding.answer) && !isRecorded ? remarkOnAge(other, deciding) : []),
  ]);
  const missingLists = isRecorded ? [] : given.flatMap((verdict) => verdict.missingLists ?? []);
  const [theftReportedAt] = given.flatMap((verdict) => verdict.theftReportedAt ?? []);
  // The reasons of the deciding TAA already name its own contradiction.
  const unnamed = hasReason(deciding.reasons, 'DOUBTS_CONTRADICT') ? others : answers;
  return {
    ...(theftReportedAt !== undefined && { theftReportedAt }),
    ...withReasons(deciding, [...remarks, ...unnamed.flatMap(remarkOnContradiction)]),
    ...(missingLists.length > 0 && { missingLists }),
    otherTaas: others.map(({ taa, verdict }) => ({
      ...taa,
      answer: verdict?.answer ?? 'noEvidence',
      isServed: verdict?.stance?.isServed === true,
    })),
  };
}

/** A contradiction is named whichever TAA decides. */
function remarkOnContradiction({ taa, verdict }: TaaAnswer): readonly Reason[] {
  const contradiction = findReason(verdict?.reasons ?? [], 'DOUBTS_CONTRADICT');
  return contradiction === undefined ? [] : [{ ...contradiction, taa: taa.name }];
}

/** The order in which the verdicts count if no TAA that served the TSA objects. */
const bestFirst = (a: Verdict, b: Verdict): number =>
  Number(isUnrelated(a)) - Number(isUnrelated(b)) ||
  leastGraveFirst(a.answer, b.answer) ||
  overdueLast(a, b) ||
  confirmedFirst(a, b) ||
  Number(isOnRecord(b)) - Number(isOnRecord(a)) ||
  Number((b.knownAt ?? 0n) - (a.knownAt ?? 0n));

/** Empty without an objection. The verdict's own reasons may name only a theft, or a gap in the published periods. */
function withObjectionFirst(verdict: Verdict): readonly Verdict[] {
  const objection = verdict.stance?.objection ?? null;
  if (objection === null) return [];
  return [{ ...verdict, reasons: distinctReasons([...objection, ...verdict.reasons]) }];
}

/** Empty unless this TAA knows that the token's key was stolen. */
function verdictOfTheft({ taa, verdict, theft }: TaaAnswer, best: Verdict): readonly Verdict[] {
  if (theft === null) return [];
  const { doubt, knownAt } = theft;
  return [
    {
      answer: 'inDoubt',
      reasons: [...doubtReasons(doubt, builtinLeapTable), { code: 'NO_TAA_HAS_RECORD' }],
      tsa: verdict?.tsa ?? best.tsa,
      device: verdict?.device ?? doubt.devices[0] ?? null,
      knownAt,
      taa,
      ...(doubt.proposed && { awaitsDecision: true }),
    },
  ];
}

function remarkOn(
  { taa: { name: taa }, verdict }: TaaAnswer,
  deciding: Verdict,
  isRecorded: boolean,
): Reason {
  if (verdict === null) return { code: 'OTHER_TAA_NOT_HEARD', taa };
  const { answer, reasons, stance, device } = verdict;
  if (isYes(answer)) return { code: 'OTHER_TAA_ANSWERS', taa, answer: 'yes', quoted: [] };
  if (device !== null && stance?.isServed !== true) return { code: 'OTHER_TAA_NOT_SERVING', taa, answer };
  const agrees =
    areSameReasons(reasons, deciding.reasons) || (isCovered(answer) && answer === deciding.answer);
  if (agrees) return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: [] };
  if (isRecorded && stance?.objection === null && (stance.needsRecord || answer === 'inDoubt'))
    return { code: 'RECORD_COUNTS_FOR_OTHER_TAA', taa };
  return { code: 'OTHER_TAA_ANSWERS', taa, answer, quoted: reasons };
}

/** An old list of doubts would not show a later theft, so the reader must learn its date. */
function remarkOnAge({ taa: { name: taa }, verdict }: TaaAnswer, { knownAt }: Verdict): readonly Reason[] {
  const asOf = verdict?.stance?.doubtsAsOf;
  if (asOf === null) return [{ code: 'OTHER_TAA_DOUBTS_MISSING', taa }];
  if (asOf === undefined || (knownAt ?? asOf) - asOf <= MAX_DOUBTS_AGE) return [];
  return [{ code: 'OTHER_TAA_DOUBTS_OLD', taa, at: asOf }];
}
