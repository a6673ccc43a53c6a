/** The report of `taactl check` and of `Verifier.checkFiles` as a self-contained HTML file. It has no script, and loads nothing. */

import { toBase64 } from '#base/base64.js';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { languages, type Language } from '#base/language.js';
import type { Paper } from '../paper.js';
import { reportMarkup, reportTitle, resultHeadline } from './check-report.js';
import { headlineMarkup, htmlOf, tag } from './markup.js';
import { RELEASE } from './release.js';
import { reportStyle } from './style.js';

/** Names an inline script or style sheet in a content security policy. */
export const cspHash = (text: string): string => `'sha256-${toBase64(sha256(bytesOf(text)))}'`;

/** @param title like `policy` and `style`, a text of this program that needs no escaping */
export const htmlHead = (
  language: Language,
  title: string,
  policy: string,
  style: string,
): string => `<!DOCTYPE html>
<html lang="${language}">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>${style}</style>
</head>`;

export function reportPage(paper: Paper, language: Language): string {
  const title = reportTitle[language];
  const headline = resultHeadline(paper);
  const verdict = tag('div', { id: 'verdict', class: headline.tone }, headlineMarkup(headline, language));
  return `${htmlHead(language, title, `default-src 'none'; style-src ${cspHash(reportStyle)}`, reportStyle)}
<body>
<header><h1>${title}</h1></header>
${htmlOf(tag('main', {}, verdict, reportMarkup(paper, language, { version: RELEASE })))}
</body>
</html>
`;
}

/** Whether a file that begins with this text was made by `reportPage`. */
export const isReportPage = (beginning: string): boolean =>
  languages.some((language) => beginning.includes(`<title>${reportTitle[language]}</title>\n<style>`));
