/** The labels and messages that `taactl compliance` prints around its table of accreditation criteria. */

import type { Language } from '#base/language.js';

const en = {
  /** Red is in capitals, so that it stands out without colours. */
  colours: { green: 'green', amber: 'amber', red: 'RED' },
  legend:
    'Each row is a criterion for accreditation: green has evidence, amber is weak or due soon, RED lacks evidence. What to do follows the table.',
  columns: { row: 'row', criterion: 'criterion', basis: 'basis', evidence: 'evidence' },
  entry: (number: number) => `entry ${number}`,
  record: (leaf: number) => `leaf ${leaf}`,
  missingPapers: (count: number) =>
    `${count} papers are not in the register; fill in their list, and import it`,
  andMore: (rows: string, count: number) => `${rows} and ${count} more`,
  counts: (scheme: string, green: number, amber: number, red: number) =>
    `${scheme}: ${green} green, ${amber} amber, ${red} red`,
  notGreen: (all: number, red: number, amber: number) =>
    `Not every criterion is green: ${red} red and ${amber} amber, of ${all}.`,
  aboutRows: (rows: readonly string[], answer: string) => `${rows.join(', ')}: ${answer}`,
  laboratory: (cluster: string) => `${cluster} (a laboratory)`,
  asOf: (time: string) => `as of ${time}`,
  timeless: 'which has no time yet',
  source: (cluster: string, time: string, size: number) => `${cluster}, ${time}, ${size} records`,
  basis: (count: number, meaning: string) => `${count} ${meaning}`,
  bases: (counts: readonly string[]) => `Green rows, by their weakest evidence: ${counts.join(', ')}`,
  details: 'taactl compliance status ROW shows what was checked, and all evidence of a row.',
};

const ja: typeof en = {
  colours: { green: '緑', amber: '黄', red: '赤' },
  legend:
    '各行は審査基準の項目です。緑は証拠があるもの、黄は証拠が不十分か期限が近いもの、赤は証拠がないものです。対処方法は表の後に示します。',
  columns: { row: '項番', criterion: '項目', basis: '証拠の種類', evidence: '証拠' },
  entry: (number) => `台帳 ${number}`,
  record: (leaf) => `記録 ${leaf}`,
  missingPapers: (count) => `${count} 件の文書が台帳に未登録です。一覧に記入して取り込んでください`,
  andMore: (rows, count) => `${rows} ほか ${count} 項目`,
  counts: (scheme, green, amber, red) => `${scheme}：緑 ${green}、黄 ${amber}、赤 ${red}`,
  notGreen: (all, red, amber) => `緑でない基準があります。${all} 項目中、赤が ${red}、黄が ${amber} です。`,
  aboutRows: (rows, answer) => `${rows.join('、')}：${answer}`,
  laboratory: (cluster) => `${cluster}（実験環境）`,
  asOf: (time) => `${time} 時点`,
  timeless: '時刻未確定',
  source: (cluster, time, size) => `${cluster}、${time}、記録 ${size} 件`,
  basis: (count, meaning) => `${meaning} ${count}`,
  bases: (counts) => `緑の内訳（最も弱い証拠の種類別）：${counts.join('、')}`,
  details: '各項目の確認事項とすべての証拠は、taactl compliance status ROW で表示できます。',
};

export const messages: Readonly<Record<Language, typeof en>> = { en, ja };
