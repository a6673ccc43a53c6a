/**
 * Words the findings of `taactl doctor` and `taactl status` in Japanese. Nodes describe a finding only in English. So a Japanese message takes
 * its title and remedy from the catalogue of findings, and ends with the node's own sentence, marked as English.
 */

import { NO_DETAIL } from '#operations/operator/doctor/finding.js';
import type { Cause } from '#operations/operator/doctor/folding.js';
import { groupCauses } from '#operations/operator/doctor/groups.js';
import { someNames } from '#operations/operator/doctor/tsa-names.js';
import type { Area } from '#reporting/diagnosis/declaration.js';
import type { FindingGroup } from '#reporting/diagnosis/finding-group.js';

const prefixes = { problem: '', notChecked: '未確認：', note: '参考情報：' } as const;

export const ENGLISH_DETAIL = '詳細（英語）：';

/** The title of a node that is down has said it all. Only if the node runs does the error help to find out why it does not answer. */
const withoutNeedlessError = (cause: Cause): Cause =>
  cause.absence === undefined || cause.absence === 'hidden' ? cause : { ...cause, detail: NO_DETAIL };

function linesOf({ state, title, names, codes, remedy, details }: FindingGroup): readonly string[] {
  const about = names.length === 0 ? '' : `：${someNames(names, 'ja')}`;
  const inJapanese = details
    .filter(({ says }) => says.ja !== '')
    .map(({ nodes, says }) => `${nodes.length === 0 ? '' : `${nodes.join('、')}：`}${says.ja}。`);
  const inEnglish = details
    .filter(({ says }) => says.isUntranslated === true)
    .map(
      ({ nodes, says }) => `${ENGLISH_DETAIL}${nodes.length === 0 ? '' : `${nodes.join(', ')}: `}${says.en}`,
    );
  return [
    `${prefixes[state]}${title.ja}${about}（${codes.join('、')}）`,
    ...inJapanese,
    ...(remedy.ja === '' ? [] : remedy.ja.replaceAll('`', '').split('\n')),
    ...inEnglish,
  ];
}

interface JapaneseFinding {
  readonly lines: readonly string[];
  readonly areas: readonly Area[];
}

/** @param causes of one severity */
export const japaneseFindings = (causes: readonly Cause[]): readonly JapaneseFinding[] =>
  groupCauses(causes.map(withoutNeedlessError)).map((group) => ({
    lines: linesOf(group),
    areas: group.areas,
  }));
