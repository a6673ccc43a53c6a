/** Tests the private copy through which a LevelDB database is opened read-only: the copy's location, its disk space, and its removal. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { levelEngine } from '#node/store/engines/level.js';
import { needs } from '../../../support/needs.js';
import { temporaryDirectory } from '../../../support/node/store/harness.js';

const key = Uint8Array.of(1);
const reading = { readOnly: true, createIfMissing: false } as const;

/** A database with a table. */
async function database(location: string): Promise<string> {
  mkdirSync(dirname(location), { recursive: true });
  const store = await openKeyValueStore(levelEngine(location));
  await store.batch([{ type: 'put', key, value: new Uint8Array(100_000) }], true);
  await store.compact({ gte: Uint8Array.of(0), lt: Uint8Array.of(0xff) });
  await store.close();
  // Tables are linked once a write-ahead file is newer.
  await (await openKeyValueStore(levelEngine(location))).close();
  return location;
}

const inodes = (directory: string): readonly number[] =>
  readdirSync(directory)
    .filter((name) => name.endsWith('.ldb'))
    .map((name) => statSync(join(directory, name)).ino);

const beside = (location: string): readonly string[] =>
  readdirSync(dirname(location)).filter((name) => !location.endsWith(`/${name}`));

test('a copy beside the database links its tables, and is gone after close', async (t) => {
  const location = await database(join(temporaryDirectory(), 'tree'));
  const store = await openKeyValueStore(levelEngine(location, 'beside'), reading);
  const [copy = ''] = beside(location);
  t.true(inodes(location).length > 0);
  t.deepEqual(inodes(join(dirname(location), copy)), inodes(location));
  t.is((await store.get(key))?.length, 100_000);
  await store.close();
  t.deepEqual(beside(location), []);
});

test('the engine on a copy never writes into a table that the node is still writing', async (t) => {
  const location = await database(join(temporaryDirectory(), 'index'));
  const node = await openKeyValueStore(levelEngine(location));
  await node.batch([{ type: 'put', key, value: new Uint8Array(10) }], true);
  const newest = Math.max(...readdirSync(location).map((name) => Number.parseInt(name, 10) || 0));
  const unfinished = [1, 2, 3, 4].map((n) => join(location, `${String(newest + n).padStart(6, '0')}.ldb`));
  for (const table of unfinished) writeFileSync(table, 'half of a table');
  await (await openKeyValueStore(levelEngine(location, 'beside'), reading)).close();
  t.deepEqual(
    new Set(unfinished.map((table) => readFileSync(table, 'latin1'))),
    new Set(['half of a table']),
  );
  await node.close();
});

/** Another volume than that of the temporary directory, on most machines with Linux. */
const elsewhere = '/dev/shm';
const twoVolumes = existsSync(elsewhere) && statSync(elsewhere).dev !== statSync(temporaryDirectory()).dev;

const reason = twoVolumes ? '' : ` (${elsewhere} is no other volume here)`;
(twoVolumes ? test : needs('a second volume', test.skip))(
  `tables that cannot be linked are not copied beside them${reason}`,
  async (t) => {
    const other = mkdtempSync(join(elsewhere, 'taa-copy-'));
    t.teardown(() => rmSync(other, { recursive: true, force: true }));
    const location = join(temporaryDirectory(), 'tree');
    symlinkSync(await database(join(other, 'tree')), location);
    const error = await t.throwsAsync(openKeyValueStore(levelEngine(location, 'beside'), reading), {
      code: 'DIRECTORY_UNUSABLE',
    });
    t.regex(error.message, /EXDEV/);
    t.deepEqual(beside(location), []);
    // Evidence is read on a copy elsewhere, whatever room that takes.
    const store = await openKeyValueStore(levelEngine(location), reading);
    t.is((await store.get(key))?.length, 100_000);
    t.deepEqual(beside(location), []);
    await store.close();
  },
);

const program = `
  import { levelEngine } from '${join(process.cwd(), 'dist/src/node/store/engines/level.js')}';
  await levelEngine(process.argv[1], 'beside').open({ readOnly: true, createIfMissing: false });
  process.stdout.write('open');
  setInterval(() => undefined, 1000);
`;

async function endedWhileReading(location: string, signal: NodeJS.Signals): Promise<unknown> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program, location], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  await once(child.stdout, 'data');
  child.kill(signal);
  return ended;
}

test('a process that is told to end while it reads leaves no copy behind', async (t) => {
  const location = await database(join(temporaryDirectory(), 'tree'));
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    t.deepEqual(await endedWhileReading(location, signal), [null, signal]);
    t.deepEqual(beside(location), []);
  }
});

test('what a killed reader left beside a database goes when that is opened for writing', async (t) => {
  const location = await database(join(temporaryDirectory(), 'tree'));
  await endedWhileReading(location, 'SIGKILL');
  t.is(beside(location).length, 1);
  const store = await openKeyValueStore(levelEngine(location));
  t.deepEqual(beside(location), []);
  await store.close();
});
