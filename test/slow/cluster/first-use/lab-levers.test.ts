/** Tests the options with which a script waits for a laboratory (`--wait`) and triggers events in it (`--pull`). */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { requestDirectly } from '#lab/direct-request.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';

const lab = [join(findPackageRoot(), 'dist/cmd/taad.js'), 'lab'];

/** @returns the exit code, followed by the output */
const run = (...args: readonly string[]): Promise<string> =>
  new Promise((resolve) => {
    execFile(process.execPath, [...lab, ...args], (error, out, err) =>
      resolve(`${error?.code ?? 0} ${out}${err}`),
    );
  });

test('a wrong use of --pull or --wait starts no laboratory', async (t) => {
  const directory = join(directoryFor(t), 'none');
  t.regex(await run('--wait'), /^2 .*need the --dir/s);
  t.regex(await run('--dir', directory, '--pull', 'stop'), /^2 .*"stop-cluster"/s);
  t.regex(await run('--dir', directory, '--pull', 'stop-node'), /^1 laboratory: no laboratory serves in/);
  t.false(existsSync(directory));
});

test('--wait returns once the TSA stamps, and --pull once the cluster is gone, and once it certifies again', async (t) => {
  t.timeout(900_000);
  const directory = directoryFor(t);
  const file = join(directory, 'lab-settings.json');
  const pull = (lever: string): Promise<string> => run('--dir', directory, '--pull', lever);
  const laboratory = spawn(process.execPath, [...lab, '--dir', directory], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(laboratory, 'exit');
  const stop = async (): Promise<void> => {
    laboratory.kill();
    await exited;
  };
  t.teardown(stop);
  t.is(await run('--dir', directory, '--wait'), '0 ');
  t.is(statSync(file).mode & 0o077, 0);
  const settings = readFileSync(file, 'utf8');
  const list = () => taactl(['client', 'list'], JSON.parse(settings) as Record<string, string>);
  const { TAA_LAB_TSA: tsa } = JSON.parse(settings) as { TAA_LAB_TSA: string };
  const headers = { 'content-type': 'application/timestamp-query' };
  const signal = AbortSignal.timeout(300_000);
  const askOnce = async (body: Uint8Array) =>
    new Uint8Array((await requestDirectly(tsa, { method: 'POST', headers, body, signal })).body);
  t.not(await stampedPdf(askOnce), null);

  t.regex(await pull('stop-cluster'), /^0 .*has stopped issuing/);
  t.regex((await list()).err, /UNREACHABLE.*no HTTP proxy/s);
  t.regex(await pull('stop-cluster'), /^0 That is so already/);
  t.regex(await pull('leap-second'), /^1 .*First start all nodes/);
  t.regex(await pull('start-cluster'), /^0 .*may issue again/);
  t.regex((await list()).out, /tsa-honest/);
  t.regex(
    await pull('skip-days'),
    /^0 .*One node derived.*\n(.* …\n)+$/,
    'the progress goes to standard error',
  );

  await stop();
  t.false(existsSync(file));
  // As a killed laboratory leaves it.
  writeFileSync(file, settings);
  t.regex(await pull('stop-node'), /^1 .*no laboratory serves in/);
});
