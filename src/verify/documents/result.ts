/**
 * Makes one result of all findings about a document. It is unchanged only since a stamp with a yes that covers what people see now,
 * and only if no other stamp shows a change. A visible signature is the one change that such a stamp makes good.
 */

import { bilingual, joinClauses, type Bilingual } from '../answer/text.js';
import type { Examined } from './examine.js';
import type { TokenJudge } from './judge.js';
import { isCovered, type DocumentResult } from './rows.js';
import { judgeClock, rowOf, type JudgedFinding } from './stamp-row.js';
import { isStamp, type Finding } from './stamp.js';
import { gravestFirst, timeText } from './table.js';

const laterVerdict = (finding: Finding): string =>
  (isStamp(finding) ? finding.later?.verdict : undefined) ?? 'unchanged';

/** @param examined with at least one finding @throws only what `judge` throws */
export async function judgeDocument(
  file: string,
  { findings, sha256 }: Examined,
  judge: TokenJudge,
): Promise<DocumentResult> {
  const clocked = [];
  for (const finding of findings) clocked.push({ finding, clock: await judgeClock(finding, judge) });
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
    later: laterVerdict(finding),
  }));
  const byTime = judged.toSorted((a, b) => Number((a.row.time ?? 0n) - (b.row.time ?? 0n)));
  const first = judged[0] as JudgedFinding;
  const deciding =
    byTime.find(({ row }) => row.integrity === 'altered') ??
    byTime.findLast(({ later }) => later === 'changed') ??
    byTime.findLast(({ later }) => later === 'visibleSignature' && !hasGoodStamp) ??
    byTime.find(({ row, later }) => later === 'cannotTell' || row.answer === 'unstampedBytes') ??
    byTime.find(({ row }) => row.integrity === 'unchanged') ??
    byTime.find(({ row }) => row.integrity === 'matches') ??
    first;
  const { integrity, time, clock, tsa } = deciding.row;
  const rows = judged.map(({ row }) => row);
  const gravest = rows.map(({ answer }) => answer).reduce((a, b) => (gravestFirst(a, b) <= 0 ? a : b));
  return {
    file,
    sha256,
    answer: gravest === 'notShown' && integrity === 'cannotTell' ? 'cannotTell' : gravest,
    reason: joinClauses(...deciding.remarks, ...byTime.flatMap((other) => remarkOn(other, deciding))),
    integrity,
    time,
    clock,
    tsa,
    certificateEnds: byTime.at(-1)?.row.certificateEnds ?? null,
    rows,
  };
}

/** Another finding is mentioned unless it says the same as the deciding one. */
function remarkOn({ row }: JudgedFinding, { row: deciding }: JudgedFinding): readonly Bilingual[] {
  const isSame =
    row.answer === deciding.answer &&
    row.clock === deciding.clock &&
    row.isAccuracyDisproved === deciding.isAccuracyDisproved &&
    row.isAccuracyUnchecked === deciding.isAccuracyUnchecked;
  if (isSame) return [];
  if (row.time === null) return [row.reason];
  const { en, ja } = timeText(row.time);
  if (row.answer === 'signedLater')
    return [
      bilingual(
        `a visible signature was added after the earlier stamp of ${en}`,
        `${ja}のタイムスタンプの後に、可視署名が追加されています`,
      ),
    ];
  if (row.integrity === 'unchanged' && deciding.integrity !== 'unchanged')
    return [
      bilingual(`the present version was stamped on ${en}`, `現在の版には ${ja}のタイムスタンプがあります`),
    ];
  return [
    bilingual(`another stamp, of ${en}: ${row.reason.en}`, `${ja}の別のタイムスタンプ：${row.reason.ja}`),
  ];
}
