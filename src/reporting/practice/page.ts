/** Renders a version of the TAA policy as one self-contained HTML file, with no scripts or external resources and with all text escaped. */

import { bytesOf, equalBytes } from '#base/bytes.js';
import { colours } from '../reports/rendering/colours.js';
import { civilFromDays } from '#base/time/utc-label.js';
import { renderMarkdown } from './markdown.js';
import { readSource, shownHeading, type Section } from './source.js';
import type { PracticeText, Revision, PracticeVersion } from './version.js';
import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';

const messages = {
  ja: {
    name: '日本語',
    contents: '目次',
    history: '改訂履歴',
    columns: ['版', '施行日', '内容'],
    inForce: (number: number, day: string) => `第 ${number} 版・${day} 施行`,
  },
  en: {
    name: 'English',
    contents: 'Contents',
    history: 'Revisions',
    columns: ['Version', 'In force from', 'What changed'],
    inForce: (number: number, day: string) => `Version ${number}, in force from ${day}`,
  },
} as const satisfies Record<Language, unknown>;

const style = `
body { font-family: "BIZ UDPGothic", "Noto Sans JP", "Noto Sans CJK JP", "Yu Gothic", "Hiragino Sans", Meiryo, Arial, sans-serif;
  line-height: 1.7; color: ${colours.text}; background: #fff; max-width: 46rem; margin: 0 auto; padding: 1rem 1.25rem 4rem; overflow-wrap: anywhere;
  line-break: strict; }
a, h1, h2 { color: ${colours.accent}; }
h1 { font-size: 1.7rem; line-height: 1.3; margin: 2rem 0 .25rem; }
h2 { font-size: 1.15rem; margin: 2.25rem 0 .5rem; padding-bottom: .2rem; border-bottom: 1px solid ${colours.rule}; break-after: avoid; }
h3 { font-size: 1rem; margin: 1.25rem 0 .25rem; }
h1, h2, h3, p, li, td { unicode-bidi: plaintext; }
header { text-align: right; }
header a { margin-left: 1rem; }
article + article { margin-top: 5rem; border-top: 3px double ${colours.accent}; break-before: page; }
.version { color: ${colours.quiet}; margin-top: 0; }
nav { background: ${colours.shade}; padding: .75rem 1.25rem; }
nav ul { list-style: none; margin: 0; padding: 0; columns: 18rem; }
table { border-collapse: collapse; width: 100%; }
th, td { text-align: left; vertical-align: top; padding: .3rem 1rem .3rem 0; border-bottom: 1px solid ${colours.rule}; }
.history :is(th, td:not(:last-child)) { white-space: nowrap; }
.table { overflow-x: auto; margin: 1rem 0; }
.table :is(th, td) { min-width: 5em; overflow-wrap: break-word; }
ol { list-style: none; }
.number { display: inline-block; min-width: 2em; margin-left: -2.25em; }
blockquote { margin: 1rem 0; padding-left: 1rem; border-left: 3px solid ${colours.rule}; }
code { font-family: ui-monospace, Consolas, "DejaVu Sans Mono", monospace; font-size: .95em; }
th { font-weight: normal; color: ${colours.quiet}; }
@page { size: A4; margin: 20mm 20mm 22mm; @bottom-center { content: counter(page); font: 9pt sans-serif; } }
@page cover { @bottom-center { content: none; } }
@media print {
  body { font-size: 10pt; max-width: none; padding: 0; }
  header { display: none; }
  a { color: inherit; text-decoration: none; }
  article + article { margin-top: 0; border-top: none; }
  main:has(> article:target) > article:not(:target) { display: none; }
  .cover { page: cover; padding-top: 70mm; text-align: center; break-after: page; word-break: keep-all; text-wrap: balance; }
  .cover h1 { margin-bottom: 12mm; }
  .cover p { font-size: 13pt; margin: 8mm 0; }
  nav { background: none; padding: 0; break-after: page; }
  nav ul { columns: auto; }
  h2 { font-size: 12.5pt; margin-top: 8mm; }
  h3 { font-size: 10.5pt; break-after: avoid; }
  tr { break-inside: avoid; }
  .table { overflow: visible; break-before: avoid; }
  .table :is(th, td) { min-width: 9em; padding-block: .2rem; }
}
`;

/** The permanent file name of a version's page, in the same folder as the newest page. */
export const pageName = (number: number): string => `version-${number}.html`;

export function pageOf(version: PracticeVersion): string {
  const { texts } = version;
  const links = texts.map(
    ({ language }) => `<a href="#${language}" lang="${language}">${messages[language].name}</a>`,
  );
  return [
    '<!DOCTYPE html>',
    `<html lang="${texts[0]?.language ?? 'ja'}">`,
    '<head>',
    '<meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width">',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${escapeHtml(readSource(texts[0]?.text ?? '').title)}</title>`,
    `<style>${style}</style>`,
    '</head>',
    '<body>',
    ...(texts.length > 1 ? [`<header>${links.join(' ')}</header>`] : []),
    '<main>',
    ...texts.flatMap((text) => articleOf(text, version)),
    '</main>',
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

/** Whether a new version would show nothing new. The same text is new if the program that made the last page showed that text differently. */
export function isRepetition(next: PracticeVersion, last: PracticeVersion, lastPage: Uint8Array): boolean {
  const said = ({ url, texts }: PracticeVersion): string =>
    JSON.stringify([url, texts.map(({ text }) => text)]);
  return said(next) === said(last) && equalBytes(lastPage, bytesOf(pageOf(last)));
}

function articleOf({ language, text }: PracticeText, version: PracticeVersion): readonly string[] {
  const { title, sections } = readSource(text);
  const [preface, ...headed] = sections;
  const { contents, history, columns, inForce } = messages[language];
  const idOf = ({ item }: Section, at: number): string => `${language}-${item ?? at + 1}`;
  const entries = headed.map(
    (one, at) => `<li><a href="#${idOf(one, at)}">${escapeHtml(shownHeading(one))}</a></li>`,
  );
  const rowOf = ({ number, from, summary }: Revision): string => {
    const name = number === version.number ? number : `<a href="${pageName(number)}">${number}</a>`;
    return `<tr><td>${name}</td><td>${dayText(from, language)}</td><td>${escapeHtml(summary)}</td></tr>`;
  };
  return [
    `<article id="${language}" lang="${language}">`,
    '<div class="cover">',
    `<h1>${escapeHtml(title)}</h1>`,
    `<p class="version">${inForce(version.number, dayText(version.from, language))}</p>`,
    ...(preface === undefined ? [] : renderMarkdown(preface.lines)),
    '</div>',
    `<h2>${history}</h2>`,
    `<table class="history"><tr>${columns.map((name) => `<th scope="col">${name}</th>`).join('')}</tr>`,
    ...[version, ...version.earlier].map(rowOf),
    '</table>',
    `<h2>${contents}</h2>`,
    `<nav aria-label="${contents}"><ul>${entries.join('')}</ul></nav>`,
    ...headed.flatMap((one, at) => [
      `<h2 id="${idOf(one, at)}">${escapeHtml(shownHeading(one))}</h2>`,
      ...renderMarkdown(one.lines),
    ]),
    '</article>',
  ];
}

function dayText(day: number, language: Language): string {
  const { year, month, day: ofMonth } = civilFromDays(day);
  const two = (value: number): string => String(value).padStart(2, '0');
  return language === 'ja' ? `${year} 年 ${month} 月 ${ofMonth} 日` : `${year}-${two(month)}-${two(ofMonth)}`;
}
