/** The sentences about evidence that is missing, does not meet the reader's demands, or is of another TAA. */

import { taiFromDate } from '#base/time/leap-table.js';
import type { Answer } from '../../moment/rules/answer.js';
import { bidiIsolate, bilingual, capitalised, type Bilingual } from '../text.js';
import type { AuditAnchor } from '../../moment/anchors.js';
import { answerWord } from '../answer-words.js';
import { refusalText } from '../refusal.js';
import { dateText, type Sentences } from './sentence.js';

/** @param fault continues the clause */
function onRecordBy({ time, signer }: Pick<AuditAnchor, 'time' | 'signer'>, fault: Bilingual): Bilingual {
  const at = dateText(taiFromDate(1000 * time));
  const service = bidiIsolate(signer);
  return bilingual(
    `the token was on record by ${at.en}, says "${service}"${fault.en}`,
    `「${service}」によれば、${at.ja}までに記録されていました${fault.ja}`,
  );
}

const otherTaaJa = (taa: string): string => `別の TAA（${taa}）`;

function otherTaaAnswers(taa: string, answer: Answer): Bilingual {
  const { en, ja } = answerWord(answer);
  return bilingual(`the TAA ${taa} answers ${en}`, `${otherTaaJa(taa)}の判定は「${ja}」です`);
}

export const evidenceSentences = {
  NO_EVIDENCE: () =>
    bilingual('there is no evidence here about this TSA', 'この TSA についての証拠がありません'),
  EVIDENCE_NOT_FETCHED: () =>
    bilingual("the TAA's current evidence could not be fetched", 'TAA の最新の証拠を取得できませんでした'),
  EVIDENCE_NOT_VERIFIED: ({ refusal }, terms) => {
    const { en, ja } = refusalText(refusal, terms);
    const why = 'messageJa' in refusal ? en : capitalised(en);
    return bilingual(`the evidence does not verify: ${why}`, `証拠を検証できません：${ja}`);
  },
  NOT_PUBLISHED_YET: () =>
    bilingual(
      'the evidence for this time is not published yet, which takes up to four days',
      'この時刻の証拠は未公開です（公開まで最長 4 日）',
    ),
  NOT_COVERED: () =>
    bilingual(
      'the token is not covered by the published periods',
      'このトークンは、公開されている保証期間の対象外です',
    ),
  ACCURACY_TOO_WIDE: () =>
    bilingual('the token states an accuracy of more than 2 s', 'トークンの精度が 2 秒を超えています'),
  NO_AUDITS_IN_LOG: () =>
    bilingual('the log holds no audit around that time', 'その時点の前後の時刻監査がログにありません'),
  AUDITS_NOT_PUBLISHED: () =>
    bilingual('no checkpoint covers its audits yet', '時刻監査の記録を含むチェックポイントがまだありません'),
  SEARCH_CUT_SHORT: () =>
    bilingual('the search for its audits ended at its limit', '時刻監査の検索が上限に達しました'),
  SEVERAL_DEVICES: (_, { unit }) =>
    bilingual(`several devices had this ${unit.en}`, `この${unit.ja}は複数の機器に登録されていました`),
  INDEX_NOT_READY: ({ progress }) => {
    const { en, ja } =
      typeof progress === 'string'
        ? bilingual(progress, progress)
        : bilingual(
            `${progress.read} of ${progress.size} records are read`,
            `${progress.size} 件中 ${progress.read} 件を読み込み済み`,
          );
    return bilingual(
      `this stamp needs the index of the log, which the nodes are still building (${en})`,
      `このタイムスタンプの判定には、ノードが作成中のログの索引が必要です（${ja}）`,
    );
  },
  LOG_UNREADABLE: (_, { unit }) =>
    bilingual(
      `this stamp may come from a removed ${unit.en}, and a part of the log that could show this cannot be read; use another copy of the log`,
      `削除済みの${unit.ja}によるタイムスタンプの可能性がありますが、その確認に必要なログの一部を読み込めません。ログの別のコピーを指定してください`,
    ),

  NOT_CONFIRMED: () =>
    bilingual(
      'the stamp is not confirmed, which this check demands',
      '確認済みのタイムスタンプではないため、この検証では採用しません',
    ),
  ANSWER_WITHOUT_DEMAND: ({ answer }) => {
    const { en, ja } = answerWord(answer);
    return bilingual(`the answer would otherwise be "${en}"`, `要求しない場合の判定は「${ja}」です`);
  },
  OUTSIDE_DATE: (anchor) => onRecordBy(anchor, bilingual('', '')),
  OUTSIDE_DATE_LATE: (anchor) =>
    onRecordBy(
      anchor,
      bilingual(
        ", which is more than two days after the token's time, so backdating is not ruled out",
        'が、トークンの時刻から 2 日を超えているため、日時をさかのぼって作られた可能性を否定できません',
      ),
    ),
  OUTSIDE_DATE_EARLY: (anchor) =>
    onRecordBy(
      anchor,
      bilingual(
        ", which is before the token's time, so one of the two dates is wrong",
        'が、トークンの時刻より前のため、どちらかの日時が誤っています',
      ),
    ),
  OUTSIDE_DATE_REFUSED: ({ detail }) =>
    bilingual(
      `the outside time-stamp on the token's record does not count: ${bidiIsolate(detail)}`,
      `トークンの記録に付いた外部タイムスタンプは採用できません（${bidiIsolate(detail)}）`,
    ),
  AWAITS_OUTSIDE_DATE: () =>
    bilingual('the answer awaits an outside time-stamp', '判定は外部タイムスタンプを待っています'),
  NO_OUTSIDE_DATE: () =>
    bilingual(
      "no outside time-stamp in this evidence shows the token's record within two days",
      'この証拠には、トークンの記録を 2 日以内に証明する外部タイムスタンプがありません',
    ),
  KEY_DOES_NOT_RECORD: () =>
    bilingual(
      'there is no outside date, because this key does not record its tokens',
      'この鍵のトークンは記録されないため、外部による日付の証明がありません',
    ),

  OTHER_TAA_ANSWERS: ({ taa, answer, quoted }, { quote }) => {
    const says = otherTaaAnswers(taa, answer);
    if (quoted.length === 0) return says;
    const { en, ja } = quote(quoted);
    return bilingual(`${says.en} (${en})`, `${says.ja}（${ja}）`);
  },
  OTHER_TAA_NOT_SERVING: ({ taa, answer }) => {
    if (answer === 'notShown')
      return bilingual(
        `no evidence shows that ${taa} served the TSA then`,
        `${otherTaaJa(taa)}が当時この TSA の時刻監査を行っていたことを示す証拠はありません`,
      );
    const { en, ja } = otherTaaAnswers(taa, answer);
    return bilingual(
      `${en}, but no evidence shows that it served the TSA then`,
      `${ja}が、当時この TSA の時刻監査を行っていたことを示す証拠はありません`,
    );
  },
  OTHER_TAA_NOT_HEARD: ({ taa }) =>
    bilingual(`there is no evidence from ${taa}`, `${otherTaaJa(taa)}の証拠はありません`),
  OTHER_TAA_DOUBTS_MISSING: ({ taa }) =>
    bilingual(`the list of doubts of ${taa} is missing`, `${otherTaaJa(taa)}の疑義の一覧がありません`),
  OTHER_TAA_DOUBTS_OLD: ({ taa, at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `a theft that was reported to ${taa} after ${en} is not seen`,
      `${ja}より後に${otherTaaJa(taa)}へ報告された盗難は、反映されていません`,
    );
  },
  RECORD_COUNTS_FOR_OTHER_TAA: ({ taa }) =>
    bilingual(`the record counts for ${taa} too`, `トークンの記録は、${otherTaaJa(taa)}についても有効です`),
  NO_TAA_HAS_RECORD: () =>
    bilingual("no TAA shows the token's record", 'どの TAA の証拠にも、トークンの記録がありません'),
} satisfies Partial<Sentences>;
