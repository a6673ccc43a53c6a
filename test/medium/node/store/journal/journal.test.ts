/**
 * Tests the journal, the storage engine of the Raft log, against crashes, damage and concurrent readers. ../engines.test.ts tests the
 * behaviour that all engines share.
 */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs, { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mock } from 'node:test';
import test from 'ava';
import { decodeFrameHead, encodeFrame, SECTOR } from '#node/store/journal/format.js';
import { FILE_BYTES, journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore, type KeyValueStore, type Operation } from '#node/store/engines/kv.js';
import { JournalFile } from '#node/store/journal/file.js';
import { seeded, temporaryDirectory } from '../../../../support/node/store/harness.js';
import { contentsAfter } from '../../../../support/node/store/journal-writer.js';
import { linuxTest, openFilesIn } from '../../../../support/open-files.js';
import { runs } from '../../../../support/runs.js';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const put = (key: string, value: Uint8Array | string): Operation => ({
  type: 'put',
  key: text(key),
  value: typeof value === 'string' ? text(value) : value,
});
const open = (path: string): Promise<KeyValueStore> => openKeyValueStore(journalEngine(path));

/** Changes nothing. */
const look = (path: string): Promise<KeyValueStore> =>
  openKeyValueStore(journalEngine(path), { readOnly: true, createIfMissing: false });

async function contents(store: KeyValueStore): Promise<Record<string, string>> {
  const found: Record<string, string> = {};
  await store.iterate({}, (key, value) => {
    found[Buffer.from(key).toString()] = Buffer.from(value).toString('latin1');
    return true;
  });
  return found;
}

/** As if nobody had opened the journal since this was its only file. */
function leaveOnly(path: string, file: string, bytes: Uint8Array): void {
  for (const other of files(path)) rmSync(other);
  writeFileSync(file, bytes);
}

const files = (path: string): string[] =>
  readdirSync(path)
    .filter((name) => name.endsWith('.log'))
    .sort()
    .map((name) => join(path, name));

/** Batches of one life in one file: `a` to `e`, each over a few sectors, and where each begins. */
async function fiveBatches(): Promise<{ path: string; file: string; starts: readonly number[] }> {
  const path = join(temporaryDirectory(), 'journal');
  const store = await open(path);
  const starts: number[] = [];
  let at = SECTOR;
  for (const key of ['a', 'b', 'c', 'd', 'e']) {
    const operations = [put(key, key.repeat(1300)), put('newest', key)];
    await store.batch(operations, true);
    starts.push(at);
    at += encodeFrame(1, operations, new Uint8Array(16)).length;
  }
  await store.close();
  return { path, file: files(path)[0] ?? '', starts: [...starts, at] };
}

test('a last batch that a crash tore is recovered whole or not at all', async (t) => {
  const { path, file, starts } = await fiveBatches();
  const [begin = 0, end = 0] = starts.slice(-2);
  const whole = readFileSync(file);
  const sectors = (end - begin) / SECTOR;
  t.true(sectors >= 3);
  for (let kept = 0; kept < 2 ** sectors; kept++) {
    const torn = Buffer.from(whole);
    for (let sector = 0; sector < sectors; sector++) {
      const at = begin + sector * SECTOR;
      if ((kept & (1 << sector)) === 0) torn.fill(0, at, at + SECTOR);
    }
    leaveOnly(path, file, torn);
    let store = await open(path);
    const isThere = kept === 2 ** sectors - 1;
    t.is(store.loss, null, `sectors ${kept.toString(2)}`);
    t.deepEqual(Object.keys(await contents(store)).sort(), [
      'a',
      'b',
      'c',
      'd',
      ...(isThere ? ['e'] : []),
      'newest',
    ]);
    await store.batch([put('f', 'after')], true);
    await store.close();
    store = await open(path);
    t.is(store.loss, null, `sectors ${kept.toString(2)}, and again`);
    const found = await contents(store);
    t.deepEqual([found['newest'], found['f'], 'e' in found], [isThere ? 'e' : 'd', 'after', isThere]);
    await store.close();
  }
});

test('a flipped bit is reported as a loss, detected by the value’s reader, or harmless', async (t) => {
  const { path, file, starts } = await fiveBatches();
  const whole = readFileSync(file);
  const expected = await contents(await look(path));
  const random = seeded(11);
  const counts = { loss: 0, value: 0, last: 0, nothing: 0 };
  for (let round = 0; round < 400; round++) {
    const damaged = Buffer.from(whole);
    const at = round < 200 ? (starts[round % 5] ?? 0) + random(70) : random(starts[5] ?? 0);
    damaged[at] = (damaged[at] ?? 0) ^ (1 << random(8));
    writeFileSync(file, damaged);
    const store = await look(path);
    const found = await contents(store);
    await store.close();
    const differing = Object.keys(expected).filter((key) => found[key] !== expected[key]);
    if (store.loss !== null) counts.loss += 1;
    else if (differing.length === 0) counts.nothing += 1;
    else if (!('e' in found) && found['newest'] === 'd') counts.last += 1;
    else if (
      differing.length === 1 &&
      found[differing[0] ?? '']?.length === expected[differing[0] ?? '']?.length
    )
      counts.value += 1;
    else return t.fail(`byte ${at}: ${differing.join(', ')} differ, and no loss is told`);
  }
  t.log(counts);
  t.true(counts.loss > 100 && counts.value > 50 && counts.last > 20 && counts.nothing > 0);
});

test('a missing file is reported as a loss until it is settled, and a later loss is reported again', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  /** Too much to be written again by the next one. */
  const life = async (key: string): Promise<void> => {
    const store = await open(path);
    await store.batch([put(key, new Uint8Array(100_000))], true);
    await store.batch([put('newest', key)], true);
    await store.close();
  };
  const keys = async (store: KeyValueStore): Promise<string> => Object.keys(await contents(store)).join(' ');
  for (const key of ['a', 'b', 'c']) await life(key);
  rmSync(files(path)[1] ?? '');
  for (const restart of [1, 2]) {
    const store = await open(path);
    t.regex(store.loss?.what ?? '', /batches 3 to 3 are missing or damaged/, `start ${restart}`);
    t.is(await keys(store), 'a c newest');
    t.deepEqual([store.loss?.precedes(text('a')), store.loss?.precedes(text('c'))], [false, true]);
    await store.close();
  }
  let store = await open(path);
  await store.settleLoss();
  t.is(store.loss, null);
  await store.close();
  await life('d');
  await life('e');
  store = await open(path);
  t.is(store.loss, null);
  await store.close();
  rmSync(files(path).at(-2) ?? '');
  store = await open(path);
  t.truthy(store.loss);
  t.is(await keys(store), 'a c d newest');
  await store.close();
});

test('a last batch that is only in the page cache is synced before it is used', async (t) => {
  for (const before of [0, 100_000]) {
    const path = join(temporaryDirectory(), 'journal');
    const life = async (act: (store: KeyValueStore) => Promise<void>): Promise<void> => {
      const store = await open(path);
      await act(store);
      await store.close();
    };
    await life(async (store) => {
      await store.batch([put('a', new Uint8Array(before))], true);
      await store.batch([put('b', 'its write has failed')], true);
    });
    const [file = ''] = files(path);
    const bytes = readFileSync(file);
    await life(() => Promise.resolve());
    // After a power cut, and a crash of the second life before it removed the first file.
    writeFileSync(file, bytes.fill(0, bytes.lastIndexOf('TJF1')));
    await life(async (store) => {
      t.is(store.loss, null);
      t.is((await contents(store))['b'], 'its write has failed');
    });
  }
});

test('a lost batch that only a torn one behind it shows is a loss at every start', async (t) => {
  const { path, file, starts } = await fiveBatches();
  const whole = readFileSync(file);
  for (const left of [1, 3]) {
    const [lost = 0, torn = 0] = starts.slice(left, left + 2);
    const bytes = Buffer.from(whole).fill(0, starts[left + 2]);
    leaveOnly(path, file, bytes.fill(0, lost, lost + SECTOR).fill(0, torn + SECTOR, torn + 2 * SECTOR));
    for (const start of [1, 2, 3]) {
      const store = await open(path);
      t.regex(store.loss?.what ?? '', /are missing or damaged/, `${left} left, start ${start}`);
      t.is(Object.keys(await contents(store)).length, left + 1);
      await store.close();
    }
  }
});

test('many short runs leave few journal files', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  const expected: Record<string, string> = {};
  for (let life = 0; life < 16; life++) {
    const store = await open(path);
    const value = life === 8 ? 'long'.repeat(50_000) : 'short';
    if (life % 2 === 0) await store.batch([put(`life ${life}`, value)], true);
    if (life % 2 === 0) expected[`life ${life}`] = value;
    await store.close();
  }
  t.true(files(path).length <= 3, files(path).join(' '));
  const store = await open(path);
  t.is(store.loss, null);
  t.deepEqual(await contents(store), Object.fromEntries(Object.entries(expected).sort()));
  await store.close();
});

test('a value that was written again, because its file went, is still older than what was lost behind it', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  const life = async (act: (store: KeyValueStore) => Promise<void>): Promise<void> => {
    const store = await open(path);
    await act(store);
    await store.close();
  };
  await life((store) => store.batch([put('a', 'a')], true));
  await life((store) => store.batch([put('b', new Uint8Array(100_000))], true));
  await life((store) => store.compact({ gte: text('a'), lt: text('c') }));
  t.is(files(path).length, 1, 'a has moved behind b');
  const file = files(path)[0] ?? '';
  const bytes = readFileSync(file);
  bytes[SECTOR + 30] = (bytes[SECTOR + 30] ?? 0) ^ 1;
  writeFileSync(file, bytes);
  await life(async (store) => {
    t.deepEqual(await contents(store), { a: 'a' });
    t.is(store.loss?.precedes(text('a')), false);
  });
});

test('the oldest journal files are reused, and their old contents are not read as frames', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  let store = await open(path);
  await store.batch([put('A small', 'value'), put('A small one', 'that changes')], true);
  const value = randomBytes(1 << 20);
  const key = (n: number): string => `block ${String(n).padStart(4, '0')}`;
  const kept = 8;
  const count = (5 * FILE_BYTES) / value.length;
  for (let n = 0; n < count; n++) {
    await store.batch([put(key(n), value)], true);
    if (n % 16 !== 0 || n < kept) continue;
    await store.clear({ gte: text('block'), lt: text(key(n - kept)) });
    await store.batch([put('A small one', String(n))], true);
    await store.compact({ gte: text(''), lt: text('z') });
  }
  const names = readdirSync(path);
  t.true(names.length <= 5, names.join(' '));
  t.true(names.some((name) => name.endsWith('.spare')));
  const before = await contents(store);
  t.is(before['A small'], 'value');
  await store.close();
  store = await open(path);
  t.is(store.loss, null);
  t.deepEqual(await contents(store), before);
  t.false(readdirSync(path).some((name) => name.endsWith('.spare')));
  await store.close();
});

test('kill -9 at any moment, also while files are given up and written again, loses no step that was done', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  const random = seeded(23);
  let done = 0;
  for (let life = 0; life < runs(8, 3); life++) {
    const child = spawn(
      process.execPath,
      [join(import.meta.dirname, '../../../../support/node/store/journal-writer.js'), path, String(done + 1)],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    const until = done + 40 + random(60);
    createInterface({ input: child.stdout }).on('line', (line) => {
      done = Number(line);
      if (done === until) setTimeout(() => child.kill('SIGKILL'), random(8));
    });
    await new Promise((resolve) => child.on('close', resolve));
    const store = await open(path);
    t.is(store.loss, null);
    const { 'A small value': newest = '', ...blocks } = await contents(store);
    await store.close();
    const found = JSON.stringify([newest, ...Object.keys(blocks)]);
    const steps = [done, done + 1].find((count) => JSON.stringify(contentsAfter(count)) === found);
    if (steps === undefined) return t.fail(`after step ${done}: ${found}`);
    done = steps;
  }
  t.true(readdirSync(path).length < 20);
});

test('a value that holds a frame is not taken for one, also behind damage', async (t) => {
  const { file } = await fiveBatches();
  const bytes = readFileSync(file);
  const path = join(temporaryDirectory(), 'journal');
  const store = await open(path);
  // One that would begin at a sector, whatever stands before it.
  const forged = Buffer.concat(
    Array.from(
      { length: SECTOR },
      () => encodeFrame(2, [put('forged', 'value')], new Uint8Array(16)).parts,
    ).flat(),
  );
  await store.batch([put('evil', Buffer.concat([forged, bytes.subarray(SECTOR, SECTOR * 8)]))], true);
  await store.close();
  const [evil = ''] = files(path);
  const damaged = readFileSync(evil);
  damaged[SECTOR + 30] = (damaged[SECTOR + 30] ?? 0) ^ 1;
  writeFileSync(evil, damaged);
  const again = await open(path);
  t.deepEqual(await contents(again), {});
  await again.close();
});

test('a reader beside a writer sees one consistent moment, and fails if its files were reused', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  const writer = await open(path);
  const value = randomBytes(1 << 20);
  for (let n = 0; n <= FILE_BYTES / value.length; n++) await writer.batch([put(`old ${n}`, value)], true);
  const reader = await look(path);
  await writer.batch([put('new', 'value')], true);
  t.is(reader.loss, null);
  t.is(await reader.get(text('new')), undefined);
  t.deepEqual(await reader.get(text('old 1')), value);
  await writer.clear({ gte: text('old'), lt: text('old z') });
  await writer.compact({ gte: text(''), lt: text('z') });
  await t.throwsAsync(reader.get(text('old 1')), { code: 'STORAGE_MOVED_ON' });
  await reader.close();
  await writer.close();
});

test('a head is refused for any other secret', (t) => {
  const secret = randomBytes(16);
  const [head] = encodeFrame(9, [put('key', 'value'), { type: 'settled' }], secret).parts;
  t.deepEqual(decodeFrameHead(Buffer.from(head ?? []), secret)?.number, 9);
  t.is(decodeFrameHead(Buffer.from(head ?? []), randomBytes(16)), null);
});

/**
 * Linux tells of a failed write once for each descriptor: whichever call on it ends first. Here that is the next write of zeros, and the
 * batch that holds `lost` is what failed.
 */
async function withFailedWrite<T>(lost: string, work: () => Promise<T>): Promise<T> {
  const { writev } = fs;
  type Done = (error: Error | null, written: number) => void;
  const told = new Set<number>();
  let zerosAreWritten = (_end: () => void): void => undefined;
  const zeros = new Promise<() => void>((resolve) => (zerosAreWritten = resolve));
  const writing = (file: number, parts: readonly Buffer[], at: number, done: Done): void => {
    writev(file, parts, at, (error, written) => {
      const end = (): void => {
        const isNews = !told.has(file);
        told.add(file);
        done(isNews ? Object.assign(new Error('EIO: i/o error, write'), { code: 'EIO' }) : null, written);
      };
      if (parts.every((part) => part.every((byte) => byte === 0))) zerosAreWritten(end);
      else if (!parts.some((part) => Buffer.from(part).includes(lost))) done(error, written);
      else
        void zeros.then((endZeros) => {
          endZeros();
          end();
        });
    });
  };
  fs.writev = writing as typeof writev;
  syncBuiltinESMExports();
  try {
    return await work();
  } finally {
    fs.writev = writev;
    syncBuiltinESMExports();
  }
}

test.serial(
  'a batch that never reached the disk fails, even if the write of zeros got its error',
  async (t) => {
    const store = await open(join(temporaryDirectory(), 'journal'));
    await store.batch([put('a', 'a')], true);
    await withFailedWrite('never on the disk', async () => {
      // Uses up more than half of the space that is prepared.
      await store.batch([put('b', 'b'.repeat(40_000))], true);
      await t.throwsAsync(store.batch([put('c', 'never on the disk')], true), { code: 'STORAGE_FAILED' });
    });
    await store.close();
  },
);

test.serial('values that lie side by side are read together, and not with a call for each', async (t) => {
  const store = await open(join(temporaryDirectory(), 'journal'));
  t.teardown(() => store.close());
  await store.batch(
    Array.from({ length: 200 }, (_, index) => put(`key ${1_000 + index}`, 'value')),
    true,
  );
  const read = mock.method(JournalFile.prototype, 'read');
  t.teardown(() => read.mock.restore());
  t.is(Object.keys(await contents(store)).length, 200);
  t.is(read.mock.callCount(), 1);
});

linuxTest('a journal keeps none of its files open once it is closed, in any of its lives', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  for (const key of ['a', 'b', 'c']) {
    const store = await open(path);
    await store.batch([put(key, key)], true);
    t.notDeepEqual(openFilesIn(path), []);
    await store.close();
    t.deepEqual(openFilesIn(path), []);
  }
  await (await look(path)).close();
  t.deepEqual(openFilesIn(path), []);
});
