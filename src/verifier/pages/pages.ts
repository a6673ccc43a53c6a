/** Builds the verification page and the status page as self-contained HTML. Their content security policy allows requests to their own server at most. */

import { readFileSync } from 'node:fs';
import { toBase64 } from '#base/base64.js';
import { bytesOf } from '#base/bytes.js';
import { packageVersion } from '#platform/program/version.js';
import { joinSentences } from '#evidence/messages/text.js';
import { cspHash, htmlHead } from '../documents/output/report/html.js';
import { reportStyle } from '../documents/output/report/style.js';
import { checkWords } from './check-messages.js';
import { genesesIn, type BuiltIn } from './outcome.js';
import { statusWords } from './page-messages.js';
import { statusSentences } from './status-messages.js';
import type { PublicStatus } from './status.js';

const readBundle = (name: string): string =>
  readFileSync(new URL(`bundles/${name}`, import.meta.url), 'utf8');

const END_OF_POLICY = "base-uri 'none'; form-action 'none'; require-trusted-types-for 'script'";

const needsScript =
  '<noscript><div><p>Allow this page to run its script.</p><p lang="ja">このページのスクリプトの実行を許可してください。</p></div></noscript>';
const answer = '<div id="verdict" role="status"></div>\n<div id="sections"></div>';

/** @param body markup from this file; external data may be included only as Base64 */
function page(title: string, scriptName: string, about: string, body: string, mayFetch = false): string {
  const script = readBundle(scriptName);
  const style = reportStyle + readBundle('page.css');
  const policy = `default-src 'none'; ${mayFetch ? "connect-src 'self'; " : ''}script-src ${cspHash(script)}; style-src ${cspHash(style)}; ${END_OF_POLICY}`;
  return `${htmlHead('en', title, policy, style)}
<body>
<header>
<h1 data-words="title">${title}</h1>
<nav><a href="#en" lang="en">English</a> <a href="#ja" lang="ja">日本語</a></nav>
${about}
</header>
${body}
<script type="module">${script}</script>
</body>
</html>
`;
}

/**
 * @param signed the signed status file
 * @param genesis the signed genesis file
 */
export function statusPage(status: PublicStatus, signed: string, genesis: Uint8Array): string {
  const [state, age] = statusSentences(status);
  const rest = joinSentences(age, statusWords.unchecked);
  const plain = (['en', 'ja'] as const).map(
    (one) => `<div lang="${one}"><h2>${state[one]}</h2><p>${rest[one]}</p></div>`,
  );
  return page(
    statusWords.title.en,
    'status-page.js',
    '',
    `<main data-status="${toBase64(bytesOf(signed))}" data-genesis="${toBase64(genesis)}">
<noscript>${plain.join('')}</noscript>
${answer}
</main>
<footer hidden><p data-words="check"></p><a href="status.json" download>status.json</a> <a href="verify.html" download>verify.html</a></footer>`,
  );
}

const dayField = (name: 'from' | 'until'): string =>
  `<div><label for="${name}" data-words="${name}"></label><input id="${name}" type="date" max="2200-01-01"></div>`;

const textField = (name: 'at' | 'published'): string =>
  `<label for="${name}" data-words="${name}"></label><input id="${name}" aria-describedby="${name}-hint" autocomplete="off" spellcheck="false"><small id="${name}-hint" data-words="${name}Hint"></small>`;

const rootsField = (name: 'roots' | 'outside'): string =>
  `<fieldset id="${name}-field" class="roots-field" aria-describedby="${name}-hint"><legend data-words="${name}"></legend>
<label class="choose"><span data-words="chooseRoots"></span><input id="${name}" type="file" multiple></label> <span data-words="dropRoots"></span>
<ul class="files"></ul><small id="${name}-hint" data-words="${name}Hint"></small></fieldset>`;

const dataAttribute = (name: 'genesis' | 'evidence', files: readonly Uint8Array[]): string =>
  files.length === 0
    ? ''
    : ` data-${name}="${files.map((bytes) => Buffer.from(bytes).toString('base64')).join(' ')}"`;

export interface CheckPageOptions extends BuiltIn {
  /** Whether the TSA's lists of tokens are published in the folder of the page. */
  readonly hasLists?: boolean;
}

/** The words of a page that may fetch. */
const fetchingWords = {
  lists: { about: 'aboutLists', button: 'fetchLists' },
  folder: { about: 'aboutFolder', button: 'fetchEvidence' },
} as const;

/** The page on which anybody checks documents, certificates and moments. Without options it is the same for all who have this version. */
export function checkPage(options: CheckPageOptions = {}): string {
  const { genesis, evidence, hasLists = false, isOfFolder = false } = options;
  const fetching = hasLists || isOfFolder ? fetchingWords[isOfFolder ? 'folder' : 'lists'] : null;
  return page(
    checkWords.title.en,
    'check-page.js',
    `<p data-words="${fetching?.about ?? 'about'}"></p>\n<h1 class="printed" data-words="reportTitle"></h1>`,
    `<main data-version="${packageVersion()}"${dataAttribute('evidence', evidence ? [evidence] : [])}${dataAttribute('genesis', genesesIn({ genesis }))}${isOfFolder ? ' data-folder' : ''}>
${needsScript}
<div id="verdict" role="status" tabindex="-1"></div>
<button id="action" hidden></button>
${fetching ? `<section id="lists" hidden><button data-words="${fetching.button}"></button><p></p></section>` : ''}
<ul id="remarks" hidden></ul>
<form autocomplete="off">
<div class="drop"><p data-words="drop"></p><label class="choose"><span data-words="choose"></span><input id="chosen" type="file" multiple></label>
<label class="choose"><span data-words="chooseFolder"></span><input id="folder" type="file" webkitdirectory></label>
<button id="clear" type="button" data-words="clear" hidden></button></div>
<div class="fields">
<div id="moment" hidden>${textField('at')}<button data-words="verify"></button></div>
${genesesIn({ genesis }).length === 0 ? `<div id="trust">${textField('published')}<button data-words="verify"></button></div>` : ''}</div>
<details><summary data-words="options"></summary><div class="fields">${dayField('from')}${dayField('until')}
<div><label><input id="confirmed" type="checkbox" aria-describedby="confirmed-hint"><span data-words="confirmed"></span></label><small id="confirmed-hint" data-words="confirmedHint"></small></div></div>
${rootsField('roots')}
${rootsField('outside')}</details>
</form>
<div id="result" hidden><p class="actions"><span id="paging"><button id="previous" data-words="previous"></button> <button id="next" data-words="next"></button></span> <button id="print" data-words="print"></button> <button id="save" data-words="save"></button></p><div id="report"></div></div>
<div id="sections"></div>
<section id="given" hidden><h3 data-words="files"></h3><ul id="files" class="files"></ul></section>
</main>`,
    fetching !== null,
  );
}

/** The page for all TSAs of a published folder. Only the genesis is built in. */
export const folderPage = (genesis: Uint8Array): string => checkPage({ genesis, isOfFolder: true });

/** Whether a file that begins with this text was made by `statusPage` or `checkPage`. */
export const isPublicPage = (beginning: string): boolean => beginning.includes(`${END_OF_POLICY}">`);
