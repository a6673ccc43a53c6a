/** The languages of the console. */

import type { Bilingual, Language } from '../../base/language.js';

export const languages = ['en', 'ja'] as const;
export type { Bilingual, Language };

/** Makes the compiler report a message that only one language has. */
export const bilingual = <Words>(messages: {
  readonly en: Words;
  readonly ja: NoInfer<Words>;
}): Bilingual<Words> => messages;

/** Translates a code from a node. An unknown code is shown unchanged. */
export const translate = (messages: Readonly<Record<string, string>>, word: string): string =>
  (Object.hasOwn(messages, word) ? messages[word] : undefined) ?? word;
