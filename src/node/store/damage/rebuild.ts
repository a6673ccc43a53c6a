/**
 * Replaces a ledger that has a damaged file, while the node starts. Whatever is readable is copied into a new ledger, and the running node
 * fetches the rest (src/node/runtime/integrity). The old ledger stays until then, because it may hold the last copy of something.
 *
 *    ledger/rebuild     a file that requests a rebuild at the next start
 *    ledger.new/        the unfinished copy; after a crash the copy begins again
 *    ledger.damaged/    the old ledger; while it exists, the new one may lack values
 */

import { existsSync, writeFileSync } from 'node:fs';
import { mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { WitnessState } from '#audit/storage.js';
import { fullTiles } from '#audit/tiles.js';
import { messageOf } from '#base/thrown.js';
import { syncDirectory } from '#platform/files/atomic-file.js';
import { ledgerDatabases, type DirectoryLayout } from '../directory-files.js';
import { LedgerDamagedError, StorageFailedError, StoreError } from '../errors.js';
import {
  createLedger,
  discardLedger,
  finishLedgerMove,
  ledgerPathForEngine,
  requireSpaceForMove,
} from '../ledger/directory.js';
import type { OpenLedger } from '../ledger/store.js';
import { runInSubprocess } from '../ledger/subprocess.js';
import type { OwnDirectory } from '../ledger/successor-ledger.js';
import { promisifyCall } from '../promisify.js';
import { withReadableDatabases } from './opening.js';

/** What a node learns about damage while its ledger is opened. */
export interface DamageListener {
  /** One of the newest values is unusable, but the node can run. */
  readonly tolerated: () => void;
  readonly rebuilding: (cause: string) => void;
  readonly notRebuilt: (why: string) => void;
}

type Directory = Pick<OwnDirectory, 'layout' | 'identity' | 'guard' | 'witness'>;

/** One damaged table can abort the engine once for each of its values. */
const MAX_ABORTS = 2_000;

const requestPath = ({ ledger }: DirectoryLayout): string => join(ledger, 'rebuild');
const damagedPath = ({ ledger }: DirectoryLayout): string => `${ledger}.damaged`;

export const isRebuildRequested = (layout: DirectoryLayout): boolean => existsSync(requestPath(layout));

/** Whether the ledger is a copy of a damaged one, and may still lack values. */
export const isSalvaged = (layout: DirectoryLayout): boolean => existsSync(damagedPath(layout));

export const removeDamagedLedger = (layout: DirectoryLayout): Promise<void> =>
  discardLedger(layout, damagedPath(layout));

/** Synchronous, because the process may be about to end. */
export function requestRebuild(layout: DirectoryLayout): void {
  try {
    writeFileSync(requestPath(layout), '', { mode: 0o600, flush: true });
  } catch {
    // The damage is found again, and so the request is repeated.
  }
}

/** Whether a fatal error came from a damaged table, as when LevelDB refuses writes after a failed compaction. */
export const isTableDamage = (error: Error): boolean =>
  error instanceof LedgerDamagedError ||
  (error instanceof StorageFailedError && /Corruption|\.ldb: Invalid argument/.test(error.what));

/** Why the ledger cannot be rebuilt now; null if it can. */
export async function rebuildObstacle(layout: DirectoryLayout): Promise<string | null> {
  if (isSalvaged(layout)) return `${damagedPath(layout)} is still needed from the last rebuild`;
  return requireSpaceForMove(layout, 'a second ledger does not fit').then(() => null, describe);
}

const describe = (error: unknown): string => (error instanceof StoreError ? error.what : messageOf(error));

/**
 * Opens the ledger, and rebuilds it first if that was requested or it is too damaged to open.
 * @param open leaves nothing open when it fails
 */
export async function openOrRebuild(
  directory: Directory,
  open: () => Promise<OpenLedger>,
  listener: DamageListener,
): Promise<OpenLedger> {
  let cause = 'a table of the ledger is damaged';
  try {
    if (!isRebuildRequested(directory.layout)) return await open();
  } catch (error) {
    if (!(error instanceof LedgerDamagedError)) throw error;
    cause = error.what;
  }
  listener.rebuilding(cause);
  const copy = `${directory.layout.ledger}.new`;
  await rm(copy, { recursive: true, force: true });
  const failure =
    (await rebuildObstacle(directory.layout)) ?? (await salvage(directory, copy).then(() => null, describe));
  if (failure === null) await exchange(directory, copy);
  else {
    await rm(copy, { recursive: true, force: true });
    listener.notRebuilt(failure);
  }
  return open();
}

const salvage = (directory: Directory, copy: string): Promise<void> =>
  withReadableDatabases(directory.layout.ledger, directory.identity.engine, (sources) =>
    copyReadable(directory, sources, copy),
  );

async function copyReadable(
  { identity, witness }: Directory,
  sources: readonly (string | null)[],
  copy: string,
): Promise<void> {
  await mkdir(copy, { mode: 0o700 });
  await createLedger(copy, identity);
  const cosigned = await promisifyCall<WitnessState | null>((done) => witness.load(done));
  const stepFile = join(copy, 'step');
  const args = [
    ...sources.map((path) => path ?? ''),
    copy,
    String(fullTiles(cosigned?.size ?? 0, 0)),
    stepFile,
  ];
  for (let step = 0, aborts = 0; ; aborts++) {
    try {
      const outcome = await runInSubprocess(
        '../damage/salvage-process.js',
        'reads the ledger',
        identity.engine,
        ...args,
        String(step),
      );
      if (outcome === 'done') break;
      throw new Error(outcome || 'the process that copies it was killed');
    } catch (error) {
      if (!(error instanceof LedgerDamagedError) || aborts === MAX_ABORTS || !existsSync(stepFile))
        throw error;
      // A compaction in the background can abort any step, so a step is skipped only if it was the first of its process.
      step = Math.max(step + 1, Number(await readFile(stepFile, 'utf8')));
    }
  }
  await rm(stepFile);
  for (const path of [...ledgerDatabases(copy), copy]) await syncDirectory(path);
}

/** After a crash, either the old ledger is still in place, or `finishLedgerMove` finds the complete copy. */
async function exchange({ layout, identity, guard }: Directory, copy: string): Promise<void> {
  const complete = ledgerPathForEngine(layout, identity.engine);
  await discardLedger(layout, complete);
  await rename(copy, complete);
  await syncDirectory(layout.path);
  // The snapshot of the copy may be older than the one that was durable.
  await guard.save({ ledgerIndex: 0 });
  await rename(layout.ledger, damagedPath(layout));
  await finishLedgerMove(layout, identity);
}
