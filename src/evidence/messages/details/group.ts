/** The lines of an answer about a token whose time-stamping unit serves several devices. */

import { deviceCause } from '../../answer/moment-reasons.js';
import { bidiIsolate, bilingual, joinSentences, type Bilingual, type Line } from '../text.js';
import type { GroupMember, JudgedMoment } from '../../moment/index.js';
import { asClauses } from '../render.js';
import { termsFor, type Reader } from '../terms.js';
import { missingNames } from './findings.js';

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

/** A line on the group, and one for each device. */
export function groupLines({ group, device }: JudgedMoment, reader: Reader): readonly Line[] {
  if (group.length === 0) return [];
  const { stampingUnit } = termsFor[reader];
  const summary = bilingual(
    `${group.length} devices share ${stampingUnit.en}s, so each must have been vouched for, or kept from issuing by its interlock. The details after this list are of ${bidiIsolate(device)}.`,
    `${group.length} 台の機器が${stampingUnit.ja}を共有しているため、どの機器も、時計が保証されていたか、インターロックで発行が止められていたことが必要です。この一覧に続く詳細は ${bidiIsolate(device)} のものです。`,
  );
  return [
    { field: 'group', label: bilingual('Group', 'グループ'), text: summary },
    ...group.map((member) => memberLine(member, reader)),
  ];
}

function memberLine({ device, state, judged, missing }: GroupMember, reader: Reader): Line {
  const reason = state === 'notCleared' && judged !== null ? asClauses(deviceCause(judged), reader) : null;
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
