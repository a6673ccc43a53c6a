/** The languages of the console. */

import type { Language } from '../../base/language.js';

export const languages = ['en', 'ja'] as const;
export type { Language };

export type InBoth<Words> = Readonly<Record<Language, Words>>;

/** The compiler then misses a word that only one language has. */
export const inBoth = <Words>(words: { readonly en: Words; readonly ja: NoInfer<Words> }): InBoth<Words> =>
  words;

/** For words that come from a node: one that this program does not know yet is shown as it is. */
export const translated = (words: Readonly<Record<string, string>>, word: string): string =>
  (Object.hasOwn(words, word) ? words[word] : undefined) ?? word;
