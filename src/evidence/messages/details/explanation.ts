/** Explanatory lines in the details of an answer: which TSA the evidence is of, which time is only claimed, and which evidence decides. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiInterval } from '#base/time/types.js';
import type { Part } from '../../answer/parts.js';
import {
  bidiIsolate,
  bilingual,
  capitalised,
  instant,
  joinSentences,
  type Bilingual,
  type Line,
} from '../text.js';
import { tsaNameIn } from '../../answer/tsa-name.js';
import type { DoubtSetAside } from '../../explanation/set-aside.js';
import { claimedMoment } from '../../moment/accuracy.js';
import type { JudgedMoment } from '../../moment/index.js';
import type { Reader } from '../terms.js';
import { describeDoubt } from './findings.js';

export function tsaLine(judged: JudgedMoment): Line {
  const name = tsaNameIn(judged);
  const id = bidiIsolate(judged.device);
  const text =
    name === null
      ? bilingual(
          `The device ${id}. This evidence has no name for it.`,
          `機器 ${id}。名前はこの証拠に含まれていません。`,
        )
      : bilingual(
          `${bidiIsolate(name)}, which the TAA knows as the device ${id}.`,
          `${bidiIsolate(name)}（TAA での機器 ID は ${id}）`,
        );
  return { field: 'TSA', label: bilingual('TSA', 'TSA'), text };
}

function intervalText({ earliest, latest }: TaiInterval, leapTable: LeapTable): Bilingual {
  const from = instant(earliest, leapTable);
  const to = instant(latest, leapTable);
  return earliest === latest
    ? to
    : bilingual(`between ${from.en} and ${to.en}`, `${from.ja}から ${to.ja}の間`);
}

/** Whoever holds a TSA's key can write any time into a token, so that time is a claim until the other lines support it. */
export function momentLine(judged: JudgedMoment): Line {
  const { moment, signer, disprovedAccuracy, leapTable } = judged;
  const line = { field: 'moment', label: bilingual('Moment', '時点') };
  const whole = intervalText(moment, leapTable);
  if (signer === null) return { ...line, text: bilingual(capitalised(whole.en), whole.ja) };
  const claimed = intervalText(claimedMoment(judged), leapTable);
  const claim = bilingual(
    `The token claims a time ${claimed.en}. That is only a claim, which the other lines test.`,
    `トークンが主張する時刻は、${claimed.ja}です。これは主張にすぎず、ほかの各項目でその当否を検証します。`,
  );
  const widened = bilingual(
    `The claim is widened to a time ${whole.en}.`,
    `判定では、この幅を ${whole.ja}に広げています。`,
  );
  return { ...line, text: joinSentences(claim, disprovedAccuracy === undefined ? null : widened) };
}

const whyNotCounted: Readonly<Record<DoubtSetAside['because'], Bilingual>> = {
  confirmed: bilingual(
    "This doubt does not count here, because the TAA's nodes confirmed the time of this token after it was issued.",
    'このトークンの時刻は発行後に TAA のノードが確認しているため、この疑義は判定に影響しません。',
  ),
  otherKey: bilingual(
    'This doubt does not count here, because another key signed the token.',
    'トークンは別の鍵で署名されているため、この疑義は判定に影響しません。',
  ),
  otherAudits: bilingual(
    'This doubt does not count here, because the answer rests on no audit that the doubt concerns.',
    '判定はこの疑義の対象となる時刻監査に基づいていないため、この疑義は判定に影響しません。',
  ),
  otherTimes: bilingual(
    'This doubt does not count here, because the moment lies outside that period.',
    'この時点はその期間の外にあるため、この疑義は判定に影響しません。',
  ),
  onlyRecord: bilingual(
    'This doubt concerns none of the audits, but a record that was made with that key in that period does not count.',
    'この疑義は時刻監査には及びませんが、その期間にその鍵で作られたトークンの記録は採用しません。',
  ),
};

export const setAsideLines = ({ explanation, leapTable }: JudgedMoment, reader: Reader): readonly Line[] =>
  (explanation?.setAside ?? []).map(({ doubt, because }) => ({
    field: 'other doubt',
    label: bilingual('Other doubt', 'その他の疑義'),
    text: joinSentences(describeDoubt(doubt, leapTable, reader), whyNotCounted[because]),
  }));

const decidingParts: Readonly<Record<Part['field'], Bilingual>> = {
  clock: bilingual('the audits of the clock', '時刻監査の結果'),
  issuing: bilingual('the permission to issue', '発行の許可'),
  signer: bilingual('the signer of the token', 'トークンの署名者'),
  record: bilingual("the token's record", 'トークンの記録'),
  doubts: bilingual('the list of doubts', '疑義の一覧'),
};

const clockIsNotEnough = bilingual(
  'The clock was vouched for, but a Yes needs more than that.',
  '時計は保証されていましたが、それだけでは「はい」になりません。',
);

const doubtDoesNotDecide = bilingual(
  'The doubt below does not decide, because it cannot undo a No.',
  '下記の疑義は「いいえ」を覆すものではないため、判定を左右しません。',
);

const group = bilingual('the other devices that share the key', '鍵を共有するほかの機器');

const whatDecides = bilingual('What decides', '判定の決め手');

/** Stands before the No about the signer, where the evidence is of a device that did not have the token's key. */
export const otherDeviceLine: Line = {
  field: 'what decides',
  label: whatDecides,
  text: bilingual(
    'The No below is only about this device. This evidence says nothing about other devices, and the audits of this device say nothing for or against the token.',
    '下記の「いいえ」は、この機器だけについての判定です。ほかの機器については、この証拠からは何もわかりません。この機器の時刻監査は、トークンを肯定する根拠にも否定する根拠にもなりません。',
  ),
};

function noOfOneDeviceLine(device: string, answer: Bilingual): Line {
  const id = bidiIsolate(device);
  const text = bilingual(
    `The No below holds only for ${id}. Another device of the group may have made the token, so this evidence gives "${answer.en}".`,
    `下記の「いいえ」は、${id} だけについての判定です。グループのほかの機器がトークンを作成した可能性があるため、この証拠による判定は「${answer.ja}」となります。`,
  );
  return { field: 'what decides', label: whatDecides, text };
}

/**
 * Reconciles the answer with a line that suggests another one, since each party would quote one of the two. That is a Yes about the clock
 * beside a No or Not shown, a doubt beside a No, or a No for only one device of a group.
 * @param deciding absent if no part of this device decides, but its group
 * @param answer the word for the answer
 * @param reason of the answer, as a clause
 */
export function decidingPartLines(
  judged: JudgedMoment,
  deciding: Part | undefined,
  answer: Bilingual,
  reason: Bilingual,
): readonly Line[] {
  const alone = judged.group.find(({ device }) => device === judged.device)?.judged;
  if (alone?.answer === 'no' && judged.answer !== 'no') return [noOfOneDeviceLine(judged.device, answer)];
  const hasDoubt = judged.doubts.inForce.length > 0;
  const seemsOtherwise = hasDoubt ? judged.answer === 'no' : judged.clock.vouched && !judged.covered;
  if (!seemsOtherwise) return [];
  const { en, ja } = deciding === undefined ? group : decidingParts[deciding.field];
  const text = joinSentences(
    hasDoubt ? doubtDoesNotDecide : clockIsNotEnough,
    bilingual(
      `This evidence gives "${answer.en}" because of ${en}: ${reason.en}.`,
      `この証拠による判定が「${answer.ja}」となる決め手は、${ja}です。${reason.ja}。`,
    ),
  );
  return [
    {
      field: hasDoubt ? 'what decides' : 'why it differs',
      label: whatDecides,
      text,
    },
  ];
}
