/** The languages in which pages, reports, notices and answers are written. */

export const languages = ['en', 'ja'] as const;
export type Language = (typeof languages)[number];

/** A message in both languages, kept side by side so that neither is forgotten when the other changes. */
export type Bilingual<Words = string> = Readonly<Record<Language, Words>>;
