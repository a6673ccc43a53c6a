/** Tests that TAACTL_LANGUAGE changes the language of terminal text only, and never that of machine-readable output or saved files. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import type { CommandDescription } from '../../../cmd/shared/help/description.js';
import { describeProgram } from '../../../cmd/taactl/description.js';
import { directoryFor } from '../../support/directory-for.js';
import { taactl } from '../../support/taactl/run.js';
import { sample } from '../../support/verifier/documents/documents.js';

const JAPANESE = { TAACTL_LANGUAGE: 'ja' };
const KANA = /[\p{Script=Hiragana}\p{Script=Katakana}]/u;

function stampedDocument(t: ExecutionContext): string {
  const file = join(directoryFor(t), 'contract.pdf');
  writeFileSync(file, sample('stamped.pdf'));
  return file;
}

test('--language precedes TAACTL_LANGUAGE, which changes only text for people, and LANG changes nothing', async (t) => {
  const file = stampedDocument(t);
  const cases: readonly (readonly [Record<string, string>, flags: string, isJapanese: boolean])[] = [
    [{}, '', false],
    [{ LANG: 'ja_JP.UTF-8', LC_ALL: 'ja_JP.UTF-8', LANGUAGE: 'ja' }, '', false],
    [{ TAACTL_LANGUAGE: '' }, '', false],
    [{ TAACTL_LANGUAGE: 'en' }, '', false],
    [{ TAACTL_LANGUAGE: 'en' }, '--language ja', true],
    [{ TAACTL_LANGUAGE: 'ja_JP.UTF-8' }, '', true],
    [{ TAACTL_LANGUAGE: 'JA ' }, '', true],
    [JAPANESE, '', true],
    [JAPANESE, '-o wide', true],
    [JAPANESE, '--language en', false],
    [JAPANESE, '-o json', false],
    [JAPANESE, '-o yaml', false],
    [JAPANESE, '--csv', false],
    [JAPANESE, '-o json --language ja', true],
    [JAPANESE, '--csv --language ja', true],
  ];
  for (const [environment, flags, isJapanese] of cases) {
    const { out, err } = await taactl(['check', file, ...flags.split(' ').filter(Boolean)], environment);
    t.is(KANA.test(out), isJapanese, `${JSON.stringify(environment)} ${flags}`);
    t.notRegex(err, /TAACTL_LANGUAGE/);
  }
});

test('the files of check stay English under TAACTL_LANGUAGE=ja', async (t) => {
  const folder = directoryFor(t);
  const report = join(folder, 'report.html');
  const csv = join(folder, 'stamps.csv');
  const { out } = await taactl(
    ['check', stampedDocument(t), '--report', report, '--csv-file', csv],
    JAPANESE,
  );
  t.regex(out, KANA);
  t.regex(readFileSync(report, 'utf8'), /<html lang="en"/);
  t.notRegex(readFileSync(csv, 'utf8'), KANA);
});

test('an unknown TAACTL_LANGUAGE gives one warning, and the command runs in English', async (t) => {
  const file = stampedDocument(t);
  const usual = await taactl(['check', file]);
  const { code, out, err } = await taactl(['check', file], { TAACTL_LANGUAGE: 'jp' });
  t.is(code, usual.code);
  t.notRegex(out, KANA);
  t.is(err, `taactl: TAACTL_LANGUAGE=jp is ignored; set it to en or ja\n${usual.err}`);
});

const withSubcommands = (command: CommandDescription): readonly CommandDescription[] => [
  command,
  ...command.commands.flatMap(withSubcommands),
];

test('TAACTL_LANGUAGE holds wherever --language means the language of the terminal, and nowhere else', async (t) => {
  const followers: string[] = [];
  const others = new Set<string>();
  for (const { words, options, positionals } of withSubcommands(await describeProgram())) {
    const option = [...options, ...positionals].find(({ name }) => name === 'language');
    if (option === undefined) continue;
    if (option.describe.includes('TAACTL_LANGUAGE')) followers.push(words.join(' '));
    else others.add(words[0] ?? '');
  }
  t.deepEqual(followers.sort(), [
    'cert get',
    'cert verify',
    'check',
    'compliance status',
    'compliance verify',
    'doctor',
    'status',
  ]);
  t.deepEqual([...others].sort(), ['ceremony', 'compliance', 'notice', 'report', 'subscriber']);
  const template = await taactl(['notice', 'text', 'show', 'deviceStopped', 'en'], JAPANESE);
  t.is(template.code, 0);
  t.notRegex(template.out, KANA);
});
