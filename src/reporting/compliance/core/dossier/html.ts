/** Small pieces of HTML that the parts of the accreditation dossier share. Text from users goes through `textHtml` or `link`. */

import type { Language, Bilingual } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import { basisMessages, type Basis, type Colour } from '../finding.js';

/** The parts that follow the cover, in their order. The keys are the ids of their headings. */
export const partTitles = {
  verdicts: { en: 'Verdicts', ja: '確認結果一覧' },
  evidence: { en: 'Evidence for each criterion', ja: '項目別の証拠' },
  configuration: { en: 'System configuration', ja: 'システム構成' },
  drills: { en: 'Drills', ja: '訓練の実施記録' },
  register: { en: 'Entries of the register', ja: '台帳の登録内容' },
  verify: { en: 'Verifying this dossier', ja: '本資料の検証方法' },
} as const satisfies Record<string, Bilingual>;

export function partHeading(part: keyof typeof partTitles, language: Language): string {
  const number = Object.keys(partTitles).indexOf(part) + 1;
  return `<h2 id="${part}">${number}. ${partTitles[part][language]}</h2>`;
}

/** Each colour also has a symbol, because pages may be printed in greyscale. */
export const signs: Readonly<Record<Colour, string>> = { green: '○', amber: '△', red: '×' };

/** Stands in place of ○ before a finding that is only a remark. */
export const REMARK_SIGN = '※';

/** Green is not called "met": only the examiner can say that. */
const verdictNames: Readonly<Record<Colour, Bilingual>> = {
  green: { en: 'shown', ja: '証拠あり' },
  amber: { en: 'weak', ja: '要確認' },
  red: { en: 'lacking', ja: '不備あり' },
};

export const verdictText = (colour: Colour, language: Language): string =>
  `${signs[colour]} ${verdictNames[colour][language]}`;

export const commas: Bilingual = { en: ', ', ja: '、' };

export const inBrackets = (html: string, language: Language): string =>
  language === 'ja' ? `（${html}）` : ` (${html})`;

/** Isolated, so that a name in a right-to-left script cannot reorder its neighbours. */
export const textHtml = (text: string): string => `<bdi>${escapeHtml(text)}</bdi>`;

/** A link to a file of the export. */
export const link = (path: string, text: string): string =>
  `<a href="${escapeHtml(path.split('/').map(encodeURIComponent).join('/'))}">${escapeHtml(text)}</a>`;

export const recordLink = (leaf: number, text: string): string => link(`records/${leaf}.json`, text);

export const entryAnchor = (number: number): string => `entry-${number}`;

export const rowAnchor = (id: string): string => escapeHtml(`row-${id.replaceAll(' ', '')}`);

export function basisHtml(basis: Basis | null, language: Language, signers: readonly string[] = []): string {
  if (basis === null) return '';
  const label = `<em class="basis ${basis}">${basisMessages[basis].name[language]}</em>`;
  return signers.length === 0 ? label : `${label} ${signers.map(textHtml).join(', ')}`;
}

export const headHtml = (titles: readonly string[]): string =>
  `<thead><tr>${titles.map((title) => `<th>${title}</th>`).join('')}</tr></thead>`;

/** @param name the table's class, by which the style sheet sets the widths of its columns */
export const tableHtml = (
  name: string,
  head: readonly string[],
  rows: readonly (readonly string[])[],
): string =>
  [
    `<table class="${name}">${headHtml(head)}`,
    ...rows.map((cells) => `<tr>${cells.map((cell) => `<td>${cell}</td>`).join('')}</tr>`),
    '</table>',
  ].join('\n');
