/**
 * Where a node's ledger lies: the directory `ledger`, made anew when it is missing, and exchanged when it moves to another engine.
 *
 * During a move a second one stands beside it, named after its engine: `ledger.rocksdb` is the old one, `ledger.leveldb` a copy that is
 * whole. The file `identity` says which engine counts, and is replaced in between:
 *
 *   old one renamed → identity → new one in its place
 *
 * So after a crash between any two of these steps `ledger` is missing, and the one that bears the name of the engine in `identity` is it.
 */

import { lstat, mkdir, readdir, realpath, rename, rm, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory, writeFileAtomically } from '../../files/atomic-file.js';
import {
  encodeIdentity,
  ledgerDatabases,
  unusable,
  type DirectoryIdentity,
  type DirectoryLayout,
} from '../directory-files.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { codeOf, StoreError } from '../errors.js';
import type { Guard } from '../raft-log/guard.js';
import { EVERYTHING, openKeyValueStore, type Engine, type Operation } from '../engines/kv.js';
import { INCARNATION_KEY } from '../raft-log/outline.js';
import { seal } from '../sealed-value.js';

/** Where the ledger stands beside `ledger` while it moves. */
export const ledgerBeside = ({ ledger }: DirectoryLayout, engine: DiskEngine): string =>
  `${ledger}.${engine}`;

/** Ends a move that a crash interrupted. */
export async function settleLedger(layout: DirectoryLayout, { engine }: DirectoryIdentity): Promise<void> {
  // Best effort: it only takes room.
  await removeDiscarded(layout).catch(() => undefined);
  const beside = ledgerBeside(layout, engine);
  if ((await isDirectory(layout.ledger)) || !(await isDirectory(beside))) return;
  await rename(beside, layout.ledger);
  await syncDirectory(layout.path);
}

/**
 * Puts the ledger aside, and has the directory name another engine. The caller puts the new one in its place.
 * @returns what the directory is from now on
 */
export async function putAside(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  engine: DiskEngine,
): Promise<DirectoryIdentity> {
  const moved = { ...identity, engine };
  if (await isDirectory(layout.ledger)) await rename(layout.ledger, ledgerBeside(layout, identity.engine));
  await syncDirectory(layout.path);
  await writeFileAtomically(layout.identity, encodeIdentity(moved));
  return moved;
}

const discarded = ({ ledger }: DirectoryLayout): string => `${ledger}.gone`;

/** Removes a ledger whose records are all elsewhere. It loses its name first: after a crash, half of one would pass for a whole one. */
export async function discardLedger(layout: DirectoryLayout, location: string): Promise<void> {
  if (!(await isDirectory(location))) return;
  await removeDiscarded(layout);
  await rename(location, discarded(layout));
  await syncDirectory(layout.path);
  await removeDiscarded(layout);
}

async function removeDiscarded(layout: DirectoryLayout): Promise<void> {
  const location = discarded(layout);
  // Where it stood on a volume of its own, a link is here.
  const there = await realpath(location).catch(() => location);
  await rm(there, { recursive: true, force: true });
  await rm(location, { recursive: true, force: true });
}

/** What new databases may take beside the values themselves. */
const SPARE_BYTES = 64 << 20;

/**
 * Until it has moved, a ledger stands there twice.
 * @returns the bytes that it takes @throws StoreError when a second one would not fit
 */
export async function requireRoom({ path, ledger }: DirectoryLayout): Promise<number> {
  const total = (await isDirectory(ledger)) ? await bytesIn(ledger) : 0;
  const { bavail, bsize } = await statfs(path);
  const [free, needed] = [bavail * bsize, total + SPARE_BYTES];
  const mib = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;
  if (free >= needed) return total;
  throw new StoreError(
    'STORAGE_FAILED',
    `the ledger moves to another storage engine: the new one needs ${mib(needed)} beside the old one, and ${mib(free)} are free on the volume of ${path}`,
    'Free space there, and start again; nothing has changed',
  );
}

async function bytesIn(directory: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(directory, { recursive: true })) {
    const found = await stat(join(directory, name));
    if (found.isFile()) bytes += found.size;
  }
  return bytes;
}

/**
 * A missing ledger is not damage: it is a function of the log, and moving a damaged one away is how an operator has it
 * rebuilt. The witness file still knows what was cosigned, so a rebuilt ledger cannot tell another history. Where
 * the log was trimmed, a replay from entry 1 is impossible: the node fetches a snapshot and all records from its peers.
 */
export async function recreateLedger(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  guard: Guard,
): Promise<boolean> {
  if (await isDirectory(layout.ledger)) return false;
  // Built beside and renamed into place: a crash in between leaves it missing, and the next start begins anew.
  const temporary = `${layout.ledger}.new`;
  await rm(temporary, { recursive: true, force: true });
  await mkdir(temporary, { mode: 0o700 });
  await createLedger(temporary, identity);
  await guard.save({ ledgerIndex: 0 });
  await rename(temporary, layout.ledger);
  await syncDirectory(layout.path);
  return true;
}

/** @throws StoreError when something else stands there: a link to a volume that is not mounted says nothing about what is on it */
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
  throw unusable(path, new Error('it is no directory'));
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
    await store.compact(EVERYTHING);
  } finally {
    await store.close();
  }
}
