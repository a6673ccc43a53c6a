/**
 * Renders the Markdown within a section of the TAA policy, with all text escaped. Unlike CommonMark, this renderer knows the clause numbers
 * of Japanese rules, such as （１） and ①, and keeps numbers as they are written, because contracts cite them.
 */

import { escapeHtml } from '#base/safe-text.js';
import type { Line, PracticeFault, PracticeSource } from './source.js';

const HEADING = /^[#＃]{3,}\s*/;
const RULE = /^([-*_])(?: ?\1){2,}$/;
const BULLET = /^(?:[・•●]|[-*+](?=\s))/;
const NUMBER =
  /^(?:[\d０-９]{1,3}(?:[.．](?![\d０-９])|[)）\u3000])|[(（](?:[\d０-９]{1,3}|[a-zア-ン]|[ivx]{2,4})[)）]|[①-⑳]|[a-z][.)](?=\s)|[ア-ン一二三四五六七八九十][.．\u3000])/;
/** A wrapped line can begin like this too, as in "1.5 ms", so it begins a paragraph only after the end of a sentence. */
const CLAUSE = /^(?:\d+(?:\.\d+)+\.?\s|第\s?[\d０-９一二三四五六七八九十]+\s?[条項号][\s(（])/;
const INLINE =
  /\\([!-/:-@[-`{-~])|`([^`]+)`|\*\*([^*]+)\*\*|(?<![\w*])\*(?!\s)([^*]+)(?<!\s)\*|\[([^[\]]+)\]\(((?:https?:\/\/|mailto:|#)[^\s()]+)\)|<(https?:\/\/[^\s<>]+)>|<br ?\/?>/g;
/** Characters of Japanese, which has no spaces between words. */
const WIDE = /[\u3000-\u30ff\uff00-\uffef\p{Script=Han}]/u;
/** Bounds the recursion. */
const MAX_INDENT = 40;

const unsupported: readonly (readonly [pattern: RegExp, problem: string])[] = [
  [/^(?:```|~~~)/, 'the page shows no code blocks; write `code` within a paragraph or a list'],
  [/!\[[^[\]]*\]\(/, 'the page shows no pictures; write a link instead: [text](https://…)'],
  [/\]\((?!https?:\/\/|mailto:|#)/, 'a link needs its whole address: [text](https://…)'],
  [/<!--/, 'a comment would be published; remove it'],
  [/^={3,}$/, 'begin a heading with #, instead of underlining it'],
];

/** Markdown that the page would show as its source. Only a new version is checked, so that published versions stay complete. */
export const markupFaultsOf = ({ sections }: PracticeSource): readonly PracticeFault[] =>
  sections
    .flatMap(({ lines }) => lines)
    .flatMap(({ number, text }) =>
      unsupported
        .filter(([pattern]) => pattern.test(text))
        .slice(0, 1)
        .map(([, problem]) => ({ line: number, problem })),
    );

function inline(text: string): string {
  let html = '';
  let end = 0;
  for (const match of text.matchAll(INLINE)) {
    html += escapeHtml(text.slice(end, match.index)) + spanOf(match);
    end = match.index + match[0].length;
  }
  return html + escapeHtml(text.slice(end));
}

function spanOf([, escaped, code, strong, emphasis, label, target, address = target]: readonly (
  | string
  | undefined
)[]): string {
  if (escaped !== undefined) return escapeHtml(escaped);
  if (code !== undefined) return `<code>${escapeHtml(code)}</code>`;
  if (strong !== undefined) return `<strong>${inline(strong)}</strong>`;
  if (emphasis !== undefined) return `<em>${inline(emphasis)}</em>`;
  return address === undefined
    ? '<br>'
    : `<a href="${escapeHtml(address)}">${escapeHtml(label ?? address)}</a>`;
}

const cellsOf = (row: string): readonly string[] =>
  row
    .replace(/^[|｜]|(?<!\\)[|｜]$/g, '')
    .split(/(?<!\\)[|｜]/)
    .map((cell) => cell.trim());

const isRow = (text: string): boolean => /[|｜]/.test(text);
const isDelimiterRow = (text: string): boolean =>
  isRow(text) && cellsOf(text).every((cell) => /^:?[-－ー]+:?$/.test(cell));

/** Ends a line within a paragraph. Without the space, an address that ends in 1-2-3 would melt into the telephone number below it. */
function withLineEnd(line: string, endsWithSpaces: boolean, next: string): string {
  const unescaped = line.replaceAll('\\\\', '');
  if (unescaped.endsWith('\\')) return `${line.slice(0, -1)}\n`;
  if (endsWithSpaces) return `${line}\n`;
  const neighbours = [Array.from(line).findLast(isText), Array.from(next).find(isText)];
  return neighbours.every((character = '') => WIDE.test(character)) ? line : `${line} `;
}

/** The marks of emphasis do not show on the page. */
const isText = (character: string): boolean => character !== '*';

type BlockKind = 'blank' | 'heading' | 'rule' | 'table' | 'quote' | 'ul' | 'ol' | 'text';

class BlockReader {
  readonly #lines: readonly Line[];
  #at = 0;

  constructor(lines: readonly Line[]) {
    this.#lines = lines;
  }

  /** Reads the blocks that are indented by at least so many columns. */
  blocks(indent: number): readonly string[] {
    const blocks: string[] = [];
    while (this.#nextIndent() >= indent) blocks.push(this.#block());
    return blocks;
  }

  /** Skips blank lines. @returns −1 at the end */
  #nextIndent(): number {
    while (this.#lines[this.#at]?.text === '') this.#at++;
    return Math.min(this.#lines[this.#at]?.indent ?? -1, MAX_INDENT);
  }

  #peek(ahead = 0): string {
    return this.#lines[this.#at + ahead]?.text ?? '';
  }

  #take(): string {
    return this.#lines[this.#at++]?.text ?? '';
  }

  #kind(): BlockKind {
    const text = this.#peek();
    if (text === '') return 'blank';
    if (HEADING.test(text)) return 'heading';
    if (RULE.test(text)) return 'rule';
    if (/^[|｜]/.test(text) || (isRow(text) && isDelimiterRow(this.#peek(1)))) return 'table';
    if (/^>(?:\s|$)/.test(text)) return 'quote';
    if (BULLET.test(text)) return 'ul';
    return NUMBER.test(text) ? 'ol' : 'text';
  }

  #block(): string {
    const kind = this.#kind();
    if (kind === 'ul' || kind === 'ol') return this.#list(kind);
    if (kind === 'table') return this.#table();
    if (kind === 'quote') return this.#quote();
    const text = this.#take();
    if (kind === 'rule') return '<hr>';
    return kind === 'heading'
      ? `<h3>${inline(text.replace(HEADING, ''))}</h3>`
      : `<p>${this.#paragraph(text)}</p>`;
  }

  /** Joins `first` with the lines that continue it. */
  #paragraph(first: string): string {
    const parts = [first];
    const beginsClause = (): boolean => CLAUSE.test(this.#peek()) && /[.:;。：）]$/.test(this.#peek(-1));
    while (this.#kind() === 'text' && !beginsClause()) {
      const hasSpaces = this.#lines[this.#at - 1]?.endsWithSpaces === true;
      const next = this.#take();
      parts.push(withLineEnd(parts.pop() ?? '', hasSpaces, next), next);
    }
    return inline(parts.join('').trim()).replaceAll('\n', '<br>');
  }

  #quote(): string {
    const lines: string[] = [];
    while (this.#kind() === 'quote') lines.push(inline(this.#take().slice(1).trim()));
    return `<blockquote>${lines.join('<br>')}</blockquote>`;
  }

  #list(kind: 'ul' | 'ol'): string {
    const indent = this.#nextIndent();
    const items: { readonly marker: string; readonly html: string }[] = [];
    while (this.#nextIndent() >= Math.max(indent - 1, 0) && this.#kind() === kind) {
      const text = this.#take();
      const [marker = ''] = (kind === 'ul' ? BULLET : NUMBER).exec(text) ?? [];
      items.push({
        marker,
        html: this.#paragraph(text.slice(marker.length)) + this.blocks(indent + 2).join(''),
      });
    }
    // In Markdown, "1." before every item asks for counting.
    const counts = items.every(({ marker }) => marker === '1.');
    const numberOf = (marker: string, at: number): string =>
      kind === 'ul' ? '' : `<span class="number">${counts ? `${at + 1}.` : marker.trim()}</span> `;
    return `<${kind}>${items.map(({ marker, html }, at) => `<li>${numberOf(marker, at)}${html}</li>`).join('\n')}</${kind}>`;
  }

  #table(): string {
    const row = (tag: 'th' | 'td'): string =>
      `<tr>${cellsOf(this.#take())
        .map((cell) => `<${tag}>${inline(cell)}</${tag}>`)
        .join('')}</tr>`;
    const rows: string[] = [];
    if (isDelimiterRow(this.#peek(1))) {
      // In print, a browser repeats the <thead> on each page.
      rows.push(`<thead>${row('th')}</thead>`);
      this.#take();
    }
    while (isRow(this.#peek())) rows.push(row('td'));
    // A wide table scrolls on a phone, which a keyboard can do only with the focus.
    return `<div class="table" tabindex="0"><table>${rows.join('\n')}</table></div>`;
  }
}

/** @returns the HTML of each block */
export const renderMarkdown = (lines: readonly Line[]): readonly string[] => new BlockReader(lines).blocks(0);
