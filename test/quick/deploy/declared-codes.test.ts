/**
 * Tests that each refusal, error or finding code in the source appears in some test, so that no code can be added without a test. This is
 * only a text search. A human reviewer must check that the test which mentions a code also provokes that code.
 */

import { posix } from 'node:path';
import test from 'ava';
import { statusCodes } from '#platform/wire/reasons.js';
import { codesIn, filesBelow, isOfSystem, wordsIn, type SourceFile } from '../../support/declared-codes.js';

const THIS_FILE = 'test/quick/deploy/declared-codes.test.ts';

/** Files whose capitals are the vocabulary of another standard, or are generated from `proto/`. */
const FOREIGN_FILES =
  /^src\/(platform\/wire\/gen\/|platform\/pki\/signers\/pkcs11\/cryptoki\.ts|base\/time\/circular-t\.ts)/;

/** Words in capitals that are no codes of ours. */
const NOT_CODES: Readonly<Record<string, RegExp>> = {
  'variables of the environment': /^(TAA_\w+|(WAYLAND_)?DISPLAY|JOURNAL_STREAM)$/,
  'placeholders and labels in printed text': /^(LEVER|DAYS|SHELL|CERTIFICATES|REPAIRED|DAMAGED)$/,
  'names of algorithms': /^(ECDH|HMAC|SHAKE128|NFK?C)$/,
  'errors of Node': /^ERR_ACCESS_DENIED$/,
  'values of the enumerations in proto/':
    /^((CLOCK_STATE|LEAP_STATE|TIMESCALE|LANE|RAFT_ROLE)_\w+|UNSPECIFIED)$/,
  'words of HTTP, PDF, PKCS #11 and SignServer': /^(HEAD|CONNECT|SERVICE_UNKNOWN|EFF|VRI|CKR_\w+|NEGATIVE)$/,
  'words for npm packages':
    /^(EMESSAGE|CONN|ENVELOPE|UNEXPECTED_TOKEN|MULTIPLE_DOCS|QUOTE_DOUBLE|UTF8|UTF16|SJIS)$/,
};

const isCode = (word: string): boolean =>
  !isOfSystem(word) &&
  !Object.hasOwn(statusCodes, word) &&
  !Object.values(NOT_CODES).some((pattern) => pattern.test(word));

/** Each code, with the files that have it. */
function declaredIn(sources: readonly SourceFile[]): ReadonlyMap<string, readonly string[]> {
  const declared = new Map<string, string[]>();
  for (const { path, text } of sources.filter((file) => !FOREIGN_FILES.test(file.path)))
    for (const code of [...codesIn(text)].filter(isCode))
      declared.set(code, [...(declared.get(code) ?? []), path]);
  return declared;
}

/** The tables and scripts in test/support count, because tests run them. */
function wordsOfTests(): ReadonlySet<string> {
  const files = [...filesBelow('test', '.ts'), ...filesBelow('test/support', '.txt')];
  const words = new Set<string>();
  for (const { text } of files.filter(({ path }) => !path.includes('/declared-codes.')))
    for (const word of wordsIn(text)) words.add(word);
  return words;
}

function adviceFor(code: string, paths: readonly string[]): string {
  const [first = ''] = paths;
  const folder = posix
    .dirname(first)
    .replace(/^src\//, '')
    .replace(/^cmd\/?/, '')
    .split('/', 1)[0];
  return [
    `No test names ${code}, which is in ${paths.join(', ')}.`,
    `  Add a test to test/quick/${folder} that produces ${code} and asserts the code, or to test/medium/${folder} if the test is slow.`,
    `  If nothing can produce ${code}, delete it, unless it is sealed or released.`,
    `  If ${code} is no code of ours, add it to NOT_CODES in ${THIS_FILE}.`,
  ].join('\n');
}

test('every declared code is named by a test', (t) => {
  const declared = declaredIn([...filesBelow('src', '.ts'), ...filesBelow('cmd', '.ts')]);
  const named = wordsOfTests();
  const unnamed = [...declared].filter(([code]) => !named.has(code));
  t.is(unnamed.length, 0, unnamed.map(([code, paths]) => adviceFor(code, paths)).join('\n'));
});

const declarations = [
  ['a table', "export const reasons = {\n  NEW_CODE: call('UNAVAILABLE'),\n};", 'NEW_CODE'],
  ['the argument of an error', "throw new CliError(exitCodes.failed, 'NEW_CODE', why);", 'NEW_CODE'],
  ['a logged event', "log({ severity: 'alarm', code: 'STALLED', message });", 'STALLED'],
  ['a union', "export type NewReason =\n  /** Why; and more. */\n  | 'newCode'\n  | OtherReason;", 'newCode'],
  ['a list', "export const newFailures = ['newCode'] as const;", 'newCode'],
  ['a field', "class NewError {\n  readonly code: 'newCode';\n}", 'newCode'],
] as const;

for (const [where, text, code] of declarations)
  test(`a code that is declared in ${where} is found`, (t) => {
    t.deepEqual([...declaredIn([{ path: 'src/new.ts', text }])], [[code, ['src/new.ts']]]);
  });

test('a comment or an import does not name a code, and neither does a longer code', (t) => {
  const source = "import { ONE } from 'x';\n/** TWO */\n// THREE\nt.regex(said, /\\bNOT_FOUR/);";
  t.deepEqual(wordsIn(source), ['t', 'regex', 'said', 'NOT_FOUR']);
});
