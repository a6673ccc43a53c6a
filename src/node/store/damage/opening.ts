/**
 * Makes a readable copy of a ledger database that does not open because its list of tables (`CURRENT`, `MANIFEST`) is damaged or a listed
 * table is lost. All work is done on hard links in `ledger/trial/`, which is removed before and after each use.
 */

import { mkdir, readdir, rm, unlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ledgerDatabases } from '../directory-files.js';
import type { DiskEngine } from '../engines/engine.js';
import { LedgerDamagedError } from '../errors.js';
import { runInSubprocess } from '../ledger/subprocess.js';

export type OpeningWay = 'asItIs' | 'whileInUse' | 'repaired';

const trialPath = (ledger: string): string => join(ledger, 'trial');
const copyOf = (database: string): string => join(trialPath(join(database, '..')), basename(database));

/** @throws if the cause is not damage, but a lock, a permission or a lack of space or memory */
async function opens(engine: DiskEngine, way: OpeningWay, database: string): Promise<boolean> {
  const args = [engine, way, database, copyOf(database)] as const;
  try {
    const outcome = await runInSubprocess('../damage/open-process.js', 'opens the ledger', ...args);
    if (outcome === 'opens' || outcome === 'damaged') return outcome === 'opens';
    throw new Error(outcome || `the process that opens ${database} was killed`);
  } catch (error) {
    if (error instanceof LedgerDamagedError) return false;
    throw error;
  }
}

async function withTrialDirectory<T>(ledger: string, work: () => Promise<T>): Promise<T> {
  const remove = async (): Promise<void> => {
    // One file at a time: thousands of removals at once would keep the syncs of a running node waiting.
    for (const copy of ledgerDatabases(trialPath(ledger)))
      for (const name of await readdir(copy).catch(() => []))
        await unlink(join(copy, name)).catch(() => undefined);
    await rm(trialPath(ledger), { recursive: true, force: true });
  };
  await remove();
  await mkdir(trialPath(ledger), { mode: 0o700 });
  return work().finally(remove);
}

/**
 * Runs `work` with the places from which tree and index can be read: the database itself, or else a copy for which the engine has listed
 * the intact tables anew. Null stands for a database of which nothing can be read.
 */
export function withReadableDatabases(
  ledger: string,
  engine: DiskEngine,
  work: (databases: readonly (string | null)[]) => Promise<void>,
): Promise<void> {
  return withTrialDirectory(ledger, async () => {
    const readable: (string | null)[] = [];
    for (const database of ledgerDatabases(ledger)) {
      if (await opens(engine, 'asItIs', database)) readable.push(database);
      else readable.push((await opens(engine, 'repaired', database)) ? copyOf(database) : null);
    }
    await work(readable);
  });
}

/** A running engine never reads its list of tables again. @returns the database that the next start could not open, or null */
export async function unopenableDatabase(ledger: string, engine: DiskEngine): Promise<string | null> {
  for (const database of ledgerDatabases(ledger)) {
    const attempt = (): Promise<boolean> =>
      withTrialDirectory(ledger, () => opens(engine, 'whileInUse', database));
    // RocksDB begins a new list now and then, which can spoil one copy.
    if (!(await attempt()) && !(await attempt())) return database;
  }
  return null;
}
