/**
 * Tests the queue for background file reads (`ReadLane`) while other work occupies Node's whole thread pool. Each test runs in a separate
 * process whose pool has only one thread.
 */

import { execFile, execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { directoryFor } from '../../../support/directory-for.js';

/** Opening a pipe holds a thread until the pipe gets a writer, as a write to a frozen disk does until the thaw. */
const PRELUDE = `
  import { openSync, promises } from 'node:fs';
  import { setTimeout as delay } from 'node:timers/promises';
  import { ReadLane } from ${JSON.stringify(import.meta.resolve('#platform/files/read-lane.js'))};
  const HANG_MS = 400;
  const lane = new ReadLane(HANG_MS);
  const read = (path) => lane.read(path, { name: 'a file', most: 100 }).then(String, ({ code }) => code);
  const frozen = promises.open('frozen');
  const thaw = async () => {
    openSync('frozen', 'r+');
    await (await frozen).close();
  };`;

/** @param story the body of a function, whose result is returned */
async function withFullPool(t: ExecutionContext, story: string): Promise<unknown> {
  const cwd = directoryFor(t);
  execFileSync('mkfifo', [join(cwd, 'frozen')]);
  writeFileSync(join(cwd, 'sound'), 'contents');
  const script = `${PRELUDE} console.log(JSON.stringify(await (async () => { ${story} })()));`;
  const options = { cwd, env: { UV_THREADPOOL_SIZE: '1' }, timeout: 100_000 };
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '-e', script],
    options,
  );
  return JSON.parse(stdout);
}

test('while all threads are held, callers give up, no further read starts, and no file is blamed', async (t) => {
  const story = `
    const first = await read('sound');
    let hasStarted = false;
    const second = await lane.run('other', async () => (hasStarted = true)).catch(({ code }) => code);
    await delay(HANG_MS);
    const blamed = [lane.hang];
    await thaw();
    for (; lane.isReading; await delay(1)) blamed.push(lane.hang);
    return { first, second, hasStarted, blamed: blamed.filter(Boolean), afterThaw: await read('sound') };`;
  t.deepEqual(await withFullPool(t, story), {
    first: 'THREADS_BUSY',
    second: 'THREADS_BUSY',
    hasStarted: false,
    blamed: [],
    afterThaw: 'contents',
  });
});

test('a file that stays silent after the threads have become free is named then', async (t) => {
  const story = `
    const first = await lane.run('hung', () => new Promise(() => {})).catch(({ code }) => code);
    await thaw();
    while (lane.hang === null) await delay(5);
    return { first, blamed: lane.hang.file, later: await read('sound') };`;
  t.deepEqual(await withFullPool(t, story), { first: 'THREADS_BUSY', blamed: 'hung', later: 'FILE_HANGS' });
});
