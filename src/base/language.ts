/** The languages in which pages, reports, notices and answers are written. */

export const languages = ['en', 'ja'] as const;
export type Language = (typeof languages)[number];
