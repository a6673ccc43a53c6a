/**
 * The RocksDB engine (rocksdb 5.2.1, RocksDB 6.17.3). The package is loaded only in `open`, because a binary that does not suit this Node
 * aborts the process. ./rocksdb-binary.ts finds that out beforehand.
 */

import { existsSync, readFileSync, statfsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RocksDB } from 'rocksdb';
import { asError } from '#base/thrown.js';
import { bufferOf, rangeOf, toBinding } from './binding.js';
import type { Engine, IterateOptions, Operation } from './kv.js';
import { watchMerges } from './merge-watch.js';

/**
 * One memtable. At most two exist, so the write-ahead files hold at most twice this; ../ledger/check.ts relies on it when it
 * decides how far back a start must look for a hole.
 */
export const WRITE_BUFFER_BYTES = 4 << 20;

/**
 * The most tables kept open. Each takes about 10 KiB, and old ones are rarely read. With the default of a thousand, a node's memory would
 * grow for hours.
 */
export const OPEN_TABLES = 100;

/** Bytes fetched by one call of an iterator. The default of 16 KiB is a third slower. */
const ITERATOR_BYTES = 256 << 10;

export function rocksdbEngine(location: string): Engine {
  let handle: RocksDB | null = null;
  const db = (): RocksDB => {
    if (handle === null) throw new Error('the RocksDB engine is not open');
    return handle;
  };
  const errorLog = join(location, 'LOG');
  const requireMerges = watchMerges(
    (name) => Number(db().getProperty(`rocksdb.${name}`)),
    () => statfsSync(location),
    () => (existsSync(errorLog) ? readFileSync(errorLog, 'utf8') : ''),
  );
  const batch = (operations: readonly Operation[], sync: boolean): Promise<void> =>
    toPromise((done) => {
      requireMerges();
      db().batch(operations.map(toBinding), { sync }, done);
    });
  return {
    name: 'rocksdb',
    async open({ readOnly, createIfMissing }) {
      const { default: open } = await import('rocksdb');
      const opened = open(location);
      await toPromise((done) =>
        opened.open(
          // Hashes and signatures do not compress; trying costs a third of the time that the engine takes for a write.
          {
            createIfMissing,
            readOnly,
            compression: false,
            writeBufferSize: WRITE_BUFFER_BYTES,
            maxOpenFiles: OPEN_TABLES,
            ...(!readOnly && { infoLogLevel: 'error' }),
          },
          done,
        ),
      );
      handle = opened;
      if (!readOnly) await removeOldErrorLogs(location);
    },
    batch,
    // A synced write also syncs the older write-ahead files that are still needed.
    flush: (marker) => batch([marker], true),
    get: (key) =>
      new Promise((resolve, reject) => {
        db().get(bufferOf(key), { asBuffer: true }, (error, value) => {
          // The binding reports an absent key as an error whose text begins so (binding.cc, GetWorker).
          if (error instanceof Error && !error.message.startsWith('NotFound')) reject(error);
          else resolve(error instanceof Error ? undefined : value);
        });
      }),
    iterate: (options, visit) => iterate(db(), options, visit),
    clear: (range) => toPromise((done) => db().clear(rangeOf(range), done)),
    compact: ({ gte, lt }) => toPromise((done) => db().compactRange(bufferOf(gte), bufferOf(lt), done)),
    close: () => toPromise((done) => db().close(done)),
  };
}

/** RocksDB would keep the files of a thousand starts. */
async function removeOldErrorLogs(location: string): Promise<void> {
  for (const name of await readdir(location))
    if (name.startsWith('LOG.old.')) await rm(join(location, name), { force: true });
}

/** Lists the intact tables of a closed database anew, and sets the others aside. */
export async function repairRocksDb(location: string): Promise<void> {
  const { default: binding } = await import('rocksdb');
  await toPromise((done) => binding.repair(location, done));
}

async function iterate(
  db: RocksDB,
  options: IterateOptions,
  visit: (key: Uint8Array, value: Uint8Array) => boolean,
): Promise<void> {
  const iterator = db.iterator({
    ...rangeOf(options),
    ...(options.reverse === true && { reverse: true }),
    ...(options.limit !== undefined && { limit: options.limit }),
    keyAsBuffer: true,
    valueAsBuffer: true,
    highWaterMark: ITERATOR_BYTES,
  });
  try {
    await new Promise<void>((resolve, reject) => {
      const step = (error: Error | null | undefined, key?: Buffer, value?: Buffer): void => {
        if (error instanceof Error) reject(error);
        else if (key === undefined || value === undefined) resolve();
        else {
          try {
            if (visit(key, value)) iterator.next(step);
            else resolve();
          } catch (thrown) {
            reject(asError(thrown));
          }
        }
      };
      iterator.next(step);
    });
  } finally {
    await toPromise((done) => iterator.end(done));
  }
}

/** The binding's callback as a promise. */
function toPromise(start: (done: (error: Error | null | undefined) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => {
      if (error instanceof Error) reject(error);
      else resolve();
    });
  });
}
