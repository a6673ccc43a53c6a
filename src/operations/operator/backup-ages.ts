/** Formats the ages of the nodes' backups in English or Japanese, such as "5 h". */

import type { Language } from '#base/language.js';
import type { StatusAnswer } from '../cluster-client/answers.js';
import type { Status } from '../cluster-client/messages.js';

const texts = {
  en: {
    justNow: '0 min',
    minutes: 'min',
    hours: 'h',
    days: 'days',
    none: 'none',
    failed: ' (the last run failed)',
    comma: ', ',
  },
  ja: {
    justNow: 'たった今',
    minutes: '分前',
    hours: '時間前',
    days: '日前',
    none: 'なし',
    failed: '（前回は失敗）',
    comma: '、',
  },
} as const;

function formatAge(seconds: number, language: Language): string {
  const { justNow, minutes, hours, days } = texts[language];
  if (seconds < 60) return justNow;
  if (seconds < 2 * 3_600) return `${Math.floor(seconds / 60)} ${minutes}`;
  if (seconds < 2 * 86_400) return `${Math.floor(seconds / 3_600)} ${hours}`;
  return `${Math.floor(seconds / 86_400)} ${days}`;
}

/** Null if the node has never tried such a backup. */
function describeBackup(
  { ageSeconds, failed }: Status['backups'][number],
  language: Language,
): string | null {
  const say = texts[language];
  const age = Number(ageSeconds) < 0 ? null : formatAge(Number(ageSeconds), language);
  return failed ? (age ?? say.none) + say.failed : age;
}

/** Such as "tokyo 5 h, osaka 3 days"; null if no node reports a backup of this kind. */
export function backupAges(
  answers: readonly StatusAnswer[],
  kind: string,
  language: Language,
): string | null {
  const ages = answers.flatMap((answer) => {
    const backup = 'value' in answer ? answer.value.backups.find((each) => each.kind === kind) : undefined;
    const age = backup === undefined ? null : describeBackup(backup, language);
    return age === null ? [] : [`${answer.node} ${age}`];
  });
  return ages.length === 0 ? null : ages.join(texts[language].comma);
}
