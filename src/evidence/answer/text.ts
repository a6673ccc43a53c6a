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

/** What a clause tells the reader to do. ./next-step.ts explains the values, and gives them to programs. */
export type Remedy = 'wait' | 'fetchEvidence' | 'askForProof' | 'askSender';

/** A sentence without its capital letter and its final stop, so that it can also stand inside another sentence. */
export interface Clause extends Bilingual {
  /** The clause comes before all others, also before the next step. */
  readonly isOpening?: true;
  /** Present if the clause tells the reader what to do. ./reason.ts decides where such a clause goes. */
  readonly remedy?: Remedy;
  /** The clause says which answer a provisional one can become. It is true of no other answer, so ./reason.ts leaves it out there. */
  readonly isProspect?: true;
  /** Present if the clause tells the reader to wait for the `askAgainAt` of the verdict: what to say once that time has passed. */
  readonly afterAskAgainAt?: Clause;
}

/** The result of `joinClauses`. It keeps its clauses, so that no code has to search the text for them. */
interface JoinedClauses extends Bilingual {
  readonly clauses: readonly Clause[];
}

/** A text that `joinClauses` did not make is one clause. */
export const clausesOf = (text: Bilingual | JoinedClauses): readonly Clause[] =>
  'clauses' in text ? text.clauses : [text];

/** Joins clauses into one text without a final stop. A clause that is given twice, such as by two stamps of a document, is said once. */
export function joinClauses(...texts: readonly Bilingual[]): Bilingual {
  const clauses = [...new Map(texts.flatMap(clausesOf).map((clause) => [clause.en, clause])).values()];
  const joined: JoinedClauses = {
    en: clauses.map(({ en }) => en).join('; '),
    ja: clauses.map(({ ja }) => ja).join('。'),
    clauses,
  };
  return joined;
}

/** Gives a clause its capital letter and its final stop. A clause must not begin with a name, whose spelling would change. */
export const asSentence = ({ en, ja }: Bilingual): Bilingual =>
  bilingual(`${en.charAt(0).toUpperCase()}${en.slice(1)}.`, `${ja}。`);

/**
 * Fits the command in a piece of advice to the question. Evidence knows a device only by its id. A question about a token gets `--token`,
 * because `--at` fetches neither the list of tokens nor the evidence of the devices that share the token's unit.
 */
export function adviceFor(
  { en, ja }: Bilingual,
  { device, signer = null }: { readonly device: string; readonly signer?: object | null },
): Bilingual {
  const question = signer === null ? '--at TIME' : '--token FILE';
  const fitted = (text: string): string =>
    text.replace('cert get DEVICE', () => `cert get ${device}`).replace('--at TIME', question);
  return bilingual(fitted(en), fitted(ja));
}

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
