/** Tests the permissions of files that are written atomically, and that such a file may have the longest possible name. */

import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import {
  makePublicDirectory,
  writeFileAtomically,
  writeKeepingMode,
  writePublicFile,
} from '#platform/files/atomic-file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { needs } from '../../../support/needs.js';
import { modeOf, useUmask } from '../../../support/platform/file-modes.js';

const CONTENTS = Buffer.from('new');

test.serial(
  'files for a web server, and the folders made for them, are readable for all under any umask',
  async (t) => {
    useUmask(t, 0o077);
    const existing = directoryFor(t);
    const folder = join(existing, 'www', 'taa');
    await t.throwsAsync(makePublicDirectory(folder), { code: 'ENOENT' });
    await makePublicDirectory(folder, { recursive: true });
    writeFileSync(join(folder, 'replaced'), 'old');
    for (const name of ['new', 'replaced']) await writePublicFile(join(folder, name), CONTENTS);
    const paths = ['', 'www', 'www/taa', 'www/taa/new', 'www/taa/replaced'];
    t.deepEqual(
      paths.map((path) => modeOf(join(existing, path))),
      [0o700, 0o755, 0o755, 0o644, 0o644],
    );
  },
);

test('a folder for a web server keeps the group that its parent hands down, and never replaces a file', async (t) => {
  const parent = join(directoryFor(t), 'www');
  mkdirSync(parent);
  chmodSync(parent, 0o2775);
  await makePublicDirectory(join(parent, 'taa'));
  t.is(statSync(join(parent, 'taa')).mode & 0o2000, 0o2000);
  writeFileSync(join(parent, 'file'), '');
  await t.throwsAsync(makePublicDirectory(join(parent, 'file')), { message: /is a file; name a directory/ });
});

test.serial("a user's new file obeys the umask, and a replaced one keeps its mode", async (t) => {
  useUmask(t, 0o027);
  const file = join(directoryFor(t), 'report');
  await writeKeepingMode(file, CONTENTS, 0o644);
  t.is(modeOf(file), 0o640);
  for (const mode of [0o600, 0o666, 0o444]) {
    chmodSync(file, mode);
    await writeKeepingMode(file, CONTENTS, 0o644);
    t.is(modeOf(file), mode);
  }
});

const asRoot = process.getuid?.() === 0 ? test : needs('the root account', test.skip);

asRoot("a user's private file stays theirs when root replaces it", async (t) => {
  const file = join(directoryFor(t), 'report');
  writeFileSync(file, 'old', { mode: 0o640 });
  chownSync(file, 4242, 4343);
  await writeKeepingMode(file, CONTENTS, 0o644);
  t.like(statSync(file), { uid: 4242, gid: 4343 });
});

test('a file with the longest possible name is written', async (t) => {
  const folder = directoryFor(t);
  const name = `${'監'.repeat(83)}.proof`;
  await writeFileAtomically(join(folder, name), CONTENTS);
  t.deepEqual(readdirSync(folder), [name]);
  t.deepEqual(readFileSync(join(folder, name)), CONTENTS);
});
