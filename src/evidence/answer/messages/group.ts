/** What the answer says about a token whose time-stamping unit serves several devices. */

import type { GroupMember, JudgedMoment } from '../../moment/index.js';
import { recordReason } from './basis.js';
import { missingNames } from './findings.js';
import { bidiIsolate, bilingual, joinSentences, type Bilingual, type Line } from '../text.js';

/** The reason in the first line. @param own that of the device which decides the answer */
export function groupReason(
  { group, answer, device, record, leapTable, mayBeForbidden, isOfOtherDevice }: JudgedMoment,
  own: Bilingual,
): Bilingual {
  const count = group.length;
  const absent = group
    .filter(({ state }) => state === 'notGiven')
    .map((member) => bidiIsolate(member.device));
  if (count === 0 || (answer !== 'no' && answer !== 'notShown')) return own;
  if (absent.length > 0)
    return bilingual(
      `${count} devices share time-stamping units, and the evidence of ${absent.join(', ')} is not given`,
      `${count} 台の機器がタイムスタンプユニットを共有していますが、${absent.join('、')} の証拠が指定されていません`,
    );
  if (isOfOtherDevice) return own;
  if (answer === 'notShown' && !mayBeForbidden && record?.recorded === false)
    return recordReason(record, leapTable);
  const id = bidiIsolate(device);
  return answer === 'no'
    ? bilingual(
        `none of the ${count} devices of the group was permitted to make this token; for ${id}, ${own.en}`,
        `グループの ${count} 台のどの機器にも、このトークンの発行は許可されていませんでした。${id} については、${own.ja}`,
      )
    : bilingual(
        `the token does not tell which of ${count} devices made it; for ${id}, ${own.en}`,
        `${count} 台のどの機器が作成したかは、トークンからわかりません。${id} については、${own.ja}`,
      );
}

/** @param own why the device whose evidence is given was forbidden to make the token */
export const besideUnknownDevice = (own: Bilingual): Bilingual =>
  bilingual(
    `the evidence does not show whether another device had the time-stamping unit at that time; for this device, ${own.en}`,
    `その時点でほかの機器がタイムスタンプユニットを使用していたかどうかは、この証拠からはわかりません。この機器については、${own.ja}`,
  );

const states: Readonly<Record<GroupMember['state'], Bilingual>> = {
  vouched: bilingual(
    'Its clock was vouched for, and nothing forbade it to issue.',
    '時計は保証され、発行は禁止されていませんでした。',
  ),
  closed: bilingual('Its interlock was closed.', 'インターロックは閉じていました。'),
  notCleared: bilingual('It may have made the token, and', 'この機器がトークンを作成した可能性があり、'),
  notGiven: bilingual(
    'Its evidence is not given. taactl cert get --token FILE --out NAME writes the files of all devices; give them all.',
    '証拠が指定されていません。taactl cert get --token FILE --out NAME が書き出す、すべての機器のファイルを指定してください。',
  ),
};

/** A line on the group, and one for each device. @param reasonOf words the answer of one device */
export function groupLines(
  { group, device }: JudgedMoment,
  reasonOf: (judged: JudgedMoment) => Bilingual,
): readonly Line[] {
  if (group.length === 0) return [];
  const summary = bilingual(
    `${group.length} devices share time-stamping units, so each must have been vouched for, or kept from issuing by its interlock. The details after this list are of ${bidiIsolate(device)}.`,
    `${group.length} 台の機器がタイムスタンプユニットを共有しているため、どの機器も、時計が保証されていたか、インターロックで発行が止められていたことが必要です。この一覧に続く詳細は ${bidiIsolate(device)} のものです。`,
  );
  return [
    { field: 'group', label: bilingual('Group', 'グループ'), text: summary },
    ...group.map((member) => memberLine(member, reasonOf)),
  ];
}

function memberLine(
  { device, state, judged, missing }: GroupMember,
  reasonOf: (judged: JudgedMoment) => Bilingual,
): Line {
  const reason = state === 'notCleared' && judged !== null ? reasonOf(judged) : null;
  const names = missing.map((one) => missingNames[one]);
  const lacking = bilingual(
    `This is provisional without ${names.map(({ en }) => en).join(' and ')}; fetch the evidence again later.`,
    `${names.map(({ ja }) => ja).join('、')}がないため暫定です。後で証拠を取得し直してください。`,
  );
  return {
    field: 'member',
    label: bilingual('Device', '機器'),
    tone: (state === 'vouched' || state === 'closed') && missing.length === 0 ? 'good' : 'doubt',
    text: joinSentences(
      bilingual(`${bidiIsolate(device)}:`, `${bidiIsolate(device)}：`),
      states[state],
      reason && bilingual(`${reason.en}.`, `${reason.ja}。`),
      missing.length === 0 ? null : lacking,
    ),
  };
}
