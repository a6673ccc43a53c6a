/**
 * The LevelDB engine (classic-level 3): the default where rocksdb does not load, and a choice by configuration elsewhere.
 * LevelDB has no read-only mode: opening for inspection works on a private copy, so that the evidence stays as it was found.
 */

import { cp, link, open, opendir, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import { codeOf, messageOf } from '#base/thrown.js';
import { syncDirectory } from '#platform/files/atomic-file.js';
import { bufferOf, rangeOf, toBinding } from './binding.js';
import { linkable } from '../ledger/database-copy.js';
import { StoreError } from '../errors.js';
import { ALL_KEYS, type Engine, type IterateOptions, type KeyValueVisitor } from './kv.js';
import { OPEN_TABLES, WRITE_BUFFER_BYTES } from './rocksdb.js';
import { openScratch, type Scratch } from '../scratch.js';

type Handle = ClassicLevel<Buffer, Buffer>;

const LEVELS = [0, 1, 2, 3, 4, 5, 6];

/** The tree's tables are merged once and then kept for ever. The index is rewritten all the time, and keeps the default of 2 MiB. */
const TREE_TABLE_BYTES = 32 << 20;

/** Entries fetched by one call of an iterator. */
const ITERATOR_ENTRIES = 1000;
const ITERATOR_BYTES = 256 << 10;

/**
 * Where a database is copied for reading. `elsewhere`: into the temporary directory, so that nothing is written near evidence; on another
 * volume this takes as much space as the database. `beside`: on its own volume, with hard-linked tables that take no extra space; opening
 * fails if they cannot be linked.
 */
export type PrivateCopy = 'elsewhere' | 'beside';

export function levelEngine(location: string, copy: PrivateCopy = 'elsewhere'): Engine {
  let handle: Handle | null = null;
  let privateCopy: Scratch | null = null;
  const db = (): Handle => {
    if (handle === null) throw new Error('the LevelDB engine is not open');
    return handle;
  };
  return {
    name: 'leveldb',
    async open({ readOnly, createIfMissing }) {
      const { ClassicLevel: Level } = await import('classic-level');
      if (readOnly) privateCopy = await copyForReading(location, copy);
      const opened: Handle = new Level(privateCopy?.directory ?? location, {
        keyEncoding: 'buffer',
        valueEncoding: 'buffer',
        createIfMissing,
        // As for RocksDB: what is stored does not compress.
        compression: false,
        writeBufferSize: WRITE_BUFFER_BYTES,
        maxOpenFiles: OPEN_TABLES,
        ...(basename(location) === 'tree' && { maxFileSize: TREE_TABLE_BYTES }),
      });
      try {
        await opened.open();
      } catch (error) {
        privateCopy?.remove();
        throw error;
      }
      handle = opened;
      if (!readOnly) await removeLeftCopies(location);
    },
    batch: (operations, sync) => db().batch(operations.map(toBinding), { sync }),
    flush: async (marker) => {
      await syncWriteAheadFiles(location);
      // This write also reports a compaction that has failed in the background.
      await db().batch([toBinding(marker)], { sync: true });
    },
    tables: async () => ({
      count: LEVELS.reduce(
        (sum, level) => sum + Number(db().getProperty(`leveldb.num-files-at-level${level}`)),
        0,
      ),
      bytes: await db().approximateSize(bufferOf(ALL_KEYS.gte), bufferOf(ALL_KEYS.lt)),
    }),
    get: (key) => db().get(bufferOf(key)),
    iterate: (options, visit) => iterate(db(), options, visit),
    clear: (range) => db().clear(rangeOf(range)),
    compact: ({ gte, lt }) => db().compactRange(bufferOf(gte), bufferOf(lt)),
    close: async () => {
      await db().close();
      privateCopy?.remove();
    },
  };
}

/** Lists the intact tables of a closed database anew, and sets the others aside. */
export async function repairLevelDb(location: string): Promise<void> {
  const { ClassicLevel: Level } = await import('classic-level');
  await Level.repair(location);
}

/**
 * A synced write syncs only the current write-ahead file: neither one that was rotated a moment ago, nor the directory. LevelDB's only other
 * means is a compaction, which makes a table each time. It passes every write to the system at once, so the files can be synced from here.
 */
async function syncWriteAheadFiles(location: string): Promise<void> {
  for await (const { name } of await opendir(location, { bufferSize: 1024 })) {
    if (!name.endsWith('.log')) continue;
    try {
      const file = await open(join(location, name), 'r+');
      await file.datasync().finally(() => file.close());
    } catch (error) {
      // LevelDB deletes the file only when its contents are in a synced table.
      if (codeOf(error) !== 'ENOENT') throw error;
    }
  }
  await syncDirectory(location);
}

async function iterate(db: Handle, options: IterateOptions, visit: KeyValueVisitor): Promise<void> {
  const iterator = db.iterator({
    ...rangeOf(options),
    reverse: options.reverse ?? false,
    limit: options.limit ?? Infinity,
    highWaterMarkBytes: ITERATOR_BYTES,
  });
  const page = Math.min(ITERATOR_ENTRIES, options.limit ?? ITERATOR_ENTRIES);
  try {
    for (;;) {
      const entries = await iterator.nextv(page);
      if (entries.length === 0) return;
      for (const [key, value] of entries) if (!visit(key, value)) return;
    }
  } finally {
    await iterator.close();
  }
}

/** Tables never change once written, so they are hard-linked. Files that LevelDB appends to or replaces are copied. */
async function copyForReading(location: string, place: PrivateCopy): Promise<Scratch> {
  const names = await readdir(location);
  const mayLink = linkable(names);
  const copy = place === 'beside' ? scratchBeside(location) : openScratch('taa-inspect-');
  try {
    for (const name of names) {
      if (name === 'LOCK') continue;
      const from = join(location, name);
      const to = join(copy.directory, name);
      if (!mayLink(name)) await cp(from, to);
      else if (place === 'beside')
        await link(from, to).catch((cause: unknown) => refuseCopy(location, cause));
      else await link(from, to).catch(() => cp(from, to));
    }
  } catch (error) {
    copy.remove();
    throw error;
  }
  return copy;
}

const besidePrefix = (location: string): string => `${basename(location)}.read-`;

function scratchBeside(location: string): Scratch {
  try {
    return openScratch(besidePrefix(location), dirname(location));
  } catch (cause) {
    return refuseCopy(location, cause);
  }
}

/** Avoids STORAGE_OPEN_FAILED, which would be treated as damage. */
function refuseCopy(location: string, cause: unknown): never {
  throw new StoreError(
    'DIRECTORY_UNUSABLE',
    `LevelDB can be read only on a private copy, and ${location} cannot be linked into one beside it: ${messageOf(cause)}`,
    'Run this as the account that owns the directory (sudo -u), on a writable volume',
    cause,
  );
}

/** Removes copies left by a killed reader, whose hard links would keep deleted tables on disk. */
async function removeLeftCopies(location: string): Promise<void> {
  const parent = dirname(location);
  const names = await readdir(parent).catch(() => []);
  for (const name of names.filter((found) => found.startsWith(besidePrefix(location))))
    // Best effort: another account may have made it.
    await rm(join(parent, name), { recursive: true, force: true }).catch(() => undefined);
}
