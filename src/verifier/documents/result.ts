/**
 * Makes one result for a document from the findings about its stamps. The terminal, the report and the CSV file all show this result.
 * One finding decides the result, the first of these that exists:
 *
 * 1. One that shows an alteration or a change, or whose later revisions are not understood. A new stamp undoes none of these, or a forger
 *    could edit a file, confuse the reader and stamp again. A visible signature is the one change that a good stamp makes good.
 * 2. One that fails for another reason, such as a No, In doubt or Not shown for a known TSA.
 * 3. The earliest stamp with a Yes that covers what people see now, or else the earliest such stamp that is provisional.
 * 4. One that cannot be judged, such as the stamp of a supplier's unknown TSA, or an unconfirmed stamp under the demand for confirmed ones.
 *    Beside any of the others, it is only a remark, or a warning if it could hide an edit.
 */

import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import { explainAnswer, withoutProspects } from '#evidence/answer/reason.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import type { Examined } from './examine.js';
import type { TokenJudge } from '#evidence/answer/token-verdict.js';
import { isCovered, type CheckRow, type DocumentResult, type RowAnswer } from './rows.js';
import { judgeClock, rowOf, type JudgedFinding } from './stamp-row.js';
import { isStamp, type StampFinding, type Found } from './stamp.js';
import { gravestFirst, timeText } from './table.js';
import { distinctWarnings, stolenKey, versionToCompare, warningsOfFinding } from './warnings.js';

const laterVerdict = ({ later }: StampFinding): string => later?.verdict ?? 'unchanged';

/** @param examined with at least one finding @throws only what `judge` throws */
export async function judgeDocument(
  file: string,
  { findings, signatures = [], warnings = [], sha256 }: Examined,
  judge: TokenJudge,
  demandsConfirmed = false,
): Promise<DocumentResult> {
  const clocked = [];
  for (const finding of findings) clocked.push(await withClock(finding, judge, demandsConfirmed));
  const hasGoodStamp = clocked.some(
    ({ finding, clock }) =>
      isStamp(finding) &&
      finding.fault === null &&
      laterVerdict(finding) === 'unchanged' &&
      clock !== null &&
      isCovered(clock.answer),
  );
  const judged = clocked.map(({ finding, clock }) => ({
    ...rowOf(file, finding, clock, hasGoodStamp),
    finding,
    later: laterVerdict(finding),
  }));
  const byTime = judged.toSorted((a, b) => Number((a.row.time ?? 0n) - (b.row.time ?? 0n)));
  const first = judged[0] as JudgedFinding;
  const [failing] = byTime
    .filter(({ row, isUnjudged }) => !isUnjudged && !isCovered(row.answer) && row.answer !== 'signedLater')
    .sort((a, b) => gravestFirst(a.row.answer, b.row.answer));
  const deciding =
    byTime.find(({ row }) => row.integrity === 'altered') ??
    byTime.findLast(({ later }) => later === 'changed') ??
    byTime.findLast(({ later }) => later === 'visibleSignature' && !hasGoodStamp) ??
    byTime.find(({ row, later }) => later === 'cannotTell' || row.answer === 'unstampedBytes') ??
    failing ??
    byTime.find(({ row }) => row.integrity === 'unchanged' && row.answer !== 'provisional') ??
    byTime.find(({ row }) => row.integrity === 'unchanged') ??
    byTime.find(({ row }) => row.integrity === 'matches') ??
    first;
  const { time, clock, isConfirmed, tsa, taa } = deciding.row;
  // A good stamp has made the signature good, so this stamp fails by its clock alone.
  const integrity =
    deciding.row.integrity === 'visibleSignature' && hasGoodStamp ? 'matches' : deciding.row.integrity;
  const isMatching = integrity === 'unchanged' || integrity === 'matches';
  const thefts = clocked.flatMap(({ clock }) =>
    clock?.theftReportedAt !== undefined && isCovered(clock.answer) ? stolenKey(clock.theftReportedAt) : [],
  );
  const answer = answerOf({ ...deciding.row, integrity });
  const reason = joinClauses(
    ...deciding.remarks,
    ...byTime.flatMap((other) => remarkOn(other, deciding)),
    ...(isMatching ? visibleSignatureRemark([...byTime.map(({ finding }) => finding), ...signatures]) : []),
  );
  return {
    file,
    sha256,
    answer,
    reason: explainAnswer(answer, reason),
    integrity,
    time,
    clock,
    isConfirmed,
    tsa,
    taa,
    certificateEnds: byTime.at(-1)?.row.certificateEnds ?? null,
    rows: judged.map(({ row }) => row),
    warnings: isMatching
      ? distinctWarnings([
          ...byTime.flatMap(({ finding }) => warningsOfFinding(finding)),
          ...warnings,
          ...thefts,
        ])
      : [],
  };
}

/** A stamp that the judge cannot answer yet fails its document, because its answer may turn out to be No. */
async function withClock(finding: StampFinding, judge: TokenJudge, demandsConfirmed: boolean) {
  try {
    return { finding, clock: await judgeClock(finding, judge, demandsConfirmed) };
  } catch (error) {
    if (!(error instanceof JudgeNotReady) || !isStamp(finding)) throw error;
    return {
      finding: { ...finding, fault: { answer: 'cannotTell', reason: error.reason } } as const,
      clock: null,
    };
  }
}

/** What is wrong with the document comes before what is wrong with the clock. */
function answerOf({ answer, integrity }: Pick<Required<CheckRow>, 'answer' | 'integrity'>): RowAnswer {
  const isDescribedByRow = integrity === 'unchanged' || integrity === 'matches' || integrity === 'unchecked';
  return isDescribedByRow || answer === 'unstampedBytes' ? answer : integrity;
}

/** Names the first version that a visible signature followed. */
function visibleSignatureRemark(found: readonly Found[]): readonly Bilingual[] {
  const earlier = found.find(
    ({ later }) => later?.verdict === 'visibleSignature' && later.additions.includes('visibleSignature'),
  );
  if (earlier?.revisionEnd === undefined) return [];
  const stamped = 'time' in earlier ? timeText(earlier.time) : null;
  return [
    bilingual(
      `a visible signature was added after ${stamped ? `the earlier stamp of ${stamped.en}` : 'an earlier signature'}`,
      `${stamped ? `${stamped.ja}のタイムスタンプ` : '先の署名'}の後に、可視署名が追加されています`,
    ),
    versionToCompare(earlier.revisionEnd),
  ];
}

/** Another finding is mentioned unless it says the same as the deciding one. */
function remarkOn(
  { row, reason: ownReason, isUnjudged }: JudgedFinding,
  { row: deciding }: JudgedFinding,
): readonly Bilingual[] {
  const isSame =
    row.answer === deciding.answer &&
    row.clock === deciding.clock &&
    row.isAccuracyDisproved === deciding.isAccuracyDisproved &&
    row.isAccuracyUnchecked === deciding.isAccuracyUnchecked;
  if (isSame || row.answer === 'signedLater') return [];
  // What the answer about another stamp can become is no prospect for the document.
  const reason = withoutProspects(ownReason);
  if (row.time === null && isUnjudged)
    return [
      bilingual(
        `there is another stamp or signature (${reason.en})`,
        `別のタイムスタンプまたは署名があります（${reason.ja}）`,
      ),
    ];
  if (row.time === null) return [reason];
  const { en, ja } = timeText(row.time);
  if (row.integrity === 'unchanged' && deciding.integrity !== 'unchanged')
    return [
      bilingual(`the present version was stamped on ${en}`, `現在の版には ${ja}のタイムスタンプがあります`),
    ];
  return [
    bilingual(
      `there is another stamp, of ${en} (${reason.en})`,
      `${ja}の別のタイムスタンプがあります（${reason.ja}）`,
    ),
  ];
}
