/** Follows docs/guides/tutorial.md against a real laboratory. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { requestEnrolment } from '#sdk/index.js';
import { block } from '../../../sites/support/guides.js';
import { pullLever } from '../../../support/cluster/lab-console.js';
import { until } from '../../../support/cluster/until.js';
import { runInShell, runInTerminal, runnableBlocks } from '../../../support/taactl/documents.js';
import { taactlOnScreen } from '../../../support/taactl/run.js';

const root = findPackageRoot();
const TUTORIAL = 'guides/tutorial.md';

/** The first word of each line. Ids, times and counts differ between runs, and these labels do not. */
const labelsOf = (output: string): readonly string[] => output.match(/^[^\s…]+/gm) ?? [];

test('the tutorial leads to a verified Yes, with the output that it shows', async (t) => {
  t.timeout(300_000);
  const blocks = runnableBlocks(TUTORIAL);
  t.deepEqual(runnableBlocks('ja/tutorial.md'), blocks);

  // The directory is inside the package, so that `taa/sdk` resolves as it does for the reader.
  const directory = mkdtempSync(join(root, 'dist', 'tutorial-'));
  const data = join(directory, 'lab-data');
  const laboratory = spawn(process.execPath, [join(root, 'dist/cmd/taad.js'), 'lab', '--dir', data], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(laboratory, 'exit');
  const stop = async (): Promise<void> => {
    laboratory.kill('SIGINT');
    await exited;
  };
  t.teardown(async () => {
    await stop();
    rmSync(directory, { recursive: true, force: true });
  });
  let printed = '';
  laboratory.stdout.on('data', (chunk: Buffer) => (printed += chunk.toString()));
  await until('the sample invoice', () => printed.includes('sample-invoice.pdf'));

  const variables = /export TAACTL_.*/.exec(printed)?.[0] ?? '';
  const online = runInTerminal([variables, ...blocks.slice(0, -2)].join('\n'), directory);
  t.is(online.code, 0, online.out);

  // joining.md continues in this laboratory.
  const units = [createUnit('Unit 1').certificate];
  requestEnrolment({ directory, name: 'tsa-2', units });
  const joined = runInShell(`${variables}\n${block('tsa/joining.md', '--authority lab-data')}`, directory);
  t.is(joined.code, 0, joined.err);
  t.deepEqual(labelsOf(joined.out), labelsOf(block('tsa/joining.md', 'tsa-1.enrolment', 'text')));

  await pullLever(printed, 'skip-days');
  const fetched = runInShell(`${variables}\n${blocks.at(-2) ?? ''}`, data);
  t.regex(fetched.out, /^1 document: 1 Yes\.[^]*^Saved sample-invoice\.pdf\.proof\.$/m, fetched.err);
  await stop();
  const offline = runInShell(`${variables}\n${blocks.at(-1) ?? ''}`, data);
  t.is(offline.code, 0, offline.err);

  const page = readFileSync(join(root, 'docs', TUTORIAL), 'utf8');
  const shown = [...page.matchAll(/```text\n([^`]*)```/g)].map(([, output = '']) => output);
  // A terminal shows one document as a card, and a pipe as a table.
  const invoice = join(data, 'sample-invoice.pdf');
  const screen = await taactlOnScreen(
    ['check', invoice, '--genesis', join(data, 'genesis'), '--details'],
    100,
  );
  const sample = labelsOf(shown.at(-1) ?? '');
  t.deepEqual(
    [...new Set(labelsOf(screen.out))].filter((label) => sample.includes(label)),
    [...new Set(sample)],
  );
  const seen = labelsOf(online.out);
  const missing = labelsOf(shown.slice(0, -1).join('')).filter((label) => !seen.includes(label));
  t.deepEqual(missing, []);
});
