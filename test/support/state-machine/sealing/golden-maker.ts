/**
 * `npm run seal`: updates the hashes in the code seal (./code-seal.ts) after a change, or completes the seal and the golden histories of
 * the state machine version that is not yet released.
 */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { LAST_RELEASED_VERSION } from '../../cluster/builds/released-program.js';
import { CommandLine } from '../../command-line.js';
import {
  adviceOn,
  codeOfApply,
  codeSealFile,
  formatCodeSeal,
  readCodeSeal,
  resealed,
  unsealed,
} from './code-seal.js';
import { declarations, readSeal, sealFile } from './declarations.js';

const usage = `usage: npm run seal -- [--reseal FILE=REASON]… [TEST_FILE…]
  --reseal FILE=REASON  states why a change of code that apply reaches leaves the released versions as they are; once for each file
  TEST_FILE             keeps golden histories of the open version from these tests
While a version is open, the command also enters the declarations of that version in the seal.`;
const { positionals: files, values } = new CommandLine(usage).read({
  allowPositionals: true,
  options: { reseal: { type: 'string', multiple: true } },
});

/** What the releases recorded, and what they did at the limits of their input. */
const RELEASED_BEHAVIOUR = ['golden', 'frozen-limits'].map(
  (name) => `test/quick/state-machine/${name}.test.ts`,
);

function fail(message: string): never {
  console.error(message);
  process.exit(1);
}

function passes(tests: readonly string[], options: readonly string[] = [], env = process.env): boolean {
  const built = tests.map((file) => `dist/${file.replace(/\.ts$/, '.js')}`);
  return spawnSync('npx', ['ava', ...options, ...built], { env, stdio: 'inherit' }).status === 0;
}

function resealCode(reasons: readonly string[]): void {
  const result = resealed(codeOfApply(), readCodeSeal(), reasons);
  if ('mistakes' in result) fail(`${result.mistakes.join('\n')}\nNothing was resealed.`);
  if (!passes(RELEASED_BEHAVIOUR)) fail('A released version behaves differently. Nothing was resealed.');
  writeFileSync(codeSealFile, formatCodeSeal(result.seal));
  console.log(`Resealed. Commit ${basename(codeSealFile)} with the change.`);
}

async function sealOpenVersion(): Promise<void> {
  const seal = Object.fromEntries(
    Object.entries(readSeal()).filter(([, since]) => since < SUPPORTED_VERSION),
  );
  for (const { line } of await declarations()) seal[line] ??= SUPPORTED_VERSION;
  writeFileSync(sealFile, `${JSON.stringify(seal, null, 2)}\n`);

  const recorder = `--node-arguments=--import=${new URL('history-recorder.js', import.meta.url).href}`;
  for (const file of files)
    if (!passes([file], [recorder], { ...process.env, TAA_HISTORY_NAME: basename(file, '.test.ts') }))
      fail(`${file} fails, so its histories may be wrong.`);
}

const isOpen = SUPPORTED_VERSION > LAST_RELEASED_VERSION;
const released = `Version ${SUPPORTED_VERSION} is released. docs/internals/recipes.md says how to open the next version.`;
if (!isOpen && files.length > 0) fail(released);
if (values.reseal !== undefined) resealCode(values.reseal);
if (isOpen) await sealOpenVersion();
const changed = unsealed(codeOfApply(), readCodeSeal());
if (changed.length > 0) fail(adviceOn(changed));
if (!isOpen && values.reseal === undefined) console.log(`The code is as sealed. ${released}`);
