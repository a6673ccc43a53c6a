/** Writes the permanent output files of a command: keys, certificates, evidence. Existing files are never overwritten. */

import type { KeyObject } from 'node:crypto';
import { existsSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { protectKey } from '#platform/pki/key-protection.js';
import { writeSecretFile } from '#platform/pki/key-store.js';
import { makeDirectorySync, writeNewFile } from '#platform/files/new-file.js';

/** The file exists already: keys and certificates are never overwritten. */
export class FileExistsError extends Error {
  override readonly name = 'FileExistsError';
  readonly code = 'FILE_EXISTS';
}

/** @throws FileExistsError */
export function refuseExisting(files: readonly string[]): void {
  const there = files.find((file) => existsSync(file));
  if (there !== undefined) throw existsError(there);
}

const existsError = (file: string): FileExistsError =>
  new FileExistsError(`${file} exists and is not overwritten; choose another directory or name`);

export type NewFile =
  | { readonly file: string; readonly contents: string | Uint8Array }
  /** A key reference, which is as private as a key file. */
  | { readonly file: string; readonly reference: string }
  | { readonly file: string; readonly key: KeyObject; readonly passphrase: Uint8Array | null };

/**
 * Writes all files in this order, or none: files left over after a full disk would block the next attempt.
 * @param directory created if it does not exist, with its parents
 * @throws FileExistsError
 */
export function writeTogether(files: readonly NewFile[], directory?: string): void {
  const undo: (() => void)[] = [];
  try {
    if (directory !== undefined) undo.push(...makeDirectory(directory));
    for (const made of files) {
      if ('key' in made) writeSecretFile(made.file, protectKey(made.key, made.passphrase));
      else if ('reference' in made) writeSecretFile(made.file, made.reference);
      else writeNewFile(made.file, made.contents, 0o644);
      undo.push(() => unlinkSync(made.file));
    }
  } catch (error) {
    for (const step of undo.reverse()) step();
    const { code, path } = error as NodeJS.ErrnoException;
    throw code === 'EEXIST' && path !== undefined ? existsError(path) : error;
  }
}

/** @returns functions that remove what was made, the outermost directory first */
function makeDirectory(path: string): readonly (() => void)[] {
  let made: readonly string[];
  try {
    made = makeDirectorySync(path);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code !== 'EEXIST' && code !== 'ENOTDIR') throw cause;
    throw new FileExistsError(
      `${path} cannot be a directory, because a file has that name; choose another --out`,
      {
        cause,
      },
    );
  }
  return made.map((each) => () => {
    // Another run may have begun to write there.
    if (readdirSync(each).length === 0) rmdirSync(each);
  });
}
