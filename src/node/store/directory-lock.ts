/** Restricts a data directory to its owner's account, and to one process at a time. */

import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import { makeDirectory } from '#platform/files/atomic-file.js';
import { unusable, type DirectoryLayout } from './directory-files.js';
import { engineAt } from './engines/engine.js';
import { StoreError } from './errors.js';
import { openKeyValueStore, type KeyValueStore } from './engines/kv.js';

/** Root could open the directory, but would leave files in it that the node's own account cannot read. */
export async function requireOwnership({ path, identity }: DirectoryLayout): Promise<void> {
  const own = process.getuid?.();
  const { uid } = await stat(identity);
  if (own !== undefined && uid !== own) {
    throw unusable(
      path,
      new Error(
        `it belongs to user ${uid}, and this is user ${own}; use sudo -u, or sudo chown -R for a copy from another machine`,
      ),
    );
  }
}

/** Turns a failure to open the lock into an error that names the directory. */
export async function explainLockFailure<T>(layout: DirectoryLayout, opening: Promise<T>): Promise<T> {
  try {
    return await opening;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    if (error.code === 'STORAGE_OPEN_FAILED') {
      throw new StoreError(
        error.code,
        error.what,
        `${layout.lock} holds no data: make sure that no taad runs on this directory, empty it, and start again`,
        error,
      );
    }
    if (error.code !== 'STORAGE_LOCKED') throw error;
    throw new StoreError(
      'DIRECTORY_LOCKED',
      `${layout.path} is in use by another process`,
      'Stop the other node process first; two must never run on one data directory',
      error,
    );
  }
}

/**
 * Runs `work` while holding the lock of an empty database, which the system releases however the process ends.
 * @param busy the error message if another process holds the lock
 * @throws StoreError DIRECTORY_LOCKED
 */
export async function withLock<T>(location: string, busy: string, work: () => Promise<T>): Promise<T> {
  await makeDirectory(location);
  const lock = await takeLock(location, busy);
  try {
    return await work();
  } finally {
    await lock.close();
  }
}

/** As `withLock`, for a caller that closes the database itself. The location must exist. */
export const takeLock = (location: string, busy: string): Promise<KeyValueStore> =>
  lockAt(location).catch((error: unknown) => {
    if (codeOf(error) !== 'STORAGE_LOCKED') throw error;
    throw new StoreError('DIRECTORY_LOCKED', busy, 'Wait until that has ended', error);
  });

async function lockAt(location: string): Promise<KeyValueStore> {
  const open = async (): Promise<KeyValueStore> => openKeyValueStore(await engineAt('leveldb', location));
  try {
    return await open();
  } catch (error) {
    if (codeOf(error) !== 'STORAGE_OPEN_FAILED') throw error;
    // A full disk or a concurrent copy has left a partial database. It holds no data, so it is recreated.
    for (const name of await readdir(location)) if (name !== 'LOCK') await rm(join(location, name));
    return open();
  }
}
