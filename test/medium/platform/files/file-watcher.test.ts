/** Tests the watcher that reloads files which people replace, and the queue (`ReadLane`) through which the watcher reads one file at a time. */

import { execFileSync } from 'node:child_process';
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { FileWatcher, openInBackground, type FileGroup } from '#platform/files/file-watcher.js';
import { fileKinds, type NamedFileError } from '#platform/files/named-file.js';
import { ReadLane, StalledReadError } from '#platform/files/read-lane.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hangFile, slowFile } from '../../../support/platform/hung-file.js';

const kind = fileKinds.passphrase;
const NEVER_MS = 1_000_000_000;

/** Two files that fit if they have the same text, and a watcher that polls only when the test says so. */
function watchedPair(t: ExecutionContext, watcher = new FileWatcher(new ReadLane(), NEVER_MS)) {
  const directory = directoryFor(t);
  const cert = join(directory, 'cert');
  const key = join(directory, 'key');
  const write = (text: string): void => {
    writeFileSync(cert, text);
    writeFileSync(key, text);
  };
  const seen = { openings: 0, calls: 0, found: '' as string | Error };
  const group: FileGroup<string> = {
    files: [cert, key].map((path) => ({ path, kind })),
    open: (read) => {
      seen.openings += 1;
      if (!read(cert, kind).equals(read(key, kind))) throw new RangeError('the files do not fit');
      return read(cert, kind).toString();
    },
  };
  write('first');
  t.teardown(() => watcher.close());
  const started = watcher.watch(group, (found) => {
    seen.calls += 1;
    seen.found = found;
  });
  return { watcher, cert, key, write, seen, started };
}

async function pollTwice(watcher: FileWatcher): Promise<void> {
  await watcher.poll();
  await watcher.poll();
}

test('a change of watched files counts when two polls agree, or at once on request', async (t) => {
  const { watcher, cert, write, seen, started } = watchedPair(t);
  await started;
  t.is(seen.found, 'first');
  writeFileSync(cert, 'second');
  await watcher.poll();
  write('second');
  await watcher.poll();
  t.like(seen, { found: 'first', openings: 1, calls: 3 }, 'nobody sees the half-finished change');
  await watcher.poll();
  t.is(seen.found, 'second');
  write('third');
  await watcher.readNow();
  t.is(seen.found, 'third');
});

test('the watcher polls by itself until it is closed', async (t) => {
  const { watcher, write, seen, started } = watchedPair(t, new FileWatcher(new ReadLane(), 1));
  await started;
  write('second');
  while (seen.found !== 'second') await delay(5);
  const { calls } = seen;
  watcher.close();
  await watcher.readNow();
  t.is(seen.calls, calls);
});

test('unchanged bytes are opened once, whether they fit or not, and also after a failed read', async (t) => {
  const { watcher, cert, key, seen, started } = watchedPair(t);
  await started;
  await pollTwice(watcher);
  await watcher.readNow();
  renameSync(key, `${key}.away`);
  await watcher.poll();
  t.is(seen.found, 'first', 'a file may be missing for a moment');
  await watcher.poll();
  t.like(seen.found, { code: 'ENOENT' });
  renameSync(`${key}.away`, key);
  await watcher.poll();
  t.like(seen, { found: 'first', openings: 1 });
  writeFileSync(cert, 'second');
  await pollTwice(watcher);
  await watcher.readNow();
  t.true(seen.found instanceof RangeError);
  t.is(seen.openings, 2);
});

test('a renewal whose read has failed once is taken by the next poll', async (t) => {
  const { watcher, key, write, seen, started } = watchedPair(t);
  await started;
  write('second');
  await watcher.poll();
  rmSync(key);
  await watcher.readNow();
  t.like(seen.found, { code: 'ENOENT' });
  write('second');
  await watcher.poll();
  t.is(seen.found, 'second');
});

test('while a file hangs, every group is told of that file, and renewals are taken afterwards', async (t) => {
  const lane = new ReadLane(1_000);
  const watcher = new FileWatcher(lane, NEVER_MS);
  const sound = watchedPair(t, watcher);
  const hanging = watchedPair(t, watcher);
  await hanging.started;
  const release = hangFile(hanging.key);
  t.teardown(release);
  await watcher.poll();
  sound.write('second');
  await pollTwice(watcher);
  for (const { seen } of [sound, hanging]) t.like(seen.found, { code: 'FILE_HANGS', file: hanging.key });
  release();
  while (lane.isReading) await delay(5);
  await pollTwice(watcher);
  t.is(lane.hang, null);
  t.like(sound.seen, { found: 'second' });
  t.like(hanging.seen, { found: 'first', openings: 1 });
});

test('a lane starts no read beside another one, however long that read hangs', async (t) => {
  const lane = new ReadLane(20);
  const begun: string[] = [];
  const read = (path: string): Promise<unknown> =>
    lane.run(path, () => new Promise(() => void begun.push(path))).catch((error: unknown) => error);
  const errors = [...(await Promise.all([read('hung'), read('queued')])), await read('later')];
  t.deepEqual(begun, ['hung']);
  t.true(errors.every((error) => error instanceof StalledReadError));
  while (lane.hang === null) await delay(5);
  t.is(lane.hang.file, 'hung');
});

test('a file that answers slowly is read, even if the whole read takes longer than the limit', async (t) => {
  const file = join(directoryFor(t), 'slow');
  const written = slowFile(file, 'x'.repeat(15));
  const reading = new ReadLane(1_000).read(file, kind);
  await written;
  t.is((await reading).toString(), 'x'.repeat(15));
});

test('a pipe is read once, and a file that takes its place is read again', async (t) => {
  const path = join(directoryFor(t), 'passphrase');
  execFileSync('mkfifo', [path]);
  const lane = new ReadLane();
  const [first] = await Promise.all([lane.read(path, kind), writeFile(path, 'secret')]);
  t.is(first.toString(), 'secret');
  // With this writer, a second read of the pipe gives other bytes, and does not hang.
  const writer = await open(path, 'r+');
  await writer.write('more');
  const second = lane.read(path, kind);
  await Promise.race([second, delay(1_000)]);
  await writer.close();
  t.is((await second).toString(), 'secret');
  rmSync(path);
  writeFileSync(path, 'renewed');
  t.is((await lane.read(path, kind)).toString(), 'renewed');
});

test('standard input keeps its bytes for every later read', (t) => {
  const script = `
    const { ReadLane } = await import(${JSON.stringify(import.meta.resolve('#platform/files/read-lane.js'))});
    const lane = new ReadLane();
    for (let i = 0; i < 2; i++) process.stdout.write(await lane.read('/dev/stdin', ${JSON.stringify(kind)}));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], { input: 'secret;' });
  t.is(output.toString(), 'secret;secret;');
});

test('a thread that was busy for longer than the limit blames no file', async (t) => {
  const lane = new ReadLane(200);
  const result = lane.run('sound', async () => {
    await delay(0);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250);
    await delay(0);
    return 'read';
  });
  t.is(await result, 'read');
});

test('a read in the background explains a wrong path, and refuses a file above the limit', async (t) => {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  const sizeOf = (path: string): Promise<number> =>
    openInBackground({ files: [{ path, kind }], open: (read) => read(path, kind).length }, new ReadLane());
  writeFileSync(at('full'), Buffer.alloc(kind.most));
  writeFileSync(at('large'), Buffer.alloc(kind.most + 1));
  mkdirSync(at('folder'));
  symlinkSync('gone', at('link'));
  t.is(await sizeOf(at('full')), kind.most);
  await t.throwsAsync<NamedFileError>(sizeOf(at('large')), { code: 'FILE_TOO_LARGE' });
  await t.throwsAsync<NamedFileError>(sizeOf(at('folder')), { code: 'EISDIR' });
  await t.throwsAsync<NamedFileError>(sizeOf(at('link')), { code: 'ENOENT', message: /link to gone/ });
});
