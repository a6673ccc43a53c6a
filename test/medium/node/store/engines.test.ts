/** Runs one conformance suite against every storage engine. The in-memory engine serves as the naive model. */

import { join } from 'node:path';
import test from 'ava';
import { diagnose } from '#node/store/damage/diagnosis.js';
import { StorageFailedError, StoreError } from '#node/store/errors.js';
import { journalEngine } from '#node/store/journal/journal.js';
import {
  openKeyValueStore,
  type Engine,
  type KeyValueStore,
  type Operation,
} from '#node/store/engines/kv.js';
import { levelEngine } from '#node/store/engines/level.js';
import { memoryDisk, memoryEngine } from '#node/store/engines/memory.js';
import { rocksdbEngine } from '#node/store/engines/rocksdb.js';
import { diskEngines, seeded, temporaryDirectory } from '../../../support/node/store/harness.js';

/** Each call of a factory's result opens the same disk again. */
type Disk = () => Engine;

const kinds: Record<string, () => Disk> = {
  memory: () => {
    const disk = memoryDisk();
    return () => memoryEngine(disk);
  },
  journal: () => {
    const path = join(temporaryDirectory(), 'db');
    return () => journalEngine(path);
  },
};
for (const name of diskEngines) {
  kinds[name] = () => {
    const path = join(temporaryDirectory(), 'db');
    return () => (name === 'rocksdb' ? rocksdbEngine(path) : levelEngine(path));
  };
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const put = (key: string, value: string): Operation => ({
  type: 'put',
  key: bytes(key),
  value: bytes(value),
});
const del = (key: string): Operation => ({ type: 'del', key: bytes(key) });

async function contents(
  store: KeyValueStore,
  options: Parameters<KeyValueStore['iterate']>[0] = {},
): Promise<string[]> {
  const found: string[] = [];
  await store.iterate(options, (key, value) => {
    found.push(`${Buffer.from(key).toString()}=${Buffer.from(value).toString()}`);
    return true;
  });
  return found;
}

for (const [name, newDisk] of Object.entries(kinds)) {
  test(`${name}: iteration respects ranges, order and limits`, async (t) => {
    const store = await openKeyValueStore(newDisk()());
    await store.batch([put('b', '2'), put('a', '1'), put('c', '3'), put('ab', '1.5')], true);
    t.deepEqual(await contents(store), ['a=1', 'ab=1.5', 'b=2', 'c=3']);
    t.deepEqual(await contents(store, { gte: bytes('ab'), lt: bytes('c') }), ['ab=1.5', 'b=2']);
    t.deepEqual(await contents(store, { lt: bytes('c'), reverse: true, limit: 2 }), ['b=2', 'ab=1.5']);
    t.deepEqual(await contents(store, { gte: bytes('d') }), []);
    t.is(await store.get(bytes('nothing')), undefined);
    const many = await store.getMany([bytes('c'), bytes('x'), bytes('a')]);
    t.deepEqual(
      many.map((value) => value && Buffer.from(value).toString()),
      ['3', undefined, '1'],
    );
    await store.close();
  });

  test(`${name}: a batch is applied in order, as a whole, and is there after reopening`, async (t) => {
    const disk = newDisk();
    let store = await openKeyValueStore(disk());
    await store.batch([put('a', 'old'), put('z', 'z')], false);
    await store.batch([del('a'), put('a', 'new'), put('b', ''), del('z')], true);
    await store.batch([put('later', '1')], false);
    await store.flush(put('marker', ''));
    await store.close();
    store = await openKeyValueStore(disk());
    t.deepEqual(await contents(store), ['a=new', 'b=', 'later=1', 'marker=']);
    await store.clear({ gte: bytes('a'), lt: bytes('c') });
    await store.compact({ gte: bytes('a'), lt: bytes('c') });
    t.deepEqual(await contents(store), ['later=1', 'marker=']);
    await store.close();
  });

  test(`${name}: an iteration sees one moment, stops when told, and passes on what its visitor throws`, async (t) => {
    const store = await openKeyValueStore(newDisk()());
    await store.batch(
      Array.from({ length: 50 }, (_, i) => put(String(i).padStart(2, '0'), 'x')),
      false,
    );
    const writes: Promise<void>[] = [];
    let seen = 0;
    await store.iterate({}, () => {
      if (seen === 0) writes.push(store.batch([put('99', 'late'), del('40')], false));
      seen += 1;
      return true;
    });
    await Promise.all(writes);
    t.is(seen, 50);
    seen = 0;
    await store.iterate({}, () => ++seen < 3);
    t.is(seen, 3);
    await t.throwsAsync(
      store.iterate({}, () => {
        throw new RangeError('from the visitor');
      }),
      { message: /from the visitor/ },
    );
    await store.close();
  });

  test(`${name}: after close nothing reaches the binding, close waits for what is pending`, async (t) => {
    const store = await openKeyValueStore(newDisk()());
    const pending = Array.from({ length: 40 }, (_, i) => store.batch([put(`k${i}`, 'v')], true));
    const reads = Array.from({ length: 40 }, (_, i) => store.get(bytes(`k${i}`)));
    const closing = store.close();
    t.is(store.close(), closing);
    await Promise.all(pending);
    await Promise.all(reads);
    await closing;
    for (const use of [
      () => store.get(bytes('k1')),
      () => store.getMany([bytes('k1')]),
      () => store.batch([put('k', 'v')], true),
      () => store.flush(put('k', 'v')),
      () => store.iterate({}, () => true),
      () => store.clear({}),
      () => store.compact({ gte: bytes('a'), lt: bytes('b') }),
    ]) {
      await t.throwsAsync(use, { code: 'STORAGE_CLOSED' });
    }
  });

  test(`${name}: 400 random batches agree with a sorted map`, async (t) => {
    const random = seeded(7);
    const store = await openKeyValueStore(newDisk()());
    const model = new Map<string, string>();
    for (let round = 0; round < 400; round++) {
      const operations = Array.from({ length: 1 + random(6) }, () => {
        const key = `k${random(120)}`;
        return random(3) === 0 ? del(key) : put(key, `v${round}.${random(1000)}`);
      });
      await store.batch(operations, false);
      for (const operation of operations) {
        const key = Buffer.from(operation.key).toString();
        if (operation.type === 'del') model.delete(key);
        else model.set(key, Buffer.from(operation.value).toString());
      }
      if (round % 20 === 0) {
        const from = `k${random(120)}`;
        const to = `k${random(120)}`;
        const expected = [...model]
          .filter(([key]) => key >= from && key < to)
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([key, value]) => `${key}=${value}`);
        t.deepEqual(await contents(store, { gte: bytes(from), lt: bytes(to) }), expected);
      }
    }
    await store.close();
  });
}

for (const name of diskEngines) {
  test(`${name}: a second opener is told that the database is in use`, async (t) => {
    const disk = kinds[name]?.();
    if (disk === undefined) return t.fail();
    const store = await openKeyValueStore(disk());
    await t.throwsAsync(openKeyValueStore(disk()), { code: 'STORAGE_LOCKED' });
    await store.close();
  });
}

for (const name of ['journal', ...diskEngines]) {
  test(`${name}: a store opened for reading finds everything and refuses writes`, async (t) => {
    const disk = kinds[name]?.();
    if (disk === undefined) return t.fail();
    const store = await openKeyValueStore(disk());
    await store.batch([put('a', '1')], true);
    await store.close();
    const reader = await openKeyValueStore(disk(), { readOnly: true, createIfMissing: false });
    t.deepEqual(await contents(reader), ['a=1']);
    await t.throwsAsync(reader.batch([put('b', '2')], true), { code: 'STORAGE_READ_ONLY' });
    await reader.close();
  });

  test(`${name}: a missing database is not created silently`, async (t) => {
    const disk = kinds[name]?.();
    if (disk === undefined) return t.fail();
    await t.throwsAsync(openKeyValueStore(disk(), { readOnly: false, createIfMissing: false }), {
      code: 'STORAGE_OPEN_FAILED',
    });
  });
}

test('after the first failed write, concurrent writes are not acknowledged and later calls fail', async (t) => {
  const inner = memoryEngine();
  let fail: (error: Error) => void = () => undefined;
  let succeed: () => void = () => undefined;
  const outcomes = [
    new Promise<void>((_, reject) => (fail = reject)),
    new Promise<void>((resolve) => (succeed = resolve)),
  ];
  const store = await openKeyValueStore({ ...inner, batch: () => outcomes.shift() ?? Promise.resolve() });
  const first = store.batch([put('a', '1')], true);
  const second = store.batch([put('b', '2')], true);
  fail(new Error('EIO: i/o error, fdatasync'));
  const error = await t.throwsAsync(first, { instanceOf: StorageFailedError, code: 'STORAGE_FAILED' });
  t.regex(error.message, /EIO.*kernel log/);
  succeed();
  await t.throwsAsync(second, { code: 'STORAGE_FAILED' });
  await t.throwsAsync(store.batch([put('c', '3')], false), { code: 'STORAGE_FAILED' });
  await t.throwsAsync(store.get(bytes('a')), { code: 'STORAGE_FAILED' });
  await store.close();
});

test('a full disk is named with its remedy', (t) => {
  const error = new StorageFailedError(
    'a synced batch failed',
    new Error('IO error: No space left on device'),
  );
  t.true(error instanceof StoreError);
  t.regex(error.message, /^STORAGE_FAILED: .*disk is full.*restart/);
});

test('a lack of file descriptors is not taken for damage', async (t) => {
  const fail = (): Promise<never> => Promise.reject(new Error('IO error: 000005.ldb: Too many open files'));
  const engine = memoryEngine(memoryDisk());
  await t.throwsAsync(openKeyValueStore({ ...engine, open: fail }), { code: 'DIRECTORY_UNUSABLE' });
  const store = await openKeyValueStore({ ...engine, get: fail });
  await t.throwsAsync(diagnose(store, bytes('key')), { code: 'DIRECTORY_UNUSABLE' });
  await store.close();
});

test('a database that does not open for a cause outside it is not called damaged', async (t) => {
  for (const [cause, code, message] of [
    ['IO error: 000005.log: No space left on device', 'STORAGE_FAILED', /disk is full/],
    ['IO error: CURRENT: Permission denied', 'DIRECTORY_UNUSABLE', /sudo -u/],
    ['IO error: LOCK: Read-only file system', 'DIRECTORY_UNUSABLE', /fsck/],
    ['Corruption: block checksum mismatch', 'STORAGE_OPEN_FAILED', /keep a copy/],
  ] as const) {
    const open = (): Promise<never> =>
      Promise.reject(new Error('failed to open', { cause: new Error(cause) }));
    await t.throwsAsync(openKeyValueStore({ ...memoryEngine(), open }), { code, message }, cause);
  }
});
