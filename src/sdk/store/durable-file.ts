/** Durable files for the store of the SDK: when a function returns or resolves, its effect survives a power failure. */

import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeDirectory, syncDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { makeDirectorySync } from '#platform/files/new-file.js';

/** The probe is as large as a receipt, because a full disk may still have space for an empty file. */
const PROBE_BYTES = 16_384;

/** Also creates the directories above the file. */
export async function writeDurably(file: string, bytes: Uint8Array): Promise<void> {
  await makeDirectory(dirname(file));
  await writeFileAtomically(file, bytes);
}

/**
 * Creates the directory if it is missing, then writes and removes a file in it, to detect a full or read-only disk. No sync is needed:
 * disks report lack of space at `write`, and file servers at `close`. @throws the system's error if that fails
 */
export function probeDirectory(directory: string): void {
  makeDirectorySync(directory);
  const file = join(directory, '.probe.tmp');
  const handle = openSync(file, 'w', 0o600);
  try {
    writeFileSync(handle, new Uint8Array(PROBE_BYTES));
  } finally {
    closeSync(handle);
    rmSync(file, { force: true });
  }
}

/** A missing file is no error. */
export async function removeDurably(file: string): Promise<void> {
  try {
    await unlink(file);
  } catch (error) {
    if (!isMissing(error)) throw error;
  }
  await syncDirectory(dirname(file));
}

export const isMissing = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && error.code === 'ENOENT';

/** For `catch`. */
export function nullIfMissing(error: unknown): null {
  if (isMissing(error)) return null;
  throw error;
}
