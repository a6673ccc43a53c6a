/** Flips single bits in the table files of a closed ledger. RocksDB and LevelDB both lay a table out as data blocks, an index block and a footer. */

import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { engineAt, type DiskEngine } from '#node/store/engines/engine.js';
import { ALL_KEYS, withStore } from '#node/store/engines/kv.js';

export type TablePart = 'value' | 'key' | 'index' | 'footer';

/** Between a key and its value lie its sequence number and type. */
const KEY_TRAILER = 8;
/** In both engines the footer's four varints begin this far from the end, RocksDB's after a byte of its own. */
const FOOTER_HANDLES = { leveldb: 48, rocksdb: 52 } as const;

export function flipBit(file: string, at: number, mask = 0x40): void {
  const bytes = readFileSync(file);
  bytes.writeUInt8(bytes.readUInt8(at) ^ mask, at);
  writeFileSync(file, bytes);
}

/** Damages the table that holds `key`. @param database `ledger/tree` or `ledger/index` of a data directory */
export async function flipInTable(
  engine: DiskEngine,
  database: string,
  key: Uint8Array,
  part: TablePart,
): Promise<void> {
  const value = await withStore(
    engineAt(engine, database),
    async (store) => {
      await store.compact(ALL_KEYS);
      return store.get(key);
    },
    { readOnly: false },
  );
  if (value === undefined) throw new Error(`${database} lacks the key`);
  const tables = readdirSync(database)
    .filter((name) => /\.(ldb|sst)$/.test(name))
    .map((name) => join(database, name));
  for (const file of tables) {
    const table = readFileSync(file);
    const at = table.indexOf(value);
    if (at === -1) continue;
    const places = {
      value: at + (value.length >> 1),
      key: at - KEY_TRAILER - 1,
      // The length of the key in the first entry.
      index: indexOffset(engine, table) + 1,
      footer: table.length - 2,
    };
    flipBit(file, places[part]);
    return;
  }
  throw new Error(`no table of ${database} holds the value`);
}

/** The third varint of the footer. */
function indexOffset(engine: DiskEngine, table: Buffer): number {
  let at = table.length - FOOTER_HANDLES[engine];
  let value = 0;
  for (let read = 0; read < 3; read++) {
    value = 0;
    for (let byte = 0x80, shift = 0; byte >= 0x80; shift += 7) {
      byte = table.readUInt8(at++);
      value += (byte & 0x7f) * 2 ** shift;
    }
  }
  return value;
}

export const harms = Object.entries({
  flipped: (file: string): void => {
    // The journal and the slot files are mostly zeros that nobody reads.
    const end = readFileSync(file).findLastIndex((byte) => byte !== 0);
    if (end !== -1) flipBit(file, end >> 1, 1);
  },
  emptied: (file: string): void => truncateSync(file),
  deleted: (file: string): void => rmSync(file),
});
