/**
 * Helpers for tests of the summary banner of verify.html. They model a page that was opened from a disk, and check that a banner has at
 * most three sentences.
 */

import assert from 'node:assert/strict';
import { languages } from '#base/language.js';
import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import type { Banner, Means } from '#verifier/pages/banner/banner.js';
import { checkWords } from '#verifier/pages/check-messages.js';

export const savedPage: Means = {
  offer: null,
  fetchButton: checkWords.fetchEvidence,
  isPublished: false,
  warnings: [],
  isGiven: (name) => !name.includes('.zip/'),
};

/** The names of files stand between isolates, and may hold anything. */
export const countSentences = (text: string): number =>
  text.replaceAll(/\u2068.*?\u2069/gs, '').match(/[.?](?=\s|$)|。/g)?.length ?? 0;

/** @throws unless the title and the lead have at most three sentences together */
export function requireBrief<Shown extends Banner>(banner: Shown): Shown {
  for (const language of languages)
    assert.ok(countSentences(banner.lead[language]) <= 2, banner.lead[language]);
  return banner;
}

/** The lead, and then each detail on a line of its own. */
export function wholeText({ lead, details = [] }: Banner): Bilingual {
  const lines = [lead, ...details];
  return bilingual(lines.map(({ en }) => en).join('\n'), lines.map(({ ja }) => ja).join('\n'));
}
