/** Restricts a data directory to its owner's account, and to one process at a time. */

import { readdir, rm, rmdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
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
  const lock = await lockAt(location).catch((error: unknown) => {
    if (codeOf(error) !== 'STORAGE_LOCKED') throw error;
    throw new StoreError('DIRECTORY_LOCKED', busy, 'Wait until that has ended', error);
  });
  try {
    return await work();
  } finally {
    await lock.close();
  }
}

/**
 * As `withLock`, in a folder that holds only plain files, such as an archive. The files of the lock are removed while it is held, so they
 * are never those of the next writer. FUSE and NFS keep an open file under a hidden name until shortly after it is closed, and only then
 * can the folder of the lock go. A folder that stays is harmless.
 */
export async function withTemporaryLock<T>(
  location: string,
  busy: string,
  work: () => Promise<T>,
): Promise<T> {
  const removal = { isPending: false };
  const remove = () => rm(location, { recursive: true, force: true }).catch(() => (removal.isPending = true));
  try {
    return await withLock(location, busy, () => work().finally(remove));
  } finally {
    for (let attempt = 0; removal.isPending && attempt < 10; attempt++) {
      await delay(20 * attempt);
      removal.isPending = await rmdir(location).then(
        () => false,
        () => true,
      );
    }
  }
}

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
