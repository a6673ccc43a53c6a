/** The languages of the console. */

import type { Language } from '../../base/language.js';

export const languages = ['en', 'ja'] as const;
export type { Language };

export type InBoth<Words> = Readonly<Record<Language, Words>>;

/** Makes the compiler report a message that only one language has. */
export const inBoth = <Words>(words: { readonly en: Words; readonly ja: NoInfer<Words> }): InBoth<Words> =>
  words;

/** Translates a code from a node. An unknown code is shown unchanged. */
export const translated = (words: Readonly<Record<string, string>>, word: string): string =>
  (Object.hasOwn(words, word) ? words[word] : undefined) ?? word;
