/**
 * Represents HTML elements as data, so that the verification page and a saved report show the same. Strings are always rendered as text,
 * never as markup.
 */

import type { Language } from '#base/language.js';
import { escapeHtml } from '#base/safe-text.js';
import type { Line, Presentation, Section, Tone } from '#evidence/messages/text.js';

export interface Tag {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly Markup[];
}

export type Markup = string | Tag;

export const tag = (
  name: string,
  attributes: Tag['attributes'],
  ...children: readonly (Markup | readonly Markup[])[]
): Tag => ({
  name,
  attributes,
  children: children.flat(),
});

export function htmlOf(markup: Markup): string {
  if (typeof markup === 'string') return escapeHtml(markup);
  const attributes = Object.entries(markup.attributes).map(
    ([key, value]) => ` ${key}="${escapeHtml(value)}"`,
  );
  return `<${markup.name}${attributes.join('')}>${markup.children.map(htmlOf).join('')}</${markup.name}>`;
}

export const headRow = (headings: readonly string[]): Tag =>
  tag(
    'tr',
    {},
    headings.map((heading) => tag('th', { scope: 'col' }, heading)),
  );

/** Symbols for readers who cannot distinguish the colours. */
export const toneMarks = { good: '✓', doubt: '!', bad: '✕', plain: '' } as const;

const mark = (tone: Tone): readonly Tag[] =>
  tone === 'plain' ? [] : [tag('span', { class: 'mark', 'aria-hidden': 'true' }, toneMarks[tone])];

export type Headline = Omit<Presentation, 'sections'>;

export const headlineMarkup = ({ tone, title, lead }: Headline, language: Language): readonly Tag[] => [
  ...mark(tone),
  tag('div', {}, tag('h2', {}, title[language]), tag('p', {}, lead[language])),
];

export function sectionMarkup({ heading, lines }: Section, language: Language): Tag {
  const lineMarkup = ({ label, text, tone = 'plain', exact }: Line): Tag => {
    const words = tag('span', {}, text[language], exact === undefined ? [] : tag('code', {}, exact));
    return tag('div', {}, tag('dt', {}, label[language]), tag('dd', { class: tone }, mark(tone), words));
  };
  return tag('section', {}, tag('h3', {}, heading[language]), tag('dl', {}, lines.map(lineMarkup)));
}
