/** Extracts the commands from the guides, so that the tests type them as written. Only host names and placeholders may be replaced. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';

export const guideText = (guide: string): string =>
  readFileSync(join(findPackageRoot(), 'docs/guides', guide), 'utf8');

/** The text from a heading to the next one of the second level. */
export function section(guide: string, heading: string): string {
  const found = guideText(guide)
    .split(/^## /m)
    .find((text) => text.startsWith(`${heading}\n`));
  if (found === undefined) throw new Error(`${guide} has no section "${heading}"`);
  return found;
}

/** The code blocks of a text that are in this language. */
export function blocksOf(text: string, language = 'sh'): readonly string[] {
  const blocks = text.matchAll(new RegExp(`^( *)\`\`\`${language}\\b.*\\n([^]*?)^ *\`\`\``, 'gm'));
  return [...blocks].map(([, indent = '', code = '']) => code.replaceAll(new RegExp(`^${indent}`, 'gm'), ''));
}

/** The first block of a guide that contains `words`. */
export function block(guide: string, words: string, language = 'sh'): string {
  const found = blocksOf(guideText(guide), language).find((code) => code.includes(words));
  if (found === undefined) throw new Error(`no block of ${guide} contains "${words}"`);
  return found;
}

/** The first command in the sentences or tables of a guide that begins with `words`. */
export function inlineCommand(guide: string, words: string): string {
  const found = guideText(guide)
    .split('`')
    .find((code) => code.startsWith(words));
  if (found === undefined) throw new Error(`no command of ${guide} begins with "${words}"`);
  return found;
}

/** Splits a block at the comments that say where it goes on. */
export const partsOf = (code: string): readonly string[] => code.split(/^# .*\n/m).slice(1);

/** The commands of a block, each on one line. */
export const commandsOf = (code: string): readonly string[] =>
  code
    .replaceAll(/\\\n\s*/g, '')
    .split('\n')
    .filter((line) => /^[^#\s]/.test(line));
