/**
 * Finds the codes that the source declares, and the words that tests use. A code is a value by which a program tells one refusal, error,
 * finding or event from another. The search goes by spelling, so a new family of codes needs no change here.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { posix } from 'node:path';

export interface SourceFile {
  readonly path: string;
  readonly text: string;
}

export function filesBelow(folder: string, extension: string): readonly SourceFile[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => posix.join(folder, name.replaceAll('\\', '/')))
    .sort()
    .map((path) => ({ path, text: readFileSync(path, 'utf8') }));
}

const withoutComments = (text: string): string =>
  text.replace(/\/\*\*? [^]*?\*\/|\/\*\*\n[^]*?\*\/|\/\/ .*/g, '');

/** A string or a key in capitals, such as `'NOT_LEADER'` or `NOT_LEADER:`. A prefix such as `'CLOCK_'` is none. */
const IN_CAPITALS = /'([A-Z][A-Z\d_]+[A-Z\d])'|^ +([A-Z][A-Z\d_]+[A-Z\d]):/gm;

/** Declarations that list codes in any spelling. */
const LISTS_OF_CODES = [
  // export type ReceiptReason = 'missing' | 'badProof';
  /\btype \w*(?:Code|Reason|Refusal|Problem|Failure) =([^;{]*);/g,
  // export const tsaFailures = ['timeout'] as const;
  /\bconst \w*(?:Codes|Reasons|Refusals|Problems|Failures) = \[([^\]]*)\] as const/g,
  // readonly code: 'malformed' | 'encrypted';
  /\breadonly (?:code|because|reason):([^;{]*);/g,
];

export function codesIn(source: string): ReadonlySet<string> {
  const text = withoutComments(source);
  const inCapitals = [...text.matchAll(IN_CAPITALS)].map(([, string, key]) => string ?? key ?? '');
  const listed = LISTS_OF_CODES.flatMap((pattern) => [...text.matchAll(pattern)])
    .flatMap(([, list = '']) => [...list.matchAll(/(?<!\w\[)'(\w+)'/g)])
    .map(([, code = '']) => code);
  return new Set([...inCapitals, ...listed]);
}

/** Every word outside comments and imports. A test may name a code in a string or in a regular expression. */
export function wordsIn(source: string): readonly string[] {
  const text = withoutComments(source).replace(/^import [^;]*;/gm, '');
  return text.replace(/\\[bn]/g, ' ').match(/\w+/g) ?? [];
}

/** Whether the operating system has defined the word, as it has `EPIPE` and `SIGBUS`. */
export const isOfSystem = (word: string): boolean =>
  Object.hasOwn(constants.errno, word) || Object.hasOwn(constants.signals, word);
