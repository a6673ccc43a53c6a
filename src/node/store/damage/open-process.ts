/**
 * The child process in which ./opening.ts tries to open a database, because an engine can abort on damage. It never changes the database.
 * It prints `opens`, `damaged`, or another cause of the failure.
 *
 * Arguments: `ENGINE WAY DATABASE COPY`.
 */

import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf, messageOf } from '#base/thrown.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { openKeyValueStore } from '../engines/kv.js';
import { repairLevelDb } from '../engines/level.js';
import { repairRocksDb } from '../engines/rocksdb.js';
import { LedgerDamagedError } from '../errors.js';
import { copyConsistently } from '../ledger/database-copy.js';
import { endProcess } from '../process-end.js';
import type { OpeningWay } from './opening.js';

const [engine, way, database, copy] = process.argv.slice(2) as [DiskEngine, OpeningWay, string, string];

/** While one process keeps a database open, its files cannot move on, so STORAGE_MOVED_ON too means that one is lost. */
const DAMAGE_CODES = ['STORAGE_OPEN_FAILED', 'STORAGE_MOVED_ON', 'LEDGER_VALUE_DAMAGED', 'EIO'];

async function open(location: string, readOnly: boolean): Promise<void> {
  await openKeyValueStore(await engineAt(engine, location, 'beside'), { readOnly, createIfMissing: false });
}

function requireManifestName(): void {
  const current = join(database, 'CURRENT');
  if (!existsSync(current) || !/^MANIFEST-\d+\n$/.test(readFileSync(current, 'latin1')))
    throw new LedgerDamagedError(`${current} names no manifest`);
}

const ways: Record<OpeningWay, () => Promise<void>> = {
  asItIs: () => open(database, true),
  whileInUse: () => {
    requireManifestName();
    copyConsistently(database, copy);
    return open(copy, false);
  },
  // A repair only reads and renames the files that it finds, so hard links keep the originals safe.
  repaired: async () => {
    mkdirSync(copy, { mode: 0o700 });
    for (const name of existsSync(database) ? readdirSync(database) : [])
      if (/^\d+\.(ldb|sst|log)$/.test(name)) linkSync(join(database, name), join(copy, name));
    // After a failed repair, the copy does not open.
    await (engine === 'rocksdb' ? repairRocksDb(copy) : repairLevelDb(copy)).catch(() => undefined);
    // What the repair has set aside is of no use, and LevelDB's private copy takes no directories.
    rmSync(join(copy, 'lost'), { recursive: true, force: true });
    await open(copy, true);
  },
};

try {
  await ways[way]();
  process.stdout.write('opens');
} catch (error) {
  process.stdout.write(DAMAGE_CODES.includes(codeOf(error)) ? 'damaged' : messageOf(error));
}
endProcess(0);
