/** Tests that unreadable disk sectors in the Raft log are reported as such, and are repaired like any other damage. */

import fs, { existsSync, fstatSync, readFileSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import test from 'ava';
import { logIndex } from '#raft/types.js';
import { inspectDirectory } from '#node/store/inspection.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { ALL_KEYS, openKeyValueStore } from '#node/store/engines/kv.js';
import { blockKey } from '#node/store/raft-log/outline.js';
import {
  diskEngines,
  entries,
  entry,
  hardState,
  loaded,
  openNode,
  openSuspect,
  persist,
  plain,
  readEntries,
  temporaryDirectory,
} from '../../../../support/node/store/harness.js';

const PAGE = 4096;
const engine = diskEngines[0] ?? 'leveldb';

/** As a system does it that reads page by page: what comes before the bad one is given, then nothing. */
async function withBadPage<T>(path: string, page: number, work: () => Promise<T>): Promise<T> {
  const { read } = fs;
  const { ino } = statSync(path);
  const bad = page * PAGE;
  const reading = (
    file: number,
    target: Buffer,
    offset: number,
    length: number,
    at: number,
    done: (error: Error | null, count: number) => void,
  ): void => {
    const isHit = at < bad + PAGE && at + length > bad && fstatSync(file).ino === ino;
    if (isHit && at >= bad) {
      process.nextTick(done, Object.assign(new Error('EIO: i/o error, read'), { code: 'EIO' }), 0);
    } else read(file, target, offset, isHit ? bad - at : length, at, done);
  };
  fs.read = reading as typeof read;
  syncBuiltinESMExports();
  try {
    return await work();
  } finally {
    fs.read = read;
    syncBuiltinESMExports();
  }
}

test.serial('one page of the log that cannot be read is told, and repaired like other damage', async (t) => {
  const path = temporaryDirectory();
  const all = entries(1, 90, 2);
  let node = await openNode(path, engine);
  for (let i = 0; i < 90; i += 3) {
    await persist(node.log, { hardState: hardState(2, 'n2', i), entries: all.slice(i, i + 3) });
  }
  await node.close();
  const file = join(path, 'raft', '000000000002.log');
  const page = Math.floor(readFileSync(file).indexOf(blockKey(40)) / PAGE);
  await withBadPage(file, page, async () => {
    const { findings } = await inspectDirectory(path, null);
    t.true(findings.some((finding) => finding.startsWith('STORAGE_READ_FAILED: the disk cannot read')));
    node = await openSuspect(path, engine, {});
    t.regex(
      node.suspect?.error.message ?? '',
      /^LOG_HOLE: batches .* are missing or damaged.*; the disk cannot read .*EIO/,
    );
    t.is(node.suspect?.repair?.until, 90 as never);
    const { lastIndex } = await loaded(node.log);
    t.true(lastIndex > 10 && lastIndex < 40);
    await persist(node.log, { entries: all.slice(lastIndex) });
    await node.suspect?.repair?.finish();
    await node.close();
    node = await openNode(path, engine);
    t.deepEqual(plain(await readEntries(node.log, 1, 90)), plain(all));
    await node.close();
  });
});

test.serial('an unreadable page is reported even if the node does not need it', async (t) => {
  const path = temporaryDirectory();
  let node = await openNode(path, engine);
  const long = new Uint8Array(5 * PAGE).fill(7);
  await persist(node.log, { hardState: hardState(1), entries: [entry(1, 1, long)] });
  await persist(node.log, { truncateFrom: logIndex(1), entries: entries(1, 3) });
  await node.close();
  const file = join(path, 'raft', '000000000002.log');
  const page = Math.ceil(readFileSync(file).indexOf(long.subarray(PAGE)) / PAGE);
  await withBadPage(file, page, async () => {
    node = await openNode(path, engine);
    t.is(node.unreadable.length, 1);
    t.regex(node.unreadable[0] ?? '', /the disk cannot read .*\/raft\/.* \(EIO\)/);
    await node.close();
  });
});

test.serial('a file is not given up while one of its values cannot be read', async (t) => {
  const path = join(temporaryDirectory(), 'journal');
  const small = Uint8Array.of(1);
  const large = Uint8Array.of(2);
  let store = await openKeyValueStore(journalEngine(path));
  await store.batch([{ type: 'put', key: small, value: Uint8Array.of(7) }], true);
  // Too much to be written again by the next life.
  await store.batch([{ type: 'put', key: large, value: new Uint8Array(100_000) }], true);
  await store.close();
  const file = join(path, '000000000001.log');
  store = await openKeyValueStore(journalEngine(path));
  await store.clear({ gte: large });
  await withBadPage(file, 0, () => store.compact(ALL_KEYS));
  t.true(existsSync(file), 'it may be readable later');
  t.deepEqual(await store.get(small), Buffer.of(7));
  await store.compact(ALL_KEYS);
  t.false(existsSync(file));
  t.deepEqual(await store.get(small), Buffer.of(7));
  await store.close();
});
