// Lays out the repository's Markdown as the pages of the site. The texts stay as GitHub shows them; only their links are rewritten.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { checkout, pageOf } from './paths.js';

const isPicture = (path) => /\.(png|svg)$/.test(path);

/** Code, which must stay as it is, or the target of a link within the repository, without its section. */
const CODE_OR_LINK = /^ *```[^]*?^ *```|`[^`]*`|\]\((?![a-z]+:)([^)#\s]+)/gm;

/** A page that shows a file or a folder to which the manual links, such as deploy/taad.yaml. */
function listingOf(path) {
  const file = join(checkout, path);
  const text = statSync(file).isDirectory() ? readdirSync(file).join('\n') : readFileSync(file, 'utf8');
  return `---\nsearch: false\n---\n\n# \`${path}\`\n\n~~~~text\n${text.trimEnd()}\n~~~~\n`;
}

/** Writes the README, and everything that it leads to by links. The index leads to every page of the manual. */
export function writePages(folder) {
  rmSync(folder, { recursive: true, force: true });
  const write = (name, contents) => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), contents);
  };
  const nameOf = (path) => (isPicture(path) ? path : pageOf(path));
  // A loop over a Set also visits what is added on the way.
  const reached = new Set(['README.md']);
  const withSiteLinks = (path) =>
    readFileSync(join(checkout, path), 'utf8').replaceAll(CODE_OR_LINK, (match, link) => {
      if (link === undefined) return match;
      const target = posix.join(posix.dirname(path), link).replace(/\/$/, '');
      if (!existsSync(join(checkout, target))) throw new Error(`dead link in ${path}: ${link}`);
      reached.add(target);
      return `](/${nameOf(target)}`;
    });
  for (const path of reached) {
    if (isPicture(path)) write(path, readFileSync(join(checkout, path)));
    else write(pageOf(path), path.endsWith('.md') ? withSiteLinks(path) : listingOf(path));
  }
}
