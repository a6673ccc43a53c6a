/** Tests `taactl` as a real process: its output and exit code in a shell, in a pipe, and when the operator interrupts it. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, openSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { needs } from '../../support/needs.js';
import { testCluster } from '../../support/platform/pki/material.js';
import { copiedDirectory } from '../../support/taactl/copied-directory.js';
import { isOneSentence, taactl } from '../../support/taactl/run.js';
import { directoryFor } from '../../support/directory-for.js';

const program = join(import.meta.dirname, '../../../cmd/taactl.js');

const hasFull = existsSync('/dev/full');
(hasFull ? test : needs('/dev/full', test.skip))(
  `a script that keeps the output on a full disk is told so${hasFull ? '' : ' (this system has no /dev/full)'}`,
  (t) => {
    const full = openSync('/dev/full', 'w');
    const ran = spawnSync(process.execPath, [program, '--help'], {
      stdio: ['ignore', full, 'pipe'],
      encoding: 'utf8',
    });
    t.is(ran.status, 1);
    t.true(isOneSentence(ran.stderr), ran.stderr);
    t.regex(ran.stderr, /could not be written: ENOSPC/);
  },
);

(hasFull ? test : needs('/dev/full', test.skip))(
  `a full disk leaves no private copy of a ledger behind${hasFull ? '' : ' (this system has no /dev/full)'}`,
  async (t) => {
    const scratch = directoryFor(t, 'taactl-scratch-');
    const { path } = await copiedDirectory({ hasSnapshot: true });
    const ran = spawnSync(process.execPath, [program, 'audit', 'tail', '--data-dir', path], {
      stdio: ['ignore', openSync('/dev/full', 'w'), 'pipe'],
      encoding: 'utf8',
      env: { ...process.env, TMPDIR: scratch },
    });
    t.is(ran.status, 1);
    t.regex(ran.stderr, /could not be written: ENOSPC/);
    t.deepEqual(readdirSync(scratch), []);
  },
);

test('a command in a deleted folder says so, and what to do', (t) => {
  const line = `rmdir "$PWD" && exec '${process.execPath}' '${program}' check a.pdf`;
  const ran = spawnSync('sh', ['-c', line], { cwd: directoryFor(t), encoding: 'utf8' });
  t.true(isOneSentence(ran.stderr), ran.stderr);
  t.regex(ran.stderr, /the current folder has been deleted; change to/);
});

test('a temporary directory that cannot be used is told with the remedy', async (t) => {
  const { path } = await copiedDirectory();
  const ran = spawnSync(process.execPath, [program, 'audit', 'tail', '--data-dir', path], {
    encoding: 'utf8',
    env: { ...process.env, TMPDIR: '/nonexistent' },
  });
  t.is(ran.status, 2);
  t.true(isOneSentence(ran.stderr), ran.stderr);
  t.regex(ran.stderr, /no private directory can be made in \/nonexistent: .*TMPDIR=DIRECTORY/);
});

test('a pipe that its reader closes early, as head does, is not a failure', async (t) => {
  const child = spawn(process.execPath, [program, '--help'], { stdio: ['ignore', 'pipe', 'pipe'] });
  child.stdout.destroy();
  let said = '';
  child.stderr.on('data', (text) => (said += String(text)));
  t.deepEqual(await once(child, 'close'), [0, null]);
  t.is(said, '');
});

test('taad and taa-agent take ~/ in a flag as the home folder', (t) => {
  const home = directoryFor(t);
  for (const line of ['taad.js --check-config=~/none.yaml', 'taa-agent.js check --config=~/none.yaml']) {
    const [file = '', ...words] = line.split(' ');
    const { stderr } = spawnSync(process.execPath, [join(program, '..', file), ...words], {
      encoding: 'utf8',
      env: { HOME: home },
    });
    t.true(stderr.includes(join(home, 'none.yaml')), stderr);
  }
});

test('the first Ctrl-C ends a command that waits for a node', async (t) => {
  const directory = directoryFor(t, 'taactl-process-');
  const { chain, key, trustAnchors } = testCluster().material('admin', 'alice');
  const files = { ca: trustAnchors, cert: chain };
  for (const [name, certificates] of Object.entries(files))
    writeFileSync(join(directory, name), certificates.map((der) => encodePem('CERTIFICATE', der)).join(''));
  writeFileSync(join(directory, 'key'), key, { mode: 0o600 });
  const silent = createServer((socket) => socket.on('error', () => undefined)).listen(0, '127.0.0.1');
  t.teardown(() => silent.close());
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const flags = ['ca', 'cert', 'key'].flatMap((name) => [`--${name}`, join(directory, name)]);
  const endpoints = ['--endpoints', `n1=127.0.0.1:${port}`];
  const child = spawn(process.execPath, [program, 'status', ...endpoints, ...flags], { stdio: 'ignore' });
  await once(silent, 'connection');
  child.kill('SIGINT');
  t.deepEqual(await once(child, 'close'), [null, 'SIGINT']);
});

test('the port of the metrics in --endpoints is called a port without TLS', async (t) => {
  const directory = directoryFor(t, 'taactl-process-');
  const { chain, key, trustAnchors } = testCluster().material('admin', 'alice');
  const pemOf = (certificates: readonly Uint8Array[]): string =>
    certificates.map((der) => encodePem('CERTIFICATE', der)).join('');
  const flags = Object.entries({ ca: pemOf(trustAnchors), cert: pemOf(chain), key }).map(
    ([name, contents]) => {
      writeFileSync(join(directory, name), contents, { mode: 0o600 });
      return `--${name}=${join(directory, name)}`;
    },
  );
  const metrics = createHttpServer().listen(0, '127.0.0.1');
  t.teardown(() => void metrics.close());
  await once(metrics, 'listening');
  const { port } = metrics.address() as AddressInfo;
  const { code, err } = await taactl(['client', 'list', '--endpoints', `127.0.0.1:${port}`, ...flags]);
  t.is(code, 3);
  t.regex(err, /answers without TLS.*listen\.administration/);
});
