// Renders answers into the page. Strings only ever become text nodes, so file contents cannot inject markup.
/* global document, navigator, location, addEventListener */

import { toneMarks } from './page-messages.js';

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

const mark = (tone) => element('span', { class: 'mark', 'aria-hidden': 'true' }, toneMarks[tone]);

function lineOf({ label, text, tone = 'plain', exact }) {
  const words = element(
    'span',
    {},
    text[language()],
    ...(exact === undefined ? [] : [element('code', {}, exact)]),
  );
  return element(
    'div',
    {},
    element('dt', {}, label[language()]),
    element('dd', { class: tone }, ...(tone === 'plain' ? [] : [mark(tone)]), words),
  );
}

let shown = '';

/** Redraws only when the answer has changed, because a screen reader announces every redraw. */
export function show(answer) {
  const next = JSON.stringify([language(), answer]);
  if (next === shown) return;
  shown = next;
  const { tone, title, lead, sections } = answer;
  const verdict = document.getElementById('verdict');
  verdict.className = tone;
  verdict.replaceChildren(
    ...(tone === 'plain' ? [] : [mark(tone)]),
    element('div', {}, element('h2', {}, title[language()]), element('p', {}, lead[language()])),
  );
  document
    .getElementById('sections')
    .replaceChildren(
      ...sections.map(({ heading, lines }) =>
        element(
          'section',
          {},
          element('h3', {}, heading[language()]),
          element('dl', {}, ...lines.map(lineOf)),
        ),
      ),
    );
}
