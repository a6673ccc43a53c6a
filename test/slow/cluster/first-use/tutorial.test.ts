/** Follows docs/guides/tutorial.md against a real laboratory. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { requestEnrolment } from '#sdk/index.js';
import { block, blocksOf } from '../../../sites/support/guides.js';
import { pullLever } from '../../../support/cluster/lab-console.js';
import { until } from '../../../support/cluster/until.js';
import { runInShell, runInTerminal, runnableBlocks } from '../../../support/taactl/documents.js';
import { linesNotShown } from '../../../support/terminal.js';

const root = findPackageRoot();
const TUTORIAL = 'guides/tutorial.md';

/** The first word of each line. Ids, times and counts differ between runs, and these labels do not. */
const labelsOf = (output: string): readonly string[] => output.match(/^[^\s…]+/gm) ?? [];

/** A terminal also shows which file is being fetched. */
const withoutProgress = (output: string): string => output.replaceAll(/^taactl: .*http.*\n/gm, '');

test('the tutorial leads one invoice to a Yes that holds offline, with the output that it shows', async (t) => {
  t.timeout(300_000);
  const blocks = runnableBlocks(TUTORIAL);
  t.deepEqual(runnableBlocks('ja/tutorial.md'), blocks);

  const directory = mkdtempSync(join(tmpdir(), 'taa-tutorial-'));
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
  const [stamp = '', ask = '', fetch = '', save = '', verify = '', alter = ''] = blocks;
  const cache = `export XDG_CACHE_HOME='${join(directory, 'cache')}'`;
  const type = (block: string) => runInTerminal(`${variables}\n${cache}\n${block}`, data);
  const stamped = runInShell(`${variables}\n${stamp}`, directory);
  t.is(stamped.code, 0, stamped.err);
  let provisional = '';
  await until('the next audit', () => (provisional = type(ask).out).startsWith('Provisional'));

  // joining.md continues in this laboratory.
  const units = [createUnit('Unit 1').certificate];
  requestEnrolment({ directory, name: 'tsa-2', units });
  const joined = runInShell(`${variables}\n${block('tsa/joining.md', '--authority lab-data')}`, directory);
  t.is(joined.code, 0, joined.err);
  t.deepEqual(labelsOf(joined.out), labelsOf(block('tsa/joining.md', 'tsa-1.enrolment', 'text')));

  await pullLever(printed, 'skip-days');
  const fetched = type(fetch);
  t.is(fetched.code, 0, fetched.out);
  t.regex(type(save).out, /^1 document: 1 Yes\.[^]*^Saved mine\/invoice\.txt\.proof\.$/m);

  // Both READMEs begin with such an answer.
  type('cp sample-invoice.pdf invoice.pdf');
  for (const name of ['README.md', 'README.ja.md']) {
    const [sample = ''] = blocksOf(readFileSync(join(root, name), 'utf8'), 'text');
    const [typed = '', ...shown] = sample.split('\n');
    const command = typed
      .replace('$ ', '')
      .replace(/https:\S+ --genesis-hash \S+/, '"$TAA_LAB_EVIDENCE" --genesis-hash "$TAA_LAB_FINGERPRINT"');
    const { code, out } = type(`unset TAACTL_ENDPOINTS TAACTL_GENESIS\n${command} --final`);
    t.is(code, 0, out);
    t.deepEqual(linesNotShown(shown.join('\n'), withoutProgress(out)), [], out);
  }

  await stop();
  const offline = type(verify);
  t.is(offline.code, 0, offline.out);
  const altered = type(`unset TAACTL_ENDPOINTS\n${alter}`);
  t.is(altered.code, exitCodes.verificationFailed, altered.out);

  const page = readFileSync(join(root, 'docs', TUTORIAL), 'utf8');
  const samples = [...page.matchAll(/```text\n([^`]*)```/g)].map(([, output = '']) => output);
  const screens = [provisional, withoutProgress(fetched.out), offline.out, altered.out];
  t.deepEqual(
    samples.map((sample, i) => linesNotShown(sample, screens[i] ?? '')),
    screens.map(() => []),
  );
});
