/** Helpers for the laboratory's bilingual messages. */

import { siteNameOf } from '#console/view/lab/messages.js';
import type { Bilingual } from '#console/view/language.js';

export function listOf(nodes: readonly string[]): Bilingual {
  const all = nodes.map(siteNameOf);
  const names = all.map(({ en }) => en).join(', ');
  return { en: names.replace(/, (?!.*, )/, ' and '), ja: all.map(({ ja }) => ja).join('・') };
}

export const joinMessages = (sentences: readonly Bilingual[]): Bilingual => ({
  en: sentences.map(({ en }) => en).join(' '),
  ja: sentences.map(({ ja }) => ja).join(''),
});
