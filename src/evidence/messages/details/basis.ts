/** The messages that tell a reader what a Yes rests on, such as the token's record, and what the Yes does not say. */

import { bidiIsolate, bilingual, joinSentences, length, type Bilingual, type Line } from '../text.js';
import type { Basis } from '../../moment/basis.js';
import type { JudgedMoment } from '../../moment/index.js';
import { isConfirmed } from '../../moment/recording.js';
import type { Reader } from '../terms.js';
import { describeDoubt } from './findings.js';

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
export function caveatLines(
  { stolenUnits, partners, signer, leapTable }: JudgedMoment,
  reader: Reader,
): readonly Line[] {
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
    text: joinSentences(describeDoubt(doubt, leapTable, reader), consequence),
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
