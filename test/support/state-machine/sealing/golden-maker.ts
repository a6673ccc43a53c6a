/** `npm run seal -- [TEST_FILE…]`: enters the declarations of the open version in the seal, and keeps golden histories from these tests. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { SUPPORTED_VERSION } from '../../../../src/state-machine/state.js';
import { LAST_RELEASED_VERSION } from '../../cluster/released-program.js';
import { CommandLine } from '../../command-line.js';
import { declarations, readSeal, sealFile } from './declarations.js';

const { positionals: files } = new CommandLine('usage: npm run seal -- [TEST_FILE…]').read({
  allowPositionals: true,
});

if (SUPPORTED_VERSION <= LAST_RELEASED_VERSION) {
  console.error(
    `Version ${SUPPORTED_VERSION} is released. CONTRIBUTING.md says how to open the next version.`,
  );
  process.exit(1);
}

const seal = Object.fromEntries(Object.entries(readSeal()).filter(([, since]) => since < SUPPORTED_VERSION));
for (const { line } of await declarations()) seal[line] ??= SUPPORTED_VERSION;
writeFileSync(sealFile, `${JSON.stringify(seal, null, 2)}\n`);

const recorder = new URL('history-recorder.js', import.meta.url).href;
for (const file of files)
  execFileSync(
    'npx',
    ['ava', `--node-arguments=--import=${recorder}`, `dist/${file.replace(/\.ts$/, '.js')}`],
    {
      env: { ...process.env, TAA_HISTORY_NAME: basename(file, '.test.ts') },
      stdio: 'inherit',
    },
  );
