/** Helpers for the laboratory's bilingual messages. */

import { siteNameOf } from '#console/view/lab/messages.js';
import type { Bilingual } from '#console/view/language.js';

export type LabMessage = Bilingual;

export function listOf(nodes: readonly string[]): LabMessage {
  const all = nodes.map(siteNameOf);
  const names = all.map(({ en }) => en).join(', ');
  return { en: names.replace(/, (?!.*, )/, ' and '), ja: all.map(({ ja }) => ja).join('・') };
}

export const joinMessages = (sentences: readonly LabMessage[]): LabMessage => ({
  en: sentences.map(({ en }) => en).join(' '),
  ja: sentences.map(({ ja }) => ja).join(''),
});
