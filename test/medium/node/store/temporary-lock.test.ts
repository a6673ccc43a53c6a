/** Tests the lock of a published folder or an archive, among several processes and accounts. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, mkdirSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { withTemporaryLock } from '#node/store/temporary-lock.js';
import { directoryFor } from '../../../support/directory-for.js';
import { needs } from '../../../support/needs.js';

const PROGRAM = join(import.meta.dirname, '../../../support/node/store/lock-user.js');
const TIMER = 4_320;
const rootTest = process.geteuid?.() === 0 ? test : needs('the root account', test.skip);

async function outcomesOf(folder: string, attempts: number, account?: number): Promise<string[]> {
  const words = [PROGRAM, folder, attempts, account].filter((word) => word !== undefined).map(String);
  return JSON.parse((await promisify(execFile)(process.execPath, words)).stdout) as string[];
}

function folderOfTimer(t: ExecutionContext): string {
  const folder = directoryFor(t);
  chownSync(folder, TIMER, TIMER);
  chmodSync(folder, 0o755);
  return folder;
}

test('competing processes hold a temporary lock one at a time, and are otherwise told that it is busy', async (t) => {
  t.timeout(300_000);
  const folder = directoryFor(t);
  const outcomes = await Promise.all([1, 2, 3].map(() => outcomesOf(folder, 150)));
  t.deepEqual(
    [...new Set(outcomes.flat())].filter((outcome) => outcome !== 'DIRECTORY_LOCKED'),
    ['done'],
  );
});

rootTest(
  "root's lock keeps the folder's owner out while root runs, and no longer once root is killed",
  async (t) => {
    const folder = folderOfTimer(t);
    const root = spawn(process.execPath, [PROGRAM, folder, 'hold']);
    t.teardown(() => root.kill('SIGKILL'));
    await once(root.stdout, 'data');
    t.deepEqual(await outcomesOf(folder, 1, TIMER), ['DIRECTORY_LOCKED']);
    root.kill('SIGKILL');
    await once(root, 'exit');
    t.deepEqual(await outcomesOf(folder, 1, TIMER), ['done']);
    t.deepEqual(readdirSync(folder), []);
  },
);

rootTest("a lock that root never gave to the folder's owner keeps nobody out", async (t) => {
  const folder = folderOfTimer(t);
  mkdirSync(join(folder, '.lock'), { mode: 0o700 });
  writeFileSync(join(folder, '.lock', 'LOCK'), '');
  t.deepEqual(await outcomesOf(folder, 1, TIMER), ['done']);
});

test('a link in place of the lock changes nothing in the folder to which it leads', async (t) => {
  const folder = directoryFor(t);
  const other = directoryFor(t);
  chmodSync(folder, 0o755);
  chmodSync(other, 0o700);
  writeFileSync(join(other, 'kept'), '');
  symlinkSync(other, join(folder, '.lock'));
  await t.throwsAsync(withTemporaryLock(join(folder, '.lock'), 'busy', () => Promise.resolve()));
  t.deepEqual(readdirSync(other), ['kept']);
  t.is(statSync(other).mode & 0o777, 0o700);
});
