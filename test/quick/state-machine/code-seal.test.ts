/**
 * Tests which code changes the seal (a stored fingerprint of all code that the state machine runs) notices, and which it ignores.
 * ./seal.test.ts checks the product against that seal.
 */

import test from 'ava';
import {
  adviceOn,
  codeOfApply,
  readBuilt,
  readCodeSeal,
  resealed,
  unsealed,
} from '../../support/state-machine/sealing/code-seal.js';
import { reachableCode } from '../../support/state-machine/sealing/reachable-code.js';

const program: Readonly<Record<string, string>> = {
  './machine.js': `
    import { parse } from './index.js';
    import * as limits from './limits.js';
    import { show } from './view.js';
    export class Machine {
      apply(text) { return this.fits(parse(text)); }
      fits(lines) { return lines.length <= limits.MAX_LINES; }
      describe() { return show(1); }
    }`,
  './index.js': `export * from './parser.js'; export { show } from './view.js';`,
  './parser.js': `
    import { verify } from '@scope/library/part.js';
    import { createHash } from 'node:crypto';
    const words = { yes: true };
    words.no = false;
    const isTitle = (line) => /^title$/.test(line) && verify(createHash, 0x10n);
    export function parse(text) { return text.split('\\n').filter((line) => isTitle(line) || words[line]); }
    export const parseLoosely = (text) => parse(text.trim());`,
  './lenient.js': `export const parse = (text) => [text];`,
  './limits.js': `export const MAX_LINES = 20, MAX_COLUMNS = 80;`,
  './view.js': `export const show = (value) => String(value);`,
};

const reach = (files = program) =>
  reachableCode([{ file: './machine.js', name: 'Machine', methods: ['apply'] }], (file) => files[file] ?? '');

/** The files whose hashes an edit changes. */
function changedBy(file: string, before: string, after: string): string[] {
  if (program[file]?.includes(before) !== true) throw new Error(`${file} lacks ${before}`);
  const seal = Object.fromEntries([...reach().hashes].map(([name, is]) => [name, { is }]));
  return unsealed(reach({ ...program, [file]: program[file].replace(before, after) }).hashes, seal);
}

for (const [what, file, before, after] of [
  ['a limit behind a namespace import', './limits.js', '20', '40'],
  ['an operator in a method that apply calls', './machine.js', '<=', '<'],
  ['the flags of a regular expression', './parser.js', '$/', '$/i'],
  ['a table', './parser.js', 'yes: true', 'yes: false'],
  ['the type of a literal', './parser.js', '0x10n', '0x10'],
  ['a statement that fills a table on load', './parser.js', 'words.no', 'words.never'],
  ['an optional call', './parser.js', 'text.split', 'text?.split'],
  ['the origin of an import', './parser.js', '{ verify }', '{ verifyLoosely as verify }'],
] as const)
  test(`the seal of the code notices a change of ${what}`, (t) => {
    t.deepEqual(changedBy(file, before, after), [file]);
  });

test('the seal of the code notices that a name is exported from another file', (t) => {
  t.deepEqual(changedBy('./index.js', 'parser', 'lenient'), ['./index.js', './lenient.js', './parser.js']);
});

for (const [what, file, before, after] of [
  ['a comment', './parser.js', 'const words', '/** Why. */\n\nconst words'],
  ['parentheses, quotes and commas', './parser.js', '{ yes: true }', '({ "yes": (true), })'],
  ['the spelling of a number', './limits.js', '20', '0x1_4'],
  ['the order of declarations', './limits.js', 'MAX_LINES = 20, MAX_COLUMNS = 80', 'A = 1, MAX_LINES = 20'],
  ['a tolerant caller in the same file', './parser.js', 'text.trim()', 'text.toLowerCase()'],
  ['a limit that apply never reads', './limits.js', '80', '90'],
  ['a method that only answers queries', './machine.js', 'show(1)', 'show(2)'],
  ['a file that only such a method uses', './view.js', 'String', 'Number'],
] as const)
  test(`a change of ${what} needs no new seal`, (t) => {
    t.deepEqual(changedBy(file, before, after), []);
  });

test('the seal of the code names the npm packages that are reached, and nothing of Node', (t) => {
  t.deepEqual([...reach().packages], ['@scope/library']);
});

test('the seal covers the verifier, the codec of statements, and ML-DSA with its dependencies', (t) => {
  const sealed = Object.keys(readCodeSeal());
  const wanted = ['src/base/crypto.ts', 'src/evidence/certificate/signed-statement.ts'];
  for (const name of [...wanted, '@noble/post-quantum', '@noble/hashes']) t.true(sealed.includes(name), name);
});

test('the seal fails if it cannot follow an import', (t) => {
  const read = (file: string): string => readBuilt(file).replaceAll("'#base/", "'~base/");
  t.throws(() => codeOfApply(read), { message: /the import of ~base cannot be followed/ });
});

const seal = { 'a.ts': { is: '1', reason: 'earlier' }, 'b.ts': { is: '2' }, 'gone.ts': { is: '3' } };
const code = new Map(Object.entries({ 'a.ts': '1', 'b.ts': '5', 'new.ts': '6' }));

test('resealing needs a reason for exactly the files that have changed', (t) => {
  t.deepEqual(resealed(code, seal, ['a.ts=why not', 'b.ts=REASON', 'new.ts']), {
    mistakes: [
      'b.ts has changed, and needs a reason.',
      'gone.ts has changed, and needs a reason.',
      'new.ts has changed, and needs a reason.',
      'a.ts has no change that apply reaches.',
    ],
  });
});

test('a new seal keeps each reason beside its hash', (t) => {
  t.deepEqual(resealed(code, seal, ['b.ts=x === y', 'gone.ts=moved', 'new.ts=moved']), {
    seal: {
      'a.ts': { is: '1', reason: 'earlier' },
      'b.ts': { is: '5', reason: 'x === y' },
      'new.ts': { is: '6', reason: 'moved' },
    },
  });
});

test('the advice after a change names the file, and the three ways on', (t) => {
  t.regex(
    adviceOn(['src/base/time/cggtts.ts']),
    /open a state machine version.*callers tolerant.*--reseal 'src\/base\/time\/cggtts\.ts=REASON'/s,
  );
});
