/**
 * Renders the accreditation dossier's table of verdicts, with one line for each criterion. No cell holds text from users, so long names or
 * many sites do not make the table longer.
 */

import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import { bases, basisMessages, colours } from '../finding.js';
import { colourAt, greenBy, type JudgedRow, type Table } from '../table.js';
import { basisHtml, headHtml, partHeading, rowAnchor, verdictText } from './html.js';

const messages = {
  en: {
    caution:
      'A verdict says what the audit log and the register hold. It covers only what part 2 names as checked. What a document says, and whether a criterion is met, is for the examiner to judge.',
    green: 'what was checked is shown by evidence',
    amber: 'the evidence is weak, due soon, or shows only a part',
    red: 'evidence is missing or overdue, or a check has failed',
    bases: 'Basis is the weakest kind of evidence in a row.',
    shownRows: (count: number) => ` (${count} of the ○ rows)`,
    head: ['No.', 'Criterion', 'Verdict', 'Basis', 'Sites with △ or ×'],
    sites: (some: number, all: number) => `${some} of ${all}`,
  },
  ja: {
    caution:
      '確認結果は、監査ログと台帳にある証拠の有無を示すもので、対象は第 2 章の「確認した事項」に限ります。文書の内容と審査基準への適合性は、審査においてご判断ください。',
    green: '確認した事項のすべてに証拠があります',
    amber: '証拠が不十分、期限が間近、または一部が未確認です',
    red: '証拠の不足、期限の超過、または不合格があります',
    bases: '「証拠の種類」は、その項目の証拠のうち最も弱いものを示します。',
    shownRows: (count: number) => `（○のうち ${count} 項目）`,
    head: ['項番', '項目', '確認結果', '証拠の種類', '△・×の拠点'],
    sites: (some: number, all: number) => `${all} 拠点中 ${some}`,
  },
} as const;

function rowHtml(row: JudgedRow, { sites }: Table, language: Language): string {
  const faulty = sites.filter((site) => (colourAt(row, site) ?? 'green') !== 'green');
  return [
    `<tr><td>${escapeHtml(row.number)}</td>`,
    `<td><a href="#${rowAnchor(row.id)}">${escapeHtml(row.title[language])}</a></td>`,
    `<td class="${row.colour}">${verdictText(row.colour, language)}</td>`,
    `<td>${basisHtml(row.basis, language)}</td>`,
    `<td>${faulty.length === 0 ? '' : messages[language].sites(faulty.length, sites.length)}</td></tr>`,
  ].join('');
}

export function verdictsHtml(table: Table, language: Language): string {
  const say = messages[language];
  const colourLegend = colours.map(
    (colour) => `<li><b class="${colour}">${verdictText(colour, language)}</b> ${say[colour]}</li>`,
  );
  const basisLegend = bases.map(
    (basis) =>
      `<li>${basisHtml(basis, language)} ${basisMessages[basis].meaning[language]}${say.shownRows(greenBy(table, basis))}</li>`,
  );
  return [
    partHeading('verdicts', language),
    `<p>${say.caution} ${say.bases}</p>`,
    `<div class="legend"><ul>${colourLegend.join('')}</ul><ul>${basisLegend.join('')}</ul></div>`,
    `<table class="verdicts">${headHtml(say.head)}`,
    ...table.sections.flatMap(({ title, rows }) => [
      `<tr class="section"><th colspan="${say.head.length}">${escapeHtml(title[language])}</th></tr>`,
      ...rows.map((row) => rowHtml(row, table, language)),
    ]),
    '</table>',
  ].join('\n');
}
