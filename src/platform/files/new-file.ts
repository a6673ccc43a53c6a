/** Synchronously creates files and directories. They are complete and durable on return, unless a function says otherwise. */

import {
  closeSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  renameSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { TEMPORARY_SUFFIX, withPath } from './atomic-file.js';

/**
 * On failure no partial file is left behind.
 * @throws system errors; EEXIST if the name is taken
 */
export function writeNewFile(file: string, contents: string | Uint8Array, mode: number): void {
  createSynced(file, contents, mode, () => syncDirectorySync(dirname(file)));
}

/** @param finish gives the file its lasting name. If that fails, the file is removed too */
function createSynced(file: string, contents: string | Uint8Array, mode: number, finish: () => void): void {
  const descriptor = openSync(file, 'wx', mode);
  try {
    try {
      // Continues after a partial write, which a nearly full disk may make.
      writeFileSync(descriptor, contents);
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
    finish();
  } catch (error) {
    unlinkSync(file);
    throw withPath(error, file);
  }
}

/** Synchronous version of `writeFileAtomically` in ./atomic-file.ts: after a crash, the file has either its old or its new contents. */
export function writeFileAtomicallySync(file: string, contents: string | Uint8Array, mode: number): void {
  replaceFileSync(file, contents, mode);
  syncDirectorySync(dirname(file));
}

/** Until the caller has synced the directory, a crash may bring back the old file, or none. One such sync serves many files. */
export function replaceFileSync(file: string, contents: string | Uint8Array, mode: number): void {
  const temporary = `${file}${TEMPORARY_SUFFIX}`;
  if (lstatSync(temporary, { throwIfNoEntry: false }) !== undefined) unlinkSync(temporary);
  createSynced(temporary, contents, mode, () => renameSync(temporary, file));
}

/**
 * Synchronous version of `makeDirectory` in ./atomic-file.ts. `mkdirSync` with `recursive` would never return where no directory can be
 * created, and only SIGKILL would end the program.
 * @returns the directories that were created, outermost first
 */
export function makeDirectorySync(path: string): readonly string[] {
  if (isDirectory(path)) return [];
  const parent = dirname(path);
  const above = parent === path ? [] : makeDirectorySync(parent);
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    // Another process may have created it in the meantime.
    if (isDirectory(path)) return above;
    throw error;
  }
  syncDirectorySync(parent);
  return [...above, path];
}

function isDirectory(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}

/** Synchronous version of `syncDirectory` in ./atomic-file.ts. */
export function syncDirectorySync(path: string): void {
  // Windows cannot open directories and needs no sync of them.
  if (process.platform === 'win32') return;
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}
