/**
 * Writes files and creates directories so that they survive a crash or a power failure. A reader sees the
 * whole old file or the whole new file, never a part.
 *
 * A write has four steps: write a temporary file, fsync it, rename it to its final name, and fsync the
 * directory. A crash before the rename leaves the old file, and a temporary file that the next write
 * replaces. A crash after the rename leaves the new file.
 */

import { mkdir, open, rename, stat, unlink, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Suffix of the temporary file. A leftover from a crash is never read, and the next write replaces it. */
export const TEMPORARY_SUFFIX = '.new';

/** @param mode permission bits; the default is readable by the owner only */
export async function writeFileAtomically(path: string, bytes: Uint8Array, mode = 0o600): Promise<void> {
  const temporary = `${path}${TEMPORARY_SUFFIX}`;
  const file = await openNew(temporary, mode);
  try {
    try {
      await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    // On a full disk the partial file would use up the remaining space.
    await unlink(temporary).catch(() => undefined);
    throw withPath(error, path);
  }
  await syncDirectory(dirname(path));
}

/** Node names no file in the error of a write to a descriptor, but a message about a full disk must. */
export function withPath(error: unknown, path: string): unknown {
  if (error instanceof Error) (error as NodeJS.ErrnoException).path ??= path;
  return error;
}

async function openNew(path: string, mode: number): Promise<FileHandle> {
  try {
    return await open(path, 'wx', mode);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'EEXIST')) throw error;
    // A temporary file from a crash could have other permissions or be a link, so remove it instead of
    // writing to it.
    await unlink(path);
    return open(path, 'wx', mode);
  }
}

/**
 * Creates a directory and its missing parents, and syncs the parent of each new directory. Until then, a
 * power failure could undo the creation.
 *
 * The function creates one level at a time, because `mkdir` with `recursive` loops for ever where no
 * directory can be created, as below /proc (seen with Node 20).
 */
export async function makeDirectory(path: string): Promise<void> {
  // Sync in parallel: the disk can combine the syncs, whereas sequential ones would each wait for it.
  await Promise.all((await makeLevels(path)).map(syncDirectory));
}

/** @returns the directories in which a subdirectory was created */
async function makeLevels(path: string): Promise<readonly string[]> {
  if (await isDirectory(path)) return [];
  const parent = dirname(path);
  const above = parent === path ? [] : await makeLevels(parent);
  try {
    await mkdir(path, { mode: 0o700 });
  } catch (error) {
    // Another process may have created it in the meantime.
    if (await isDirectory(path)) return above;
    throw error;
  }
  return [...above, parent];
}

const isDirectory = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );

/** Makes creations, renames and removals in a directory durable. */
export async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open directories and needs no sync of them.
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
