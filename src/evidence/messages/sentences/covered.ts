/** The sentences of a Yes and of a provisional answer. */

import type { TaiNs } from '#base/time/types.js';
import type { Answer, Shown } from '../../moment/rules/answer.js';
import { bilingual, type Bilingual } from '../text.js';
import type { Basis } from '../../moment/basis.js';
import type { ReasonWith } from '../../reasons/reason.js';
import { answerWord } from '../answer-words.js';
import { dateText, type Sentences } from './sentence.js';

/** Each basis as a short clause, in English and Japanese. */
export const basisNames: Readonly<Record<Basis, Bilingual>> = {
  recorded: bilingual('the token is on record', 'トークンは記録されています'),
  gate: bilingual('each token was checked', 'トークンは 1 件ごとに検査されていました'),
  sdk: bilingual('the clock was checked before each token', '発行のたびに時計が検査されていました'),
  sampled: bilingual('the TSA was sampled by token', 'TSA はトークンの抜き取りで検査されていました'),
  hostClock: bilingual("only its host's clock was audited", '時刻監査の対象はホストの時計だけです'),
  unknown: bilingual('checks of its tokens are unknown', 'トークンの検査の有無は不明です'),
};

/** The words that go with every Yes of a closed TAA. */
export function asKnownAtClosing(closedAt: TaiNs): Bilingual {
  const { en, ja } = dateText(closedAt);
  return bilingual(`as known when the TAA closed on ${en}`, `TAA が閉鎖した ${ja}時点の情報による`);
}

function finalYes(closedAt: TaiNs | null, en: string, ja: string): Bilingual {
  if (closedAt === null) return bilingual(en, ja);
  const known = asKnownAtClosing(closedAt);
  return bilingual(`${known.en}, ${en}`, `${known.ja}と、${ja}`);
}

export function answerOnItsDate(at: TaiNs, answer: Shown<Answer>): Bilingual {
  const date = dateText(at);
  const word = answerWord(answer);
  return bilingual(`on ${date.en} the answer was "${word.en}"`, `${date.ja}時点の判定は「${word.ja}」でした`);
}

/** Follows the name of the node. */
export const cannotProveCurrent = (node: string): Bilingual =>
  bilingual(
    `${node} cannot prove that it is current, so newer doubts may be missing`,
    `${node} の状態が最新であることを確認できないため、新しい疑義が反映されていない可能性があります`,
  );

function genuineCertificate(
  { audit, attachedSerial: serial }: Omit<ReasonWith<'CERTIFIED_PASS'>, 'code'>,
  outcome: Bilingual,
): Bilingual {
  const subject =
    serial === undefined
      ? bilingual('the certificate', '時刻差証明書')
      : bilingual(`the attached certificate no. ${serial}`, `添付の時刻差証明書（第 ${serial} 号）`);
  return bilingual(
    `${subject.en} is genuine, and audit ${audit} ${outcome.en}`,
    `${subject.ja}は真正で、時刻監査 ${audit} は${outcome.ja}です`,
  );
}

export const coveredSentences = {
  TIME_CONFIRMED: ({ closedAt }) =>
    finalYes(closedAt, 'the time was checked and confirmed', '時刻は検査され、確認済みです'),
  CLOCK_VOUCHED: ({ closedAt }) =>
    finalYes(closedAt, 'the clock was vouched for', '時計は保証されていました'),
  CLOCK_SPOT_CHECKED: ({ closedAt }) =>
    finalYes(closedAt, 'audits vouch for the clock', '時計は時刻監査で保証されていました'),
  TOKEN_ON_RECORD: ({ at, leapTable }) => {
    const { en, ja } = dateText(at, leapTable);
    return bilingual(`the token has been on record since ${en}`, `トークンは ${ja}から記録されています`);
  },
  YES_BASIS: ({ basis }) => basisNames[basis],
  WRONG_CLOCK_REPORTED: ({ at, leapTable }) => {
    const { en, ja } = dateText(at, leapTable);
    return bilingual(`a wrong clock was reported on ${en}`, `${ja}に時計の誤りが報告されています`);
  },
  ACCURACY_DISPROVED: () =>
    bilingual('the stated accuracy is disproved', '記載された精度は時刻監査の結果と矛盾します'),
  ACCURACY_DISPROVED_THAT_DAY: () =>
    bilingual(
      'the stated accuracy is disproved by an audit of that day',
      '記載された精度は、その日の時刻監査の結果と矛盾します',
    ),
  ACCURACY_UNCHECKED: () =>
    bilingual('the stated accuracy is not checked', '記載された精度は確認していません'),

  EVIDENCE_GENUINE: ({ at, answer }) => {
    const { en, ja } = answerOnItsDate(at, answer);
    return bilingual(`the evidence is genuine, and ${en}`, `証拠は真正で、${ja}`);
  },
  EVIDENCE_UNSETTLED: () =>
    bilingual(
      'the evidence lacks later records, which have been due for more than seven days',
      'この証拠には、判定の確定に必要なその後の記録がなく、確定できる時期から 7 日を過ぎています',
    ),
  DOUBTS_NOT_GIVEN: () =>
    bilingual(
      'no list of doubts is given, so a stolen key or a faulty clock would not show',
      '疑義の一覧がないため、鍵の盗難や時計の異常が報告されていても反映されません',
    ),
  DOUBTS_TOO_OLD: () =>
    bilingual('the list of doubts is more than seven days old', '疑義の一覧が 7 日以上前のものです'),
  AWAITS_DOUBTS: () =>
    bilingual('the answer awaits a current list of doubts', '判定は最新の疑義の一覧を待っています'),
  NEEDS_MORE_EVIDENCE: () =>
    bilingual('a final answer needs more evidence from the TAA', '確定には、TAA からの追加の証拠が必要です'),
  EVIDENCE_BEFORE_FINAL: () =>
    bilingual('this evidence is too early for a final answer', 'この証拠は、判定が確定する前のものです'),
  THEFT_UNREPORTABLE: ({ at }) => {
    const { en, ja } = dateText(at);
    return bilingual(
      `the TAA closed on ${en}, so nobody can report a stolen key any more, and this key does not record its tokens`,
      `TAA が ${ja}に閉鎖したため鍵の盗難はもう報告できず、この鍵のトークンは記録されていません`,
    );
  },
  NODE_POSSIBLY_OLD: ({ node }) => {
    const { en, ja } = cannotProveCurrent(node);
    return bilingual(`the node ${en}`, ja);
  },
  // This continues the advice, as in "Check again after 4 January. The answer can then become Yes."
  CAN_BECOME_YES: ({ answer }) => {
    const { en, ja } = answerWord(answer);
    return bilingual(
      `the answer can then become ${answer === 'yes' ? en : `only "${en}"`}`,
      `その時点で、判定は最良で「${ja}」になります`,
    );
  },

  CERTIFIED_PASS: (reason) => genuineCertificate(reason, bilingual('was passed', '合格')),
  CERTIFIED_FAILURE: (reason) => genuineCertificate(reason, bilingual('failed', '不合格')),
  CERTIFIED_INCONCLUSIVE: (reason) => genuineCertificate(reason, bilingual('decided nothing', '判定不能')),
} satisfies Partial<Sentences>;
