/** Renders the index page of a compliance export: no external resources, no scripts, and all text escaped. */

import { posixLabel } from '#base/calendar.js';
import { colours as palette } from '../../reports/rendering/colours.js';
import { bases, basisMessages, colours, type Colour, type CriterionFinding } from './finding.js';
import {
  basisHtml,
  configurationHtml,
  documentHtml,
  link,
  registerHtml,
  type ExportedEntries,
} from './page-parts.js';
import { colourAt, countOf, greenBy, type JudgedRow, type Table } from './table.js';
import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';

export const pageNames: Readonly<Record<Language, string>> = { ja: 'index.html', en: 'index.en.html' };

const messages = {
  en: {
    other: '日本語',
    asOf: (time: string, size: number) => `As of ${time}, from ${size} records of the audit log`,
    timeless: 'The cluster has no time yet, because no clock has synchronised',
    greenBy: 'Green rows, by their weakest evidence:',
    laboratory:
      'This is a laboratory. It shows the software, and proves nothing of UTC(NICT) or of any business.',
    green: 'shown by evidence',
    amber: 'weak, due soon, or partly shown',
    red: 'missing, failed or overdue',
    caution:
      'The table says what records and registered documents there are. What a document says, and whether a criterion is met, is for the examiner to judge.',
    head: ['Row', 'Criterion and evidence', 'Basis', 'TAA'],
    record: 'record',
    entry: 'entry',
    verify: 'Verifying this folder offline',
    how: [
      'Take the genesis file and the fingerprint of this export from the TAA by another way than this folder.',
      'The command checks that no file has changed, and names the byte if one has; that each record is in the log that a majority of the nodes signed; and that each document is the one that a record names.',
      'That no other record contradicts these, only the whole log shows: "taactl audit verify" checks a copy of a data directory, and "taactl compliance status --data-dir" derives this table from it. Without taactl, "sha256sum -c SHA256SUMS" finds a damaged file.',
    ],
  },
  ja: {
    other: 'English',
    asOf: (time: string, size: number) => `${time} 時点、監査ログの記録 ${size} 件に基づく`,
    timeless: '時計が一度も同期していないため、クラスタの時刻はまだありません',
    greenBy: '○の項目の内訳（最も弱い証跡の種類別）：',
    laboratory:
      'これは実験環境です。ソフトウェアの動作を示すもので、UTC(NICT) や実際の業務については何も証明しません。',
    green: '証跡あり',
    amber: '不十分、期限間近、または一部未確認',
    red: '不足、不合格、または期限超過',
    caution:
      'この表は、どの記録と登録文書があるかを示します。文書の内容と基準への適合は、審査で判断されるものです。',
    head: ['項番', '基準と証跡', '種類', '全体'],
    record: '記録',
    entry: '台帳',
    verify: 'このフォルダをオフラインで検証する',
    how: [
      'genesis ファイルとこのエクスポートのフィンガープリントは、このフォルダとは別の経路で TAA から受け取ってください。',
      'このコマンドは、ファイルが変更されていないこと（1 バイトの変更ならその位置を示します）、各記録がノードの過半数の署名したログに含まれること、各文書が記録の指すものと一致することを確認します。',
      'これらと矛盾する記録がないことは、ログ全体でのみ確認できます。データディレクトリのコピーは「taactl audit verify」で検証でき、「taactl compliance status --data-dir」でこの表を導けます。taactl がなくても「sha256sum -c SHA256SUMS」で破損を検出できます。',
    ],
  },
} as const;

/** Each colour also has a symbol, because pages may be printed in greyscale. */
const signs: Readonly<Record<Colour, string>> = { green: '○', amber: '△', red: '×' };

const style = `
@page { size: A4; margin: 14mm; }
body { font: 10pt/1.5 "BIZ UDPGothic", "Noto Sans JP", "Noto Sans CJK JP", "Yu Gothic", "Hiragino Sans", Meiryo, Arial, sans-serif;
  color: ${palette.text}; background: #fff; max-width: 250mm; margin: 0 auto; padding: 8mm 4mm; overflow-wrap: anywhere; }
h1 { font-size: 17pt; color: ${palette.accent}; border-bottom: 2px solid ${palette.accent}; padding-bottom: 2mm; margin: 0 0 2mm; }
h2 { font-size: 12.5pt; color: ${palette.accent}; margin: 8mm 0 2mm; break-after: avoid; }
a { color: ${palette.accent}; }
nav { float: right; }
.notice { border: 1px solid ${palette.failed}; border-left-width: 5px; padding: 2mm 4mm; }
.counts { display: flex; flex-wrap: wrap; gap: 3mm; margin: 4mm 0; }
.counts p { flex: 1 1 50mm; margin: 0; padding: 2.5mm 4mm; }
.counts b { font-size: 17pt; margin-right: 2mm; }
table { border-collapse: collapse; width: 100%; }
th { font-weight: normal; text-align: left; color: ${palette.quiet}; background: ${palette.shade}; }
th, td { padding: 1.3mm 2mm; border-bottom: 1px solid ${palette.rule}; vertical-align: top; }
tr { break-inside: avoid; }
.id { width: 17mm; white-space: nowrap; font-weight: bold; }
.site { width: 15mm; overflow-wrap: normal; text-align: center; border-left: 2px solid #fff; }
ul { list-style: none; margin: .5mm 0 0; padding: 0; font-size: 9pt; }
li { padding-left: 6mm; text-indent: -6mm; }
li span { display: inline-block; width: 4.5mm; margin-right: 1.5mm; text-indent: 0; text-align: center; line-height: 1.25; }
small { color: ${palette.quiet}; font-size: 8.5pt; }
small a { display: inline-block; text-indent: 0; }
pre { background: ${palette.shade}; padding: 3mm; white-space: pre-wrap; }
.basis { font-style: normal; font-size: 8pt; padding: 0 1.2mm; border: 1px solid ${palette.quiet}; border-radius: 1mm; white-space: nowrap; }
.observed { background: ${palette.accent}; border-color: ${palette.accent}; color: #fff; }
.signed { color: ${palette.accent}; border: 2px solid ${palette.accent}; }
.declared { border-style: dashed; }
img { width: 100%; }
.green { background: #dff0e2; color: #14532d; }
.amber { background: #fdecc8; color: #713f12; }
.red { background: #fadcd9; color: #8c1d18; }
`;

export function pageOf(table: Table, entries: ExportedEntries, language: Language): string {
  const say = messages[language];
  const title = escapeHtml(table.title[language]);
  const [id, criterion, basis, whole] = say.head;
  const sites = [whole, ...table.sites].map((site) => `<th class="site">${escapeHtml(site)}</th>`).join('');
  const counts = colours.map(
    (colour) => `<p class="${colour}"><b>${signs[colour]} ${countOf(table, colour)}</b> ${say[colour]}</p>`,
  );
  return [
    '<!DOCTYPE html>',
    `<html lang="${language}">`,
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src 'self' file:; style-src 'unsafe-inline'">`,
    `<title>${title}</title>`,
    `<style>${style}</style>`,
    `<nav>${link(pageNames[language === 'en' ? 'ja' : 'en'], say.other)}</nav>`,
    `<h1>${title}</h1>`,
    `<p><b>${escapeHtml(table.cluster)}</b> · ${table.time > 0 ? say.asOf(posixLabel(table.time), table.size) : say.timeless} · <a href="#verify">${say.verify}</a></p>`,
    ...(table.laboratory ? [`<p class="notice">${say.laboratory}</p>`] : []),
    `<div class="counts">${counts.join('')}</div>`,
    `<p>${say.greenBy} ${bases.map((one) => `${basisHtml(one, language)} ${basisMessages[one].meaning[language]} <b>${greenBy(table, one)}</b>`).join(' · ')}</p>`,
    `<p>${say.caution}</p>`,
    ...table.sections.flatMap((section) => [
      `<h2>${escapeHtml(section.title[language])}</h2>`,
      `<table><thead><tr><th>${id}</th><th>${criterion}</th><th class="site">${basis}</th>${sites}</tr></thead>`,
      ...section.rows.map((row) => rowHtml(row, table, entries, language)),
      '</table>',
    ]),
    configurationHtml(table, language),
    registerHtml(table, entries, language),
    `<h2 id="verify">${say.verify}</h2>`,
    '<pre>taactl compliance verify FOLDER --genesis GENESIS --fingerprint FINGERPRINT</pre>',
    ...say.how.map((text) => `<p>${escapeHtml(text)}</p>`),
    '</html>',
    '',
  ].join('\n');
}

function rowHtml(row: JudgedRow, table: Table, entries: ExportedEntries, language: Language): string {
  const cells = [null, ...table.sites].map((site) => {
    const colour = colourAt(row, site);
    return colour === null ? '<td class="site"></td>' : `<td class="site ${colour}">${signs[colour]}</td>`;
  });
  return [
    `<tr><td class="id ${row.colour}">${escapeHtml(row.id)}</td><td><b>${escapeHtml(row.title[language])}</b><ul>`,
    ...row.findings.map((found) => findingHtml(found, table, entries, language)),
    `</ul></td><td class="site">${basisHtml(row.basis, language)}</td>${cells.join('')}</tr>`,
  ].join('\n');
}

function findingHtml(
  found: CriterionFinding,
  table: Table,
  entries: ExportedEntries,
  language: Language,
): string {
  const say = messages[language];
  const evidence = [
    ...(found.basis === null ? [] : [basisHtml(found.basis, language, found.signers)]),
    ...found.entries.flatMap((number) => {
      const { title = '', documents = [] } = entries.get(number) ?? {};
      return [
        `${say.entry} ${number} <bdi>${escapeHtml(title)}</bdi>`,
        ...documents.map((document) => documentHtml(document, table, language)),
      ];
    }),
    ...found.records.map((leaf) => link(`records/${leaf}.json`, `${say.record} ${leaf}`)),
  ];
  const sign = `<span class="${found.colour}">${signs[found.colour]}</span>`;
  return `<li>${sign}${escapeHtml(found.says[language])} <small>${evidence.join(' · ')}</small></li>`;
}
