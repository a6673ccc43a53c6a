/** The sentences about doubts. */

import type { LeapTable } from '#base/time/leap-table.js';
import { bidiIsolate, bilingual, type Bilingual } from '../text.js';
import { isOpenEnded, type Doubt, type DoubtPeriod } from '../../doubts/doubt.js';
import type { Reported } from '../../reasons/table.js';
import { dateText, type Sentences } from './sentence.js';

const beginningEn = (since: Doubt['since'], leapTable: LeapTable): string =>
  since === null ? 'an unknown time' : dateText(since, leapTable).en;

/** @param until null for a period without an end */
function periodJa(since: Doubt['since'], until: Bilingual | null, leapTable: LeapTable): string {
  if (since === null) return `開始時期不明～${until?.ja ?? '終期なし'}`;
  const from = dateText(since, leapTable).ja;
  return until === null ? `${from}以降` : `${from}から ${until.ja}まで`;
}

function closedPeriodText({ since, until }: DoubtPeriod, leapTable: LeapTable): Bilingual {
  const to = dateText(until, leapTable);
  return bilingual(`from ${beginningEn(since, leapTable)} to ${to.en}`, periodJa(since, to, leapTable));
}

export function periodText(period: DoubtPeriod, leapTable: LeapTable): Bilingual {
  if (!isOpenEnded(period)) return closedPeriodText(period, leapTable);
  return bilingual(
    `from ${beginningEn(period.since, leapTable)} on`,
    periodJa(period.since, null, leapTable),
  );
}

/** The date of the report, and the period that it covers. */
const reportTexts = (report: Reported): { readonly on: Bilingual; readonly period: Bilingual } => ({
  on: dateText(report.reported, report.leapTable),
  period: periodText(report, report.leapTable),
});

function stolen(key: Bilingual, { reported, since, until, leapTable }: Reported): Bilingual {
  const on = dateText(reported, leapTable);
  const to = until === reported ? null : dateText(until, leapTable);
  return bilingual(
    `${key.en} was reported stolen on ${on.en}, as of ${beginningEn(since, leapTable)}${to === null ? '' : ` and until ${to.en}`}`,
    `${key.ja}の盗難が ${on.ja}に報告されました（対象は ${periodJa(since, to, leapTable)}）`,
  );
}

export const doubtSentences = {
  TSA_KEY_STOLEN: (report, { keyOfUnit }) => stolen(keyOfUnit, report),
  DEVICE_KEY_STOLEN: (report) => stolen(bilingual('the key of the device', '機器の鍵'), report),
  NODE_KEY_STOLEN: (report) =>
    stolen(bilingual(`the issuing key of node ${report.node}`, `ノード ${report.node} の発行鍵`), report),
  NODE_CLOCK_FAULTY: (report) => {
    const { on, period } = reportTexts(report);
    return bilingual(
      `it was reported of node ${report.node} on ${on.en} that its clock was faulty, which concerns its certificates ${period.en}`,
      `ノード ${report.node} の時計の異常が ${on.ja}に報告されました（対象は ${period.ja}の証明書）`,
    );
  },
  TSA_CLOCK_WRONG: (report) => {
    const { on, period } = reportTexts(report);
    return bilingual(
      `the TSA's clock was found to be wrong on ${on.en}, and may have written the times ${period.en} into tokens that it made at other times`,
      `TSA の時計の誤りが ${on.ja}に判明しました（${period.ja}の時刻が、別の時点に作られたトークンに書かれたおそれがあります）`,
    );
  },
  TOKENS_QUESTIONED: (report) => {
    const { on, period } = reportTexts(report);
    return bilingual(
      `a confirmed report of ${on.en} questions the TSA's tokens with the times ${period.en}`,
      `${on.ja}の報告（確認済み）により、${period.ja}の時刻を持つ TSA のトークンに疑義があります`,
    );
  },
  CLOCK_QUESTIONED: (report) => {
    const { on, period } = reportTexts(report);
    const clock =
      report.node === null
        ? bilingual("the TSA's clock", 'TSA の時計')
        : bilingual(`the clock of node ${report.node}`, `ノード ${report.node} の時計`);
    return bilingual(
      `a report of ${on.en} questions ${clock.en} for the times ${period.en}`,
      `${on.ja}の報告により、${period.ja}の時刻について、${clock.ja}の誤りが疑われています`,
    );
  },
  RECORDS_LOST: (report) => {
    const on = dateText(report.reported, report.leapTable);
    const period = closedPeriodText(report, report.leapTable);
    return bilingual(
      `the cluster was recovered on ${on.en}, and its records ${period.en} are lost`,
      `クラスタが ${on.ja}に復旧され、${period.ja}の記録が失われています`,
    );
  },
  DOUBT_AWAITS_DECISION: () =>
    bilingual('the doubt awaits a decision', 'この疑義は TAA の判断を待っています'),
  DOUBTS_CONTRADICT: ({ contradiction: { doubt }, taa }) => {
    const where = taa === undefined ? bilingual('', '') : bilingual(`at the TAA ${taa}, `, `${taa}：`);
    return bilingual(
      `${where.en}two lists of doubts from the TAA contradict each other about doubt ${doubt}`,
      `${where.ja}TAA の 2 つの疑義の一覧が、疑義 ${doubt} について矛盾しています`,
    );
  },
  THEFT_UNEXPLAINED: () =>
    bilingual(
      'the evidence shows that the key of the device was reported stolen, and no current doubts file says as of when',
      '証拠には機器の鍵の盗難の報告がありますが、その対象期間を示す最新の疑義ファイルがありません',
    ),
  DOUBT_OF_EARLIER_LIST: ({ file }) => {
    const where =
      file === null ? bilingual('', '') : bilingual(`, in ${bidiIsolate(file)}`, `（${bidiIsolate(file)}）`);
    return bilingual(
      `the TAA's newest list of doubts lacks this doubt, which stands in an earlier list${where.en}`,
      `この疑義は TAA の最新の疑義の一覧にはなく、以前の一覧${where.ja}に記載されています`,
    );
  },
  RECOVERY_UNEXPLAINED: () =>
    bilingual(
      'the cluster was recovered, and no current doubts file says which records are lost',
      'クラスタが復旧されていますが、失われた記録の期間を示す最新の疑義ファイルがありません',
    ),
} satisfies Partial<Sentences>;
