/** Tests that a new file or directory is synced together with its parent directory, without which it would not survive a power cut. */

import { spawnSync } from 'node:child_process';
import fs, { mkdtempSync, promises, readlinkSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { makeDirectory } from '#platform/files/atomic-file.js';
import { makeDirectorySync, writeNewFile } from '#platform/files/new-file.js';

const root = mkdtempSync(join(tmpdir(), 'taa-files-'));
test.after.always(() => rmSync(root, { recursive: true, force: true }));

/** Paths that `work` syncs, in order. */
async function syncedBy(work: () => unknown): Promise<readonly string[]> {
  const { fsyncSync } = fs;
  const { open } = promises;
  const synced: string[] = [];
  fs.fsyncSync = (descriptor) => {
    synced.push(readlinkSync(`/proc/self/fd/${descriptor}`));
    fsyncSync(descriptor);
  };
  promises.open = async (...given) => {
    const file = await open(...given);
    const sync = file.sync.bind(file);
    const noted = async (): Promise<void> => {
      synced.push(String(given[0]));
      await sync();
    };
    return Object.assign(file, { sync: noted });
  };
  syncBuiltinESMExports();
  try {
    await work();
  } finally {
    fs.fsyncSync = fsyncSync;
    promises.open = open;
    syncBuiltinESMExports();
  }
  return synced;
}

test.serial('a new file is synced together with its directory', async (t) => {
  const file = join(root, 'genesis');
  t.deepEqual(await syncedBy(() => writeNewFile(file, 'signed', 0o644)), [file, root]);
});

test.serial('each directory that leads to a new one is synced', async (t) => {
  for (const [volume, make] of [
    ['one', makeDirectory],
    ['two', makeDirectorySync],
  ] as const) {
    const path = join(root, volume, 'taad', 'data');
    const parents = [root, join(root, volume), join(root, volume, 'taad')];
    // They are synced side by side.
    t.deepEqual((await syncedBy(() => make(path))).toSorted(), parents);
    t.deepEqual(await syncedBy(() => make(path)), [], 'it is there already');
  }
});

test('a directory that cannot be created, as below /proc, gives an error at once', async (t) => {
  const place = '/proc/taa/new';
  await t.throwsAsync(makeDirectory(place), { message: /ENOENT|EACCES/ });
  for (const [program, ...args] of [
    ['taad.js', 'lab', '--dir', place],
    ['taactl.js', 'ca', 'init', '--name', 'Root', '--lab', '--out', place],
  ] as const) {
    const ran = spawnSync(process.execPath, [join('dist', 'cmd', program), ...args], {
      encoding: 'utf8',
      // The fault is an endless loop, so the limit only has to be longer than any start.
      timeout: 180_000,
      killSignal: 'SIGKILL',
    });
    t.is(ran.signal, null, program);
    t.regex(ran.stderr, /\/proc\/taa does not exist; correct the path/);
  }
});

test('a file in the way of a directory is named', async (t) => {
  const file = join(root, 'in-the-way');
  writeNewFile(file, '', 0o644);
  for (const path of [file, join(file, 'below')]) {
    t.throws(() => makeDirectorySync(path), { message: /EEXIST.*in-the-way'$/ });
    await t.throwsAsync(makeDirectory(path), { message: /EEXIST.*in-the-way'$/ });
  }
});
