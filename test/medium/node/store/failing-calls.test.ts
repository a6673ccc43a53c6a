/** Tests that, when a system call or a helper process fails, a node's storage names that cause, and does not call sound data damaged. */

import fs, { mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { unopenableDatabase } from '#node/store/damage/opening.js';
import { layoutOf, raiseVersion } from '#node/store/directory-files.js';
import { engineAt } from '#node/store/engines/engine.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { inspectDirectory } from '#node/store/index.js';
import { decodeFileHead, sealFrame, SECTOR } from '#node/store/journal/format.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { copyConsistently } from '#node/store/ledger/database-copy.js';
import { isDirectory } from '#node/store/ledger/directory.js';
import { inspectLedger } from '#node/store/ledger/inspection.js';
import { readHardState } from '#node/store/raft-log/outline.js';
import { createSlotFile, openSlotFile } from '#node/store/slot-file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { entries, hardState, openNode, persist } from '../../../support/node/store/harness.js';
import { replaceFs, systemError, withReplacedFs } from '../../../support/replaced-fs.js';
import { mockTimers } from '../../../support/mock-timers.js';

const failingWith = (code: string) => () => Promise.reject(systemError(code));

test('a failed read of the log is damage, unless a permission is missing', async (t) => {
  for (const [cause, code] of [
    ['EIO', 'LOG_RECORD_DAMAGED'],
    ['EACCES', 'DIRECTORY_UNUSABLE'],
  ] as const) {
    const store = await openKeyValueStore({ ...memoryEngine(), get: failingWith(cause) });
    await t.throwsAsync(readHardState(store), { code });
  }
});

test.serial('a ledger that this account may not enter is not taken for a missing one', async (t) => {
  const path = directoryFor(t);
  replaceFs(t, fs.promises, 'stat', failingWith('EACCES'));
  await t.throwsAsync(engineAt('leveldb', path), { code: 'DIRECTORY_UNUSABLE' });
  replaceFs(t, fs.promises, 'lstat', failingWith('EACCES'));
  await t.throwsAsync(isDirectory(path), { code: 'DIRECTORY_UNUSABLE' });
});

test.serial('a format version that cannot be raised is a failure of the storage', async (t) => {
  replaceFs(t, fs.promises, 'rename', failingWith('EIO'));
  await t.throwsAsync(raiseVersion(layoutOf(directoryFor(t))), { code: 'STORAGE_FAILED' });
});

test.serial('after a short write, a slot file acknowledges no write any more', async (t) => {
  const path = join(directoryFor(t), 'guard');
  const incarnation = new Uint8Array(16);
  await createSlotFile(path, 'guard', incarnation, Uint8Array.of(0));
  const file = await openSlotFile(path, 'guard', incarnation, { readOnly: false });
  t.teardown(() => file.close());
  const everyHandle = await handlePrototype(path);
  const mend = replaceFs(t, everyHandle, 'write', () => Promise.resolve({ bytesWritten: 512 }));
  const error = await t.throwsAsync(file.write(Uint8Array.of(1)));
  mend();
  await t.throwsAsync(file.write(Uint8Array.of(2)), { is: error });
  t.deepEqual([...file.payload], [0]);
});

async function handlePrototype(path: string): Promise<FileHandle> {
  const handle = await open(path);
  await handle.close();
  return Object.getPrototypeOf(handle) as FileHandle;
}

test.serial('a stop that cannot write the guard says so, and still releases the directory', async (t) => {
  const path = directoryFor(t);
  const node = await openNode(path, 'leveldb');
  await persist(node.log, { hardState: hardState(1), entries: [] });
  const everyHandle = await handlePrototype(node.directory.guard);
  // The guard learns of entries only after its lag, which this keeps from ever passing.
  mockTimers(t, { apis: ['setTimeout'] });
  await persist(node.log, { entries: entries(1, 3) });
  const mend = replaceFs(t, everyHandle, 'write', failingWith('EIO'));
  await t.throwsAsync(node.close(), { code: 'STORAGE_FAILED', message: /guard/ });
  mend();
  mock.timers.reset();
  await (await openNode(path, 'leveldb')).close();
});

test.serial(
  'an inspection that may not read a part fails, and does not call that part damaged',
  async (t) => {
    const node = await openNode(directoryFor(t), 'leveldb');
    await node.close();
    const { path, guard, witness } = node.directory;
    const real = fs.promises.open;
    for (const part of [guard, witness]) {
      const mend = replaceFs(t, fs.promises, 'open', (file: string, flags?: string | number) =>
        file === part ? Promise.reject(systemError('EACCES')) : real(file, flags),
      );
      await t.throwsAsync(inspectDirectory(path, null), { code: 'DIRECTORY_UNUSABLE' }, part);
      mend();
    }
  },
);

const KEY = Uint8Array.of(1);

async function journalWithOneValue(t: ExecutionContext) {
  const path = join(directoryFor(t), 'journal');
  const store = await openKeyValueStore(journalEngine(path));
  await store.batch([{ type: 'put', key: KEY, value: new Uint8Array(2 * SECTOR).fill(7) }], true);
  const [name = ''] = readdirSync(path).filter((each) => each.endsWith('.log'));
  return { path, store, file: join(path, name) };
}

test('a journal that was cut short while it is open hands out no part of a value', async (t) => {
  const { store, file } = await journalWithOneValue(t);
  t.teardown(() => store.close());
  truncateSync(file, 2 * SECTOR);
  await t.throwsAsync(store.get(KEY), { code: 'STORAGE_READ_FAILED' });
});

type Done = (error: Error | null, bytes: number) => void;

test.serial('a read of the journal that fails for another cause than the disk gives no zeros', async (t) => {
  const { store } = await journalWithOneValue(t);
  t.teardown(() => store.close());
  const mend = replaceFs(t, fs, 'read', (...args: unknown[]) =>
    (args.at(-1) as Done)(systemError('EACCES'), 0),
  );
  const value = store.get(KEY).finally(mend);
  await t.throwsAsync(value, { code: 'DIRECTORY_UNUSABLE' });
});

test.serial('a journal that cannot grow fails before its space runs out', async (t) => {
  const { store } = await journalWithOneValue(t);
  t.teardown(() => store.close());
  const { writev } = fs;
  replaceFs(t, fs, 'writev', (file: number, parts: Uint8Array[], at: number, done: Done) => {
    const isGrowing = parts.every((part) => part.every((byte) => byte === 0));
    if (isGrowing) done(systemError('ENOSPC'), 0);
    else writev(file, parts, at, done);
  });
  const put = (bytes: number) => store.batch([{ type: 'put', key: KEY, value: new Uint8Array(bytes) }], true);
  // A new file has 64 KiB, and grows in the background once half of them are used.
  await put(40_000);
  await t.throwsAsync(put(1), { code: 'STORAGE_FAILED' });
});

test('a journal with a change that only a later version knows is not opened', async (t) => {
  const { path, store, file } = await journalWithOneValue(t);
  await store.close();
  const bytes = readFileSync(file);
  const frame = bytes.subarray(SECTOR);
  const kindOfFirstChange = 24;
  frame[kindOfFirstChange] = 99;
  sealFrame(frame, decodeFileHead(bytes)?.secret ?? new Uint8Array(0));
  writeFileSync(file, bytes);
  await t.throwsAsync(openKeyValueStore(journalEngine(path)), {
    code: 'STORAGE_OPEN_FAILED',
    message: /later version/,
  });
});

test('a copy of a database that is opened again meanwhile does not count', (t) => {
  const directory = directoryFor(t);
  const from = join(directory, 'database');
  mkdirSync(from);
  const nameManifest = (name: string): void => writeFileSync(join(from, 'CURRENT'), `${name}\n`);
  nameManifest('MANIFEST-000001');
  writeFileSync(join(from, 'MANIFEST-000001'), '');
  t.notThrows(() => copyConsistently(from, join(directory, 'first')));
  const reopen = (): void => nameManifest('MANIFEST-000002');
  const copy = (): void => copyConsistently(from, join(directory, 'second'));
  t.throws(() => withReplacedFs('truncateSync', reopen, copy), { code: 'STORAGE_MOVED_ON' });
});

test.serial(
  'a process that reads the ledger shows damage if the engine aborts it, and none if it is killed',
  async (t) => {
    const node = await openNode(directoryFor(t), 'leveldb');
    await node.close();
    const { ledger } = node.directory;
    await t.throwsAsync(
      inspectLedger(ledger, 'leveldb', 1),
      { code: 'LEDGER_VALUE_DAMAGED' },
      'it is older than the guard',
    );
    const { NODE_OPTIONS = '' } = process.env;
    t.teardown(() => void Object.assign(process.env, { NODE_OPTIONS }));
    const endProcessesWith = (signal: NodeJS.Signals): void => {
      process.env['NODE_OPTIONS'] = `--import=data:text/javascript,process.kill(process.pid,'${signal}')`;
    };
    endProcessesWith('SIGKILL');
    await t.throwsAsync(inspectLedger(ledger, 'leveldb', 0), { code: 'STORAGE_READ_FAILED' });
    await t.throwsAsync(unopenableDatabase(ledger, 'leveldb'), { message: /was killed/ });
    endProcessesWith('SIGABRT');
    await t.throwsAsync(inspectLedger(ledger, 'leveldb', 0), { code: 'LEDGER_VALUE_DAMAGED' });
  },
);
