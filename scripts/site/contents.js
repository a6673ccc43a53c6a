// Reads the site's navigation from the index docs/README.md, so that a new page is listed in one place.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { checkout, pageOf } from './paths.js';

const index = readFileSync(join(checkout, 'docs/README.md'), 'utf8');

const linksIn = (markdown) =>
  [...markdown.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, title, path]) => ({
    text: title.replaceAll('`', ''),
    link: `/${pageOf(posix.join('docs', path))}`,
  }));

/** The sections of the index whose headings have this mark, such as `##`. */
const sections = (mark) =>
  [...index.matchAll(new RegExp(`^${mark} (.+)\\n([^]*?)(?=^#|$(?![^]))`, 'gm'))].map(
    ([, heading, body]) => ({ heading, items: linksIn(body) }),
  );

/** The groups of guides in `en` or `ja`. The heading of a group has the form "English (日本語)". */
export const guideGroups = (language) =>
  sections('###').map(({ heading, items }) => {
    const [, en, ja] = /^(.+) \((.+)\)$/.exec(heading);
    const folder = language === 'ja' ? '/ja/' : '/guides/';
    return { text: { en, ja }[language], items: items.filter(({ link }) => link.startsWith(folder)) };
  });

/** The references and the internals, which exist in English only. */
export const englishGroups = () =>
  sections('##')
    .filter(({ items }) => items.length > 0)
    .map(({ heading, items }) => ({ text: heading, items }));
