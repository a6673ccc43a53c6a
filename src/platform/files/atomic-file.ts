/**
 * Writes files and creates directories so that they survive a crash or a power failure. A reader sees the
 * whole old file or the whole new file, never a part.
 *
 * A write has four steps: write a temporary file, fsync it, rename it to its final name, and fsync the
 * directory. A crash before the rename leaves the old file, and a temporary file that the next write
 * replaces. A crash after the rename leaves the new file.
 */

import { chmod, mkdir, open, rename, stat, unlink, type FileHandle } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { codeOf } from '#base/thrown.js';
import { NamedFileError } from './named-file.js';

/** Suffix of the temporary file. A leftover from a crash is never read, and the next write replaces it. */
export const TEMPORARY_SUFFIX = '.new';

const MAX_NAME_BYTES = 255;
const PUBLIC_FILE_MODE = 0o644;
const PUBLIC_DIRECTORY_MODE = 0o755;

/** @param mode permission bits, less the umask; the default is readable by the owner only */
export const writeFileAtomically = (path: string, bytes: Uint8Array, mode = 0o600): Promise<void> =>
  replace(path, bytes, mode);

/** Writes a file that a web server's account must read, whatever the umask and the mode of an earlier file. */
export const writePublicFile = (path: string, bytes: Uint8Array): Promise<void> =>
  replace(path, bytes, PUBLIC_FILE_MODE, (file) => unlessRefused(file.chmod(PUBLIC_FILE_MODE)));

/**
 * Writes a file that belongs to a user, who may have narrowed or widened access to an earlier one. A mode means nothing without its owner and
 * group, so they stay too, as far as this account may give them.
 * @param newMode for a file that does not exist yet, less the umask
 */
export async function writeKeepingMode(path: string, bytes: Uint8Array, newMode: number): Promise<void> {
  const earlier = await stat(path).catch(() => null);
  if (earlier === null) return replace(path, bytes, newMode);
  return replace(path, bytes, 0o600, async (file) => {
    await unlessRefused(file.chown(-1, earlier.gid));
    await unlessRefused(file.chmod(earlier.mode & 0o777));
    await unlessRefused(file.chown(earlier.uid, -1));
  });
}

/** @param setAccess runs before the file has its contents or its name */
async function replace(
  path: string,
  bytes: Uint8Array,
  mode: number,
  setAccess?: (file: FileHandle) => Promise<void>,
): Promise<void> {
  const temporary = temporaryPathOf(path);
  const file = await openNew(temporary, mode);
  try {
    try {
      await setAccess?.(file);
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

/** A name of 83 kanji fits a file system, but no longer does with the suffix. Its extension stays, by which readers know a leftover. */
function temporaryPathOf(path: string): string {
  const name = basename(path);
  if (Buffer.byteLength(name + TEMPORARY_SUFFIX) <= MAX_NAME_BYTES) return path + TEMPORARY_SUFFIX;
  const extension = /\.\w{1,16}$/.exec(name)?.[0] ?? '';
  return join(dirname(path), hexOf(sha256(bytesOf(name))) + extension + TEMPORARY_SUFFIX);
}

/** A medium with FAT and many network drives have no modes, only root gives a file away, and a container may lack the owner's id. */
export async function unlessRefused(change: Promise<void>): Promise<void> {
  try {
    await change;
  } catch (error) {
    if (!['EPERM', 'EACCES', 'EINVAL', 'ENOTSUP', 'ENOSYS'].includes(codeOf(error))) throw error;
  }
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
 * directory can be created, as below /proc (seen with Node 26.10).
 */
export async function makeDirectory(path: string): Promise<void> {
  // Sync in parallel: the disk can combine the syncs, whereas sequential ones would each wait for it.
  await Promise.all((await makeLevels(path)).map(syncDirectory));
}

/**
 * Creates a directory that a web server's account can enter, whatever the umask. A directory that exists keeps its mode.
 * @param recursive also creates the missing parents in that way
 */
export async function makePublicDirectory(path: string, { recursive = false } = {}): Promise<void> {
  if (await isDirectory(path)) return;
  if (recursive && dirname(path) !== path) await makePublicDirectory(dirname(path), { recursive });
  await mkdir(path).catch(async (error: unknown) => {
    // Another command may write into the same folder.
    if (await isDirectory(path)) return;
    throw codeOf(error) === 'EEXIST'
      ? new NamedFileError('ENOTDIR', path, 'is a file', 'name a directory', { cause: error })
      : error;
  });
  // Adding the bits keeps a set-group-ID bit that the directory has inherited.
  await unlessRefused(chmod(path, (await stat(path)).mode | PUBLIC_DIRECTORY_MODE));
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
