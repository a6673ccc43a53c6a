/**
 * Manages the directory `ledger`: recreates it when it is missing, and swaps it when the ledger moves to another engine.
 *
 * During a move a second directory, named after its engine, lies beside it: `ledger.rocksdb` is the old ledger, `ledger.leveldb` a complete
 * copy. The file `identity` names the current engine. The steps are:
 *
 *    rename the old ledger → replace identity → rename the new ledger to `ledger`
 *
 * After a crash between two steps `ledger` is missing, and the right directory is the one named after the engine in `identity`.
 */

import { lstat, mkdir, readdir, realpath, rename, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import { syncDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import {
  encodeIdentity,
  ledgerDatabases,
  unusable,
  type DirectoryIdentity,
  type DirectoryLayout,
} from '../directory-files.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { StoreError } from '../errors.js';
import type { Guard } from '../raft-log/guard.js';
import { ALL_KEYS, openKeyValueStore, type Engine, type Operation } from '../engines/kv.js';
import { INCARNATION_KEY } from '../raft-log/outline.js';
import { seal } from '../sealed-value.js';

/** The path of an engine's ledger during a move. */
export const ledgerPathForEngine = ({ ledger }: DirectoryLayout, engine: DiskEngine): string =>
  `${ledger}.${engine}`;

/** Completes a move that a crash interrupted. */
export async function finishLedgerMove(
  layout: DirectoryLayout,
  { engine }: DirectoryIdentity,
): Promise<void> {
  // Best effort: the leftovers only take space.
  await removeDiscarded(layout).catch(() => undefined);
  const beside = ledgerPathForEngine(layout, engine);
  if ((await isDirectory(layout.ledger)) || !(await isDirectory(beside))) return;
  await rename(beside, layout.ledger);
  await syncDirectory(layout.path);
}

/**
 * Renames the ledger aside and records another engine in `identity`. The caller puts the new ledger in place.
 * @returns the directory's new identity
 */
export async function switchEngine(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  engine: DiskEngine,
): Promise<DirectoryIdentity> {
  const moved = { ...identity, engine };
  if (await isDirectory(layout.ledger))
    await rename(layout.ledger, ledgerPathForEngine(layout, identity.engine));
  await syncDirectory(layout.path);
  await writeFileAtomically(layout.identity, encodeIdentity(moved));
  return moved;
}

const discarded = ({ ledger }: DirectoryLayout): string => `${ledger}.gone`;

/**
 * Removes a ledger whose records all exist elsewhere. It is renamed first, so that after a crash a half-removed ledger is not taken for a
 * complete one.
 */
export async function discardLedger(layout: DirectoryLayout, location: string): Promise<void> {
  if (!(await isDirectory(location))) return;
  await removeDiscarded(layout);
  await rename(location, discarded(layout));
  await syncDirectory(layout.path);
  await removeDiscarded(layout);
}

async function removeDiscarded(layout: DirectoryLayout): Promise<void> {
  const location = discarded(layout);
  // If the ledger is on its own volume, this path is a symbolic link.
  const there = await realpath(location).catch(() => location);
  await rm(there, { recursive: true, force: true });
  await rm(location, { recursive: true, force: true });
}

/** The space that new databases may need in addition to their values. */
const SPARE_BYTES = 64 << 20;

/**
 * A move needs space for two copies of the ledger. @returns the ledger's size in bytes @throws StoreError if a second copy would not fit
 */
export async function requireSpaceForMove(
  { path, ledger }: DirectoryLayout,
  occasion = 'the ledger moves to another storage engine',
): Promise<number> {
  const total = (await isDirectory(ledger)) ? await bytesIn(ledger) : 0;
  const { bavail, bsize } = await statfs(path);
  const free = bavail * bsize;
  const needed = total + SPARE_BYTES;
  const mib = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
  if (free >= needed) return total;
  throw new StoreError(
    'STORAGE_FAILED',
    `${occasion}: the new one needs ${mib(needed)} beside the old one, and ${mib(free)} are free on the volume of ${path}`,
    'Free space there, and start again; nothing has changed',
  );
}

async function bytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(directory, { recursive: true })) {
    const found = await stat(join(directory, name)).catch(() => null); // a running engine deletes files
    if (found?.isFile() === true) bytes += found.size;
  }
  return bytes;
}

/**
 * A missing ledger is not damage: it is a function of the log, and an operator has a damaged one rebuilt by moving it away. The witness
 * file still holds what was cosigned, so a rebuilt ledger cannot have a different history. If the log was trimmed, the node fetches a
 * snapshot and all records from its peers instead of replaying.
 */
export async function recreateLedger(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  guard: Guard,
): Promise<boolean> {
  if (await isDirectory(layout.ledger)) return false;
  // The ledger is built under another name and then renamed. A crash in between leaves it missing, and the next start tries again.
  const temporary = `${layout.ledger}.new`;
  await rm(temporary, { recursive: true, force: true });
  await mkdir(temporary, { mode: 0o700 });
  await createLedger(temporary, identity);
  await guard.save({ ledgerIndex: 0 });
  await rename(temporary, layout.ledger);
  await syncDirectory(layout.path);
  return true;
}

/** @throws StoreError if the path is something else, such as a link to an unmounted volume that may still hold a ledger */
export async function isDirectory(path: string): Promise<boolean> {
  try {
    await lstat(path);
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return false;
    throw unusable(path, error);
  }
  try {
    if ((await stat(path)).isDirectory()) return true;
  } catch (error) {
    throw unusable(path, error);
  }
  throw unusable(path, new Error('it is not a directory'));
}

export async function createLedger(location: string, identity: DirectoryIdentity): Promise<void> {
  for (const database of ledgerDatabases(location)) {
    await mkdir(database, { mode: 0o700 });
    await createDatabase(await engineAt(identity.engine, database), identity, []);
    await syncDirectory(database);
  }
  await syncDirectory(location);
}

export async function createDatabase(
  engine: Engine,
  { incarnation }: DirectoryIdentity,
  content: readonly Operation[],
): Promise<void> {
  const store = await openKeyValueStore(engine);
  try {
    const owner: Operation = {
      type: 'put',
      key: INCARNATION_KEY,
      value: seal(INCARNATION_KEY, incarnation),
    };
    await store.batch([owner, ...content], true);
    await store.compact(ALL_KEYS);
  } finally {
    await store.close();
  }
}
