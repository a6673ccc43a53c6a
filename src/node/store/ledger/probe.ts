/**
 * Detects a ledger whose damage crashes the database engine. A damaged table can make an engine abort the whole process (it fails an
 * assertion), at every start, with no error that an operator could act on. So a marker file exists while the ledger is being opened. A
 * start that finds a leftover marker first opens the ledger in a child process: if that is aborted as well, the ledger is reported as
 * damaged.
 */

import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runInSubprocess } from './subprocess.js';
import type { DiskEngine } from '../engines/engine.js';

const markerPath = (ledger: string): string => join(ledger, 'opening');

/** Keeps the marker while `open` runs. An error that it throws removes the marker: only an abort leaves it. */
export async function withOpeningMarker<T>(ledger: string, open: () => Promise<T>): Promise<T> {
  // Best effort: if this write fails, a later step fails too and reports it.
  await writeFile(markerPath(ledger), '', { mode: 0o600 }).catch(() => undefined);
  try {
    return await open();
  } finally {
    await rm(markerPath(ledger), { force: true }).catch(() => undefined);
  }
}

/**
 * To be called before the ledger is opened.
 * @param ledger the directory of both databases
 * @param mayWrite whether the caller holds the directory's lock. LevelDB cannot be opened read-only, so it is probed only then
 * @throws LedgerDamagedError if the last process that opened it was aborted, and another one is as well
 */
export async function requireOpenable(ledger: string, engine: DiskEngine, mayWrite = false): Promise<void> {
  if ((engine === 'rocksdb' || mayWrite) && existsSync(markerPath(ledger)))
    await runInSubprocess('probe-process.js', 'opens the ledger', engine, ledger);
}
