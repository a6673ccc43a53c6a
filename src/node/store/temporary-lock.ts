/**
 * Locks a folder that otherwise holds only plain files, such as an archive or published evidence. The lock is
 * an empty database, which the system releases however the process ends, and which its holder removes.
 *
 * Several accounts may write the folder, such as a timer and root. So a lock gets the folder's owner, group
 * and mode before it is taken, and a lock that such an account cannot open is held by nobody.
 */

import { randomUUID } from 'node:crypto';
import { constants, type BigIntStats, type Stats } from 'node:fs';
import { lstat, open, readdir, rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { codeOf } from '#base/thrown.js';
import { makeDirectory, unlessRefused } from '#platform/files/atomic-file.js';
import { takeLock } from './directory-lock.js';
import type { KeyValueStore } from './engines/kv.js';

/** The file that LevelDB locks. The other files of the database mean nothing. */
const LOCK_FILE = 'LOCK';
/** An attempt fails if the last holder removes the lock at that moment. */
const MAX_ATTEMPTS = 20;
const { O_CREAT, O_DIRECTORY, O_NOFOLLOW, O_RDONLY, O_RDWR } = constants;

interface HeldLock {
  readonly database: KeyValueStore;
  readonly file: BigIntStats;
}

/**
 * @param busy the error message if another process holds the lock
 * @throws StoreError DIRECTORY_LOCKED
 */
export async function withTemporaryLock<T>(
  location: string,
  busy: string,
  work: () => Promise<T>,
): Promise<T> {
  const lock = await acquire(location, busy);
  try {
    return await work();
  } finally {
    await release(location, lock);
  }
}

async function acquire(location: string, busy: string): Promise<HeldLock> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await tryToAcquire(location, busy);
    } catch (error) {
      if (codeOf(error) === 'DIRECTORY_LOCKED' || attempt === MAX_ATTEMPTS) throw error;
    }
    await delay(attempt);
  }
}

async function tryToAcquire(location: string, busy: string): Promise<HeldLock> {
  const file = await prepare(location).catch(async (error: unknown) => {
    if (codeOf(error) === 'EACCES') await discard(location).catch(() => undefined);
    throw error;
  });
  const database = await takeLock(location, busy).catch(async (error: unknown) => {
    // A killed run of another account may have left files that this account cannot read.
    if (codeOf(error) !== 'DIRECTORY_LOCKED') await removeAllButLockFile(location).catch(() => undefined);
    throw error;
  });
  if (await isInPlace(location, file)) return { database, file };
  await database.close();
  throw new Error(`${location} was removed while it was being locked`);
}

/** Creates the lock's folder and file, unless they exist. @returns the file */
async function prepare(location: string): Promise<BigIntStats> {
  await makeDirectory(location);
  const around = await stat(dirname(location));
  const file = join(location, LOCK_FILE);
  // Windows cannot open a directory, and passes a folder's permissions on by itself.
  if (process.platform !== 'win32') await share(location, O_RDONLY | O_DIRECTORY, around, 0o777);
  await share(file, O_RDWR | O_CREAT, around, 0o666);
  return lstat(file, { bigint: true });
}

/** Follows no link, because the folder's owner could otherwise have root give any file away. */
async function share(path: string, flags: number, around: Stats, modeBits: number): Promise<void> {
  await using handle = await open(path, flags | O_NOFOLLOW, 0o600);
  const own = await handle.stat();
  if (own.isFile() && own.nlink > 1) return;
  await unlessRefused(handle.chown(-1, around.gid));
  await unlessRefused(handle.chmod(around.mode & modeBits));
  await unlessRefused(handle.chown(around.uid, -1));
}

/** Whoever may write a folder can rename what lies in it, but perhaps not empty it. */
async function discard(location: string): Promise<void> {
  const aside = `${location}.${randomUUID()}`;
  await rename(location, aside);
  await rm(aside, { recursive: true });
}

/** A lock on a file that has been removed keeps nobody out. */
async function isInPlace(location: string, file: BigIntStats): Promise<boolean> {
  const found = await lstat(join(location, LOCK_FILE), { bigint: true }).catch(() => null);
  return found?.dev === file.dev && found.ino === file.ino;
}

async function removeAllButLockFile(location: string): Promise<void> {
  for (const name of await readdir(location))
    if (name !== LOCK_FILE) await rm(join(location, name), { force: true });
}

/** The locked file goes last, so no file of the next holder is removed. Files that stay are harmless. */
async function release(location: string, { database, file }: HeldLock): Promise<void> {
  if (await isInPlace(location, file)) {
    await removeAllButLockFile(location).catch(() => undefined);
    await rm(join(location, LOCK_FILE)).catch(() => undefined);
  }
  await database.close();
  // FUSE and NFS keep an open file under a hidden name until shortly after it is closed.
  for (let attempt = 0; attempt < 10; attempt++) {
    await delay(20 * attempt);
    const failure = await rmdir(location).then(() => null, codeOf);
    if (failure === null || failure === 'ENOENT') return;
  }
}
