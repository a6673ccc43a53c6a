// Renders answers into the page. Strings only ever become text nodes, so file contents cannot inject markup.
/* global document, navigator, location, addEventListener */

import { headlineMarkup, sectionMarkup } from './markup.js';

export function element(tag, attributes, ...children) {
  const made = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
  made.append(...children);
  return made;
}

/** The language in the URL's fragment, or else the browser's language. */
export const language = () =>
  ['en', 'ja'].find((one) => location.hash === `#${one}`) ??
  (navigator.language.startsWith('ja') ? 'ja' : 'en');

/**
 * Draws now, and again whenever the language changes.
 * @param words the messages for elements with a data-words attribute
 */
export function inLanguage(words, draw) {
  const translate = () => {
    document.documentElement.lang = language();
    document.title = words.title[language()];
    for (const each of document.querySelectorAll('[data-words]'))
      each.textContent = words[each.dataset.words][language()];
    for (const link of document.querySelectorAll('nav a'))
      link.setAttribute('aria-current', String(link.lang === language()));
    draw();
  };
  addEventListener('hashchange', translate);
  translate();
}

export function nodeOf(markup) {
  if (typeof markup === 'string') return markup;
  const made = element(markup.name, markup.attributes);
  for (const child of markup.children) made.append(nodeOf(child));
  return made;
}

let shown = '';

/** Redraws only when the answer has changed, because a screen reader announces every redraw. */
export function show(answer) {
  const next = JSON.stringify([language(), answer]);
  if (next === shown) return;
  shown = next;
  const { tone, sections } = answer;
  const verdict = document.getElementById('verdict');
  verdict.className = tone;
  verdict.replaceChildren(...headlineMarkup(answer, language()).map(nodeOf));
  document
    .getElementById('sections')
    .replaceChildren(...sections.map((section) => nodeOf(sectionMarkup(section, language()))));
}
