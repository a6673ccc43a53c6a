/**
 * Builds texts in English and Japanese for the answers that the terminal, the console and verify.html show. Every string is plain text,
 * never markup.
 */

import { safeText } from '#base/safe-text.js';
import { formatNs } from '#base/time/duration-text.js';
import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { formatJst, formatUtc } from '#base/time/utc-label.js';
import type { Bilingual } from '#base/language.js';

export type { Bilingual };

export const bilingual = (en: string, ja: string): Bilingual => ({ en, ja });
export const untranslated = (text: string): Bilingual => bilingual(text, text);

/** Concatenates sentences, skipping nulls. */
export const joinSentences = (...parts: readonly (Bilingual | null)[]): Bilingual => {
  const given = parts.filter((part) => part !== null);
  return bilingual(given.map(({ en }) => en).join(' '), given.map(({ ja }) => ja).join(''));
};

/**
 * Joins clauses into one. A clause is a sentence without its capital letter and its final stop, so that it can also stand inside another
 * sentence.
 */
export const joinClauses = (...clauses: readonly Bilingual[]): Bilingual =>
  bilingual(clauses.map(({ en }) => en).join('; '), clauses.map(({ ja }) => ja).join('。'));

/** A clause must not begin with a name, whose spelling would change. */
export const capitalised = (clause: string): string => clause.charAt(0).toUpperCase() + clause.slice(1);

/** Gives a clause its capital letter and its final stop. */
export const asSentence = ({ en, ja }: Bilingual): Bilingual => bilingual(`${capitalised(en)}.`, `${ja}。`);

export const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;

export type Tone = 'good' | 'doubt' | 'bad' | 'plain';

export interface Line {
  /** The line's name in the output of taactl; shorter than `label`. */
  readonly field?: string;
  readonly label: Bilingual;
  readonly text: Bilingual;
  readonly tone?: Tone;
  /** A hash or a code, to be compared character by character. */
  readonly exact?: string;
}

export interface Section {
  readonly heading: Bilingual;
  readonly lines: readonly Line[];
}

export interface Presentation {
  readonly tone: Tone;
  readonly title: Bilingual;
  readonly lead: Bilingual;
  readonly sections: readonly Section[];
}

/** Wraps untrusted text in Unicode isolates, so that it cannot change the direction of the rest of the sentence. */
export const bidiIsolate = (text: string): string => `\u2068${safeText(text)}\u2069`;

export const length = (ns: bigint, sign = false): string =>
  formatNs(ns, sign).replace('us', 'µs').replace(' ', '\u00a0');

/** Formats an instant as UTC in English and as JST in Japanese, without trailing zeros. */
export function instant(time: TaiNs, leapTable: LeapTable = builtinLeapTable): Bilingual {
  const short = (label: string): string => label.replace('T', ' ').replace(/\.?0*(Z|\+09:00)$/, '');
  return bilingual(
    `${short(formatUtc(time, leapTable))} UTC`,
    `${short(formatJst(time, leapTable))}（日本時間）`,
  );
}

/** Formats an instant rounded down to the second, for the dates of reports and files. */
export const wholeSecond = (time: TaiNs, leapTable: LeapTable): Bilingual =>
  instant(taiNs(time - (time % NS_PER_S)), leapTable);

export const laboratoryCaveat = bilingual(
  'This comes from a laboratory, and proves no traceability to UTC(NICT).',
  '実験環境で作成されたもので、UTC(NICT) へのトレーサビリティは証明しません。',
);
