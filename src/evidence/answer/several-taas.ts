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
import type { Answer } from './answer.js';
import { contradictionClause } from './messages/contradiction.js';
import { doubtReason } from './messages/findings.js';
import { MAX_DOUBTS_AGE } from './findings.js';
import { answers as words } from './messages.js';
import { bilingual, joinClauses, wholeSecond, type Bilingual } from './text.js';
import {
  byPrecedence,
  confirmedFirst,
  isUnrelated,
  type TaaName,
  type TokenVerdict,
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
  readonly verdict: TokenVerdict | null;
  /** Of the key that `keyAtStake` names. A thief chooses the date, so it counts even if this TAA has nothing else about the token. */
  readonly theft: Theft | null;
}

const isOnRecord = (verdict: TokenVerdict | null): boolean => verdict?.recordedAt !== undefined;

/** The key whose theft would count against the token; null if none would, or if one TAA has already judged that. */
export const keyAtStake = (verdicts: readonly (TokenVerdict | null)[]): Uint8Array | null =>
  verdicts.length < 2 || verdicts.some(isOnRecord)
    ? null
    : (verdicts.find((verdict) => verdict?.stance !== undefined)?.stance?.key ?? null);

/** Whether a proof needs the files of this TAA to give the same answer, even if the TAA does not decide it. */
export const hasWeight = ({ verdict }: TaaAnswer): boolean =>
  verdict?.stance?.isServed === true || isOnRecord(verdict);

/** Null if no TAA knows the signer. */
export function combineAnswers(answers: readonly TaaAnswer[]): TokenVerdict | null {
  const isRecorded = answers.some(({ verdict }) => isOnRecord(verdict));
  const given = answers
    .flatMap(({ taa, verdict }) => (verdict === null ? [] : { ...verdict, taa }))
    .sort(bestFirst);
  const [best] = given;
  if (best === undefined || answers.length === 1) return best ?? null;
  const serving = given.filter(({ stance }) => stance?.isServed === true);
  const deciding =
    given.find(({ answer }) => answer === 'altered') ??
    serving.flatMap(objecting).sort(byPrecedence)[0] ??
    (isRecorded ? undefined : answers.flatMap((one) => stolen(one, best))[0]) ??
    (isRecorded ? undefined : serving.find(({ stance }) => stance?.needsRecord === true)) ??
    (isCovered(best) ? best : (serving[0] ?? best));
  const others = answers.filter(({ taa }) => taa !== deciding.taa);
  const remarks = others.flatMap((other) => [
    remarkOn(other, deciding, isRecorded),
    ...(isCovered(deciding) && !isRecorded ? remarkOnAge(other, deciding) : []),
  ]);
  const missingLists = isRecorded ? [] : given.flatMap((verdict) => verdict.missingLists ?? []);
  const [theftReportedAt] = given.flatMap((verdict) => verdict.theftReportedAt ?? []);
  const combined: TokenVerdict = {
    ...(theftReportedAt !== undefined && { theftReportedAt }),
    ...deciding,
    reason: joinClauses(deciding.reason, ...remarks),
    ...(missingLists.length > 0 && { missingLists }),
    otherTaas: others.map(({ taa, verdict }) => ({
      ...taa,
      answer: verdict?.answer ?? 'noEvidence',
      isServed: verdict?.stance?.isServed === true,
    })),
  };
  // The reason of the deciding TAA already names the contradiction that its verdict has.
  const unnamed = deciding.contradiction === undefined ? answers : others;
  return unnamed.reduce(withContradictionOf, combined);
}

/** A contradiction is named whichever TAA decides. */
function withContradictionOf(combined: TokenVerdict, { taa, verdict }: TaaAnswer): TokenVerdict {
  const contradiction = verdict?.contradiction;
  if (contradiction === undefined) return combined;
  const { en, ja } = contradictionClause(contradiction);
  const named = bilingual(`at the TAA ${taa.name}, ${en}`, `${taa.name}：${ja}`);
  return { contradiction, ...combined, reason: joinClauses(combined.reason, named) };
}

const isYes = ({ answer }: TokenVerdict): boolean => answer === 'yes' || answer === 'yesWithoutInterlock';

const isCovered = (verdict: TokenVerdict): boolean => isYes(verdict) || verdict.answer === 'provisional';

/** A no that has no weight says least, because the TSA may have been with another TAA then. */
const ranks: readonly Answer[] = ['yes', 'yesWithoutInterlock', 'provisional', 'notShown', 'inDoubt', 'no'];

const bestFirst = (a: TokenVerdict, b: TokenVerdict): number =>
  Number(isUnrelated(a)) - Number(isUnrelated(b)) ||
  ranks.indexOf(a.answer) - ranks.indexOf(b.answer) ||
  overdueLast(a, b) ||
  confirmedFirst(a, b) ||
  Number(isOnRecord(b)) - Number(isOnRecord(a)) ||
  Number((b.knownAt ?? 0n) - (a.knownAt ?? 0n));

/** Puts the objection first, because the verdict's own reason may name only a theft, or a gap in the published periods. */
function objecting(verdict: TokenVerdict): readonly TokenVerdict[] {
  const objection = verdict.stance?.objection ?? null;
  if (objection === null) return [];
  return [{ ...verdict, reason: joinClauses(objection, verdict.reason) }];
}

const notOnRecord = bilingual(
  "no TAA shows the token's record",
  'どの TAA の証拠にも、トークンの記録がありません',
);

function stolen({ taa, verdict, theft }: TaaAnswer, best: TokenVerdict): readonly TokenVerdict[] {
  if (theft === null) return [];
  const { doubt, knownAt } = theft;
  return [
    {
      answer: 'inDoubt',
      reason: joinClauses(doubtReason(doubt, builtinLeapTable), notOnRecord),
      tsa: verdict?.tsa ?? best.tsa,
      device: verdict?.device ?? doubt.devices[0] ?? null,
      knownAt,
      taa,
      ...(doubt.proposed && { awaitsDecision: true }),
    },
  ];
}

function remarkOn(
  { taa: { name }, verdict }: TaaAnswer,
  deciding: TokenVerdict,
  isRecorded: boolean,
): Bilingual {
  if (verdict === null)
    return bilingual(`there is no evidence from ${name}`, `別の TAA（${name}）の証拠はありません`);
  const { answer, reason, stance, device } = verdict;
  const other = `別の TAA（${name}）`;
  const word = words[isYes(verdict) ? 'yes' : answer][1];
  const says = bilingual(`the TAA ${name} answers ${word.en}`, `${other}の判定は「${word.ja}」です`);
  if (isYes(verdict)) return says;
  if (device !== null && stance?.isServed !== true)
    return answer === 'notShown'
      ? bilingual(
          `no evidence shows that ${name} served the TSA then`,
          `${other}が当時この TSA の時刻監査を行っていたことを示す証拠はありません`,
        )
      : bilingual(
          `${says.en}, but no evidence shows that it served the TSA then`,
          `${says.ja}が、当時この TSA の時刻監査を行っていたことを示す証拠はありません`,
        );
  // The same words are not said twice.
  if (reason.en === deciding.reason.en || (isCovered(verdict) && answer === deciding.answer)) return says;
  if (isRecorded && stance?.objection === null && (stance.needsRecord || answer === 'inDoubt'))
    return bilingual(`the record counts for ${name} too`, `トークンの記録は、${other}についても有効です`);
  return bilingual(`${says.en} (${reason.en})`, `${says.ja}（${reason.ja}）`);
}

/** An old file hides a later theft as well as no file does. */
function remarkOnAge({ taa: { name }, verdict }: TaaAnswer, { knownAt }: TokenVerdict): readonly Bilingual[] {
  const asOf = verdict?.stance?.doubtsAsOf;
  if (asOf === undefined || (asOf !== null && (knownAt ?? asOf) - asOf <= MAX_DOUBTS_AGE)) return [];
  if (asOf === null)
    return [
      bilingual(`the list of doubts of ${name} is missing`, `別の TAA（${name}）の疑義の一覧がありません`),
    ];
  const { en, ja } = wholeSecond(asOf, builtinLeapTable);
  return [
    bilingual(
      `a theft that was reported to ${name} after ${en} is not seen`,
      `${ja}より後に別の TAA（${name}）へ報告された盗難は、反映されていません`,
    ),
  ];
}
