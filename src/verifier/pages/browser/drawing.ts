// Renders answers into the page. Strings only ever become text nodes, so file contents cannot inject markup.

import { languages, type Bilingual, type Language } from '#base/language.js';
import type { Presentation } from '#evidence/messages/text.js';
import {
  headlineMarkup,
  sectionMarkup,
  type Markup,
  type Tag,
} from '../../documents/output/report/markup.js';

/** The first match of the selector, which the markup of the page always has. */
export function requireElement(selector: string, parent: ParentNode = document): HTMLElement {
  const found = parent.querySelector<HTMLElement>(selector);
  if (found === null) throw new Error(`the page has no ${selector}`);
  return found;
}

export function element(
  tag: string,
  attributes: Tag['attributes'],
  ...children: readonly (Node | string)[]
): HTMLElement {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** The language in the URL's fragment, or else the browser's language. */
export const language = (): Language =>
  languages.find((one) => location.hash === `#${one}`) ?? (navigator.language.startsWith('ja') ? 'ja' : 'en');

/**
 * Draws now, and again whenever the language changes.
 * @param words the messages for elements with a data-words attribute
 */
export function inLanguage(
  words: Readonly<Record<string, Bilingual>> & { readonly title: Bilingual },
  draw: () => void,
): void {
  const translate = (): void => {
    document.documentElement.lang = language();
    document.title = words.title[language()];
    for (const each of document.querySelectorAll<HTMLElement>('[data-words]'))
      each.textContent = words[each.dataset['words'] ?? '']?.[language()] ?? '';
    for (const link of document.querySelectorAll<HTMLElement>('nav a'))
      link.setAttribute('aria-current', String(link.lang === language()));
    draw();
  };
  addEventListener('hashchange', translate);
  translate();
}

export function nodeOf(markup: Markup): HTMLElement | string {
  if (typeof markup === 'string') return markup;
  const made = element(markup.name, markup.attributes);
  for (const child of markup.children) made.append(nodeOf(child));
  return made;
}

let shown = '';

/** Redraws only when the answer has changed, because a screen reader announces every redraw. */
export function show(answer: Presentation): void {
  const next = JSON.stringify([language(), answer]);
  if (next === shown) return;
  shown = next;
  const { tone, sections } = answer;
  const verdict = requireElement('#verdict');
  verdict.className = tone;
  verdict.replaceChildren(...headlineMarkup(answer, language()).map(nodeOf));
  requireElement('#sections').replaceChildren(
    ...sections.map((section) => nodeOf(sectionMarkup(section, language()))),
  );
}
