/**
 * Tests the ssh wrapper through which restic uses the off-site credentials from a node's offline recovery copy (its safe).
 * test/slow/operations/installer/sftp.test.ts uses the real programs.
 */

import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { layOutAccess, sshProgramIn } from '#operations/installer/safe/access-tree.js';
import { directoryFor } from '../../../support/directory-for.js';
import { needs } from '../../../support/needs.js';
import { put } from '../../../support/operations/installer/machine.js';

/** Runs the wrapper around a shell script that stands for ssh. A pause shows in the output, and takes no time. */
function runAround(t: ExecutionContext, ssh: string) {
  const root = directoryFor(t);
  const programs = directoryFor(t);
  const access = { environment: '', files: new Map(), ssh: new Map() };
  const { files, variables } = layOutAccess(access, { root, home: '/var/lib/taad', isTrial: true }, programs);
  const install = (path: string, text: string) => chmodSync(put(path, text), 0o700);
  for (const [path, bytes] of files) install(path, Buffer.from(bytes).toString());
  install(join(programs, 'ssh'), `#!/bin/sh\n${ssh}\n`);
  install(join(programs, 'sleep'), '#!/bin/sh\necho "pause of $1 s"\n');
  const env = Object.fromEntries(variables);
  return spawnSync(sshProgramIn(root), ['nas'], { env, input: 'request\n', encoding: 'utf8' });
}

test('the wrapper outlives a failed ssh, so that restic can read the cause', (t) => {
  t.like(runAround(t, 'read line; echo "Permission denied (publickey)." >&2; exit 255'), {
    status: 255,
    stderr: 'Permission denied (publickey).\n',
    stdout: 'pause of 1 s\n',
  });
});

test('the wrapper passes a sound session through, and ends with its ssh', (t) => {
  t.like(runAround(t, 'read line; echo "$line to $3"'), { status: 0, stdout: 'request to nas\n' });
});

const withSsh = spawnSync('ssh', ['-V']).status === 0 ? test : needs('ssh', test.skip);

withSsh('the ssh of a safe finds each key that ssh finds at the site, however its path is quoted', (t) => {
  const root = directoryFor(t);
  const paths = [
    "'/keys/a b'",
    '"/keys/it\'s"',
    "/keys/'c d'/e # comment",
    String.raw`/keys/f\ g`,
    String.raw`"/keys/\"h\"\\"`,
    String.raw`'/keys/i\ #j'`,
    '/keys/加算',
  ];
  const config = paths.map((path) => `IdentityFile ${path}\n`).join('');
  const access = { environment: '', files: new Map(), ssh: new Map([['config', Buffer.from(config)]]) };
  for (const [path, bytes] of layOutAccess(access, { root, home: '/var/lib/taad', isTrial: true }).files)
    put(path, Buffer.from(bytes).toString());
  const keysOf = (file: string): string[] => {
    const { stdout } = spawnSync('ssh', ['-T', '-G', '-F', file, 'storage'], { encoding: 'utf8' });
    return [...stdout.matchAll(/^identityfile (.*\/keys\/.*)/gm)].map(([, path = '']) => path);
  };
  const atSite = keysOf(put(join(root, 'original'), config));
  t.is(atSite.length, paths.length);
  t.deepEqual(
    keysOf(join(root, 'ssh_config')),
    atSite.map((path) => root + path),
  );
});

test('a restore leads ssh to a key with a Japanese name, also below a Japanese directory', (t) => {
  const files = new Map([['/keys/加算', Buffer.from('key')]]);
  const ssh = new Map([['config', Buffer.from('IdentityFile /keys/加算\n')]]);
  const place = { root: '/復旧', home: '/var/lib/taad', isTrial: false };
  const config = layOutAccess({ environment: '', files, ssh }, place).files.get(
    '/復旧/var/lib/taad/.ssh/config',
  );
  t.is(Buffer.from(config ?? []).toString(), 'IdentityFile "/復旧/keys/加算"\n');
});
