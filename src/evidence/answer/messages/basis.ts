/** The messages that tell a reader what a Yes rests on, such as the token's record, and what the Yes does not say. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { Doubt } from '../../doubts/doubt.js';
import type { Basis } from '../../moment/basis.js';
import type { JudgedMoment } from '../../moment/index.js';
import { isConfirmed, type RecordAnswer } from '../../moment/recording.js';
import { doubtSentences } from './findings.js';
import { nextStep } from '../reason.js';
import {
  bidiIsolate,
  bilingual,
  joinClauses,
  joinSentences,
  length,
  wholeSecond,
  type Bilingual,
  type Line,
} from '../text.js';

/** Each basis as a short clause, in English and Japanese. */
export const basisNames: Readonly<Record<Basis, Bilingual>> = {
  recorded: bilingual('the token is on record', 'トークンは記録されています'),
  gate: bilingual('each token was checked', 'トークンは 1 件ごとに検査されていました'),
  sdk: bilingual('the clock was checked before each token', '発行のたびに時計が検査されていました'),
  sampled: bilingual('the TSA was sampled by token', 'TSA はトークンの抜き取りで検査されていました'),
  hostClock: bilingual("only its host's clock was audited", '時刻監査の対象はホストの時計だけです'),
  unknown: bilingual('checks of its tokens are unknown', 'トークンの検査の有無は不明です'),
};

const basisDetails: Readonly<Record<Basis | 'confirmed', Bilingual>> = {
  confirmed: bilingual(
    "The device states that the token's time lay between the request and the answer, give or take its last digit, the device's uncertainty and one and a half limits. The TAA's nodes confirmed the device's time afterwards.",
    '機器の申告によれば、トークンの時刻は要求から応答までの間にありました（誤差は、時刻の最小桁、機器の時刻の不確かさ、許容範囲の 1.5 倍の合計以内）。機器の時刻は、発行後に TAA のノードによって確認されています。',
  ),
  recorded: bilingual(
    "The device listed the token as one that it had checked. Its time was not confirmed afterwards, so the answer rests on the audits of the device's clock.",
    '機器は、このトークンを検査済みとして記録しました。発行後の時刻の確認は行われていないため、判定は機器の時刻監査に基づきます。',
  ),
  gate: bilingual(
    'The device states that its gate checked the time in each token before the token left. A gate accepts any time between the request and the answer.',
    '機器の申告によれば、ゲートが各トークンの時刻を、送出の前に検査していました。ゲートは、要求から応答までの間の時刻を受け入れます。',
  ),
  sdk: bilingual(
    'The device states that the TSA checked its clock with the SDK before each token.',
    '機器の申告によれば、TSA は発行のたびに SDK で時計を検査していました。',
  ),
  sampled: bilingual(
    'The TSA was sampled by token. An error between two samples can go unnoticed.',
    'TSA はトークンの抜き取りで検査されていました。抜き取りの合間の誤差は、検出されないことがあります。',
  ),
  hostClock: bilingual(
    "Only the clock of the TSA's host was audited. Nobody checked that its tokens carry that time.",
    '時刻監査の対象は TSA のホストの時計だけです。トークンにその時刻が書かれていたかは、検査されていません。',
  ),
  unknown: bilingual(
    'Unknown: the audits do not state whether tokens were checked.',
    '不明です。トークンが検査されていたかどうかは、時刻監査の記録に記載されていません。',
  ),
};

const recordGaps = {
  LIST_NOT_GIVEN: bilingual(
    "the list that would show the token's record is not given",
    'トークンの記録を示す一覧が指定されていません',
  ),
  NOT_ON_RECORD: bilingual(
    'the token is not on record, although its unit records every token',
    'このユニットはすべてのトークンを記録しますが、このトークンは記録されていません',
  ),
  LIST_IN_DOUBT: bilingual(
    'the token was recorded with a key of the device that may have been stolen by then',
    'トークンの記録に使われた機器の鍵は、その時点で盗まれていたおそれがあります',
  ),
  OUTSIDE_WINDOW: bilingual(
    'the token was recorded too long before or after the time that it claims',
    'トークンが記録された時刻は、記載された時刻から離れすぎています',
  ),
} as const;

/** Says since when the token is on record, or why it is not. The text has no final stop. */
export function recordReason(record: RecordAnswer, leapTable: LeapTable): Bilingual {
  if (record.recorded) {
    const { en, ja } = wholeSecond(record.since, leapTable);
    return bilingual(`the token has been on record since ${en}`, `トークンは ${ja}から記録されています`);
  }
  if (record.askAgainAt === undefined) return recordGaps[record.because];
  const { en, ja } = wholeSecond(record.askAgainAt, leapTable);
  return joinClauses(
    bilingual(
      'the token is not on record yet, but its time is so recent that its record may still be on its way',
      'トークンはまだ記録されていませんが、示す時刻がごく最近のため、記録がこれから届く可能性があります',
    ),
    nextStep(`check again with evidence from ${en} or later`, `${ja}以降の証拠で検証し直してください`),
  );
}

export const accuracyDisproved = bilingual(
  'the stated accuracy is disproved',
  '記載された精度は時刻監査の結果と矛盾します',
);

/** What a coverage statement can say about it. */
export const accuracyOfDay = {
  disproved: bilingual(
    'the stated accuracy is disproved by an audit of that day',
    '記載された精度は、その日の時刻監査の結果と矛盾します',
  ),
  unchecked: bilingual('the stated accuracy is not checked', '記載された精度は確認していません'),
} as const;

export type Grounds = Pick<
  JudgedMoment,
  'answer' | 'basis' | 'record' | 'leapTable' | 'disprovedAccuracy' | 'wrongClock'
>;

function wrongClockClause({ reported }: Doubt, leapTable: LeapTable): Bilingual {
  const { en, ja } = wholeSecond(reported, leapTable);
  return bilingual(`a wrong clock was reported on ${en}`, `${ja}に時計の誤りが報告されています`);
}

/** The clauses that follow the reason in a first line or a row. */
export function qualifiersOf({
  answer,
  basis,
  record,
  leapTable,
  disprovedAccuracy,
  wrongClock,
}: Grounds): readonly Bilingual[] {
  // The record could lift the doubt of a stolen unit, so the reader must learn why it does not.
  if (basis === null)
    return answer === 'inDoubt' && record?.recorded === false ? [recordReason(record, leapTable)] : [];
  return [
    ...(basis === 'unknown' ? [] : [record === null ? basisNames[basis] : recordReason(record, leapTable)]),
    ...(wrongClock === undefined ? [] : [wrongClockClause(wrongClock, leapTable)]),
    ...((disprovedAccuracy?.stated ?? 0n) > 0n ? [accuracyDisproved] : []),
  ];
}

export function basisLines({ basis, record }: JudgedMoment): readonly Line[] {
  if (basis === null) return [];
  const text = basisDetails[isConfirmed(record) ? 'confirmed' : basis];
  const line = { field: 'basis', label: bilingual('Basis', '根拠'), text };
  return [basis === 'hostClock' ? { ...line, tone: 'doubt' } : line];
}

export function accuracyLines({ disprovedAccuracy }: JudgedMoment): readonly Line[] {
  if (disprovedAccuracy === undefined) return [];
  const { stated, sequence, byProbes } = disprovedAccuracy;
  const low = length(disprovedAccuracy.low, true);
  const high = length(disprovedAccuracy.high, true);
  const text = joinSentences(
    stated === 0n
      ? bilingual('The token states no accuracy.', 'トークンに精度の記載はありません。')
      : bilingual(
          `The stated accuracy of ±${length(stated)} is disproved.`,
          `記載された精度 ±${length(stated)} は、時刻監査の結果と矛盾します。`,
        ),
    byProbes === true
      ? bilingual(
          `The agent's probes before audit ${sequence} found the TSA's clock off by ${low} to ${high}, so the moment is widened by the limit of the audits.`,
          `時刻監査 ${sequence} の前にエージェントのプローブで測定された TSA の時刻差は ${low} から ${high} のため、時点の幅を時刻監査の許容範囲の分だけ広げています。`,
        )
      : bilingual(
          `Audit ${sequence} found the clock off by ${low} to ${high}, so the moment is widened by the limit of the audits.`,
          `時刻監査 ${sequence} で測定された時刻差は ${low} から ${high} のため、時点の幅を時刻監査の許容範囲の分だけ広げています。`,
        ),
  );
  return [{ field: 'accuracy', label: bilingual('Accuracy', '精度'), tone: 'doubt', text }];
}

/** What does not speak against this answer, but would against that for a token, or for a token without a record. */
export function caveatLines({ stolenUnits, partners, signer, leapTable }: JudgedMoment): readonly Line[] {
  const consequence =
    signer === null
      ? bilingual(
          'A thief can write this time into a token, so this answer does not hold for tokens of that key. Ask with the token itself.',
          '鍵を盗んだ者はこの時刻をトークンに書けるため、この判定はその鍵のトークンには当てはまりません。トークンそのものを指定して確認してください。',
        )
      : bilingual(
          'This key signed the token, but the record shows that the token is not backdated. Keep this evidence, because other programs may refuse the token.',
          'トークンはこの鍵で署名されていますが、日時をさかのぼって作られたものでないことは、記録により確認できます。ほかのツールでは無効とされることがあるため、この証拠を保管してください。',
        );
  const lines = stolenUnits.map((doubt): Line => ({
    field: 'stolen unit',
    label: bilingual('Stolen unit', '盗まれたユニット'),
    tone: signer === null ? 'doubt' : 'plain',
    text: joinSentences(doubtSentences(doubt, leapTable), consequence),
  }));
  if (signer !== null || partners.length === 0) return lines;
  const names = partners.map(bidiIsolate);
  const text = bilingual(
    `This device shared time-stamping units with ${names.join(', ')}, about which this answer says nothing. Ask with the token itself.`,
    `この機器は ${names.join('、')} とタイムスタンプユニットを共有していましたが、この判定はそれらの機器を対象としていません。トークンそのものを指定して確認してください。`,
  );
  return [
    ...lines,
    { field: 'partners', label: bilingual('Partners', 'ユニットを共有する機器'), tone: 'doubt', text },
  ];
}
