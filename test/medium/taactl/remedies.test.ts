/** Tests that the programs' parsers accept every command that an error, notice, alert, page or supplied file tells the user to type. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import {
  commandsInText,
  refusalOfNamed,
  textOfFile,
  textsOfSource,
} from '../../support/taactl/named-commands.js';

const root = findPackageRoot();

async function refusalsIn(
  texts: readonly string[],
  known = new Map<string, string | null>(),
): Promise<readonly string[]> {
  const refusals: string[] = [];
  for (const named of (await Promise.all(texts.map(commandsInText))).flat()) {
    const line = [named.program.name, ...named.args].join(' ');
    const key = `${named.isWhole} ${line}`;
    if (!known.has(key)) known.set(key, await refusalOfNamed(named));
    if (known.get(key) !== null) refusals.push(`${line}: ${known.get(key)}`);
  }
  return refusals;
}

test('every command that a text of the programs or a supplied file names is accepted as it is written', async (t) => {
  const files = ['src', 'cmd', 'deploy']
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)));
  const known = new Map<string, string | null>();
  const refusals: string[] = [];
  for (const file of files) {
    const contents = readFileSync(join(root, file), 'utf8');
    if (!/taactl|taad|taa-agent/.test(contents)) continue;
    const texts = file.endsWith('.ts') ? textsOfSource(contents) : [textOfFile(contents)];
    refusals.push(...(await refusalsIn(texts, known)).map((refusal) => `${file}: ${refusal}`));
  }
  t.deepEqual(refusals, []);
  t.true(known.size > 300);
});

test('a wrong command, a wrong flag and a missing argument are found in sentences of both languages', async (t) => {
  const wrong = [
    'the list is in taactl clients lsit',
    'it has ended; taactl clinet list shows it',
    'run taactl node list --colour, and wait',
    'run taactl client stop ${device} first',
    'taactl client stop ${device} を実行してください。',
    'run taactl report get ${id} 2026-11 --format docx',
    'run taad backup --to DIRECTORY at each site',
    'run taad lab --forever',
    'run taad repair',
    '（taa-agent status）で確認してください。',
    'run taa-agent check --name tsa-1',
  ];
  const right = [
    'taactl client list shows the ids, and taactl then stops',
    'see taactl client stop.',
    'run taactl client stop ${device} --reason "it is wrong" first',
    'taactl client stop ${device} --reason 理由 を実行してください。',
    'run taad backup once with the flag; taad reads the file',
    'run sudo -u taad taad backup --config FILE --to DIRECTORY.',
    'run taa-agent announce with its certificate',
  ];
  for (const text of [...wrong, ...right]) {
    const refusals = await refusalsIn(
      textsOfSource(`const text = \`${text.slice(0, 9)}\` + \`${text.slice(9)}\`;`),
    );
    t.is(refusals.length, wrong.includes(text) ? 1 : 0, `${text}: ${refusals.join()}`);
  }
});
