/** Helpers for the laboratory's bilingual messages. */

import { placeOf } from '../console/view/lab/words.js';
import type { InBoth } from '../console/view/language.js';

export type Words = InBoth<string>;

export function listOf(nodes: readonly string[]): Words {
  const all = nodes.map(placeOf);
  const names = all.map(({ en }) => en).join(', ');
  return { en: names.replace(/, (?!.*, )/, ' and '), ja: all.map(({ ja }) => ja).join('・') };
}

export const together = (sentences: readonly Words[]): Words => ({
  en: sentences.map(({ en }) => en).join(' '),
  ja: sentences.map(({ ja }) => ja).join(''),
});
