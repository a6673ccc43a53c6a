/** Writes the local files, such as a passphrase, that a node or a person needs for enrolment. Every step can be repeated after an interruption. */

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { writeKeepingMode } from '#platform/files/atomic-file.js';
import { makeDirectorySync } from '#platform/files/new-file.js';
import { readPassphrase, writeSecretFile } from '#platform/pki/key-store.js';
import { usageError } from '../../cluster-client/errors.js';

/** Root could write there, but would leave keys that their holder cannot read. @throws CliError usage */
export function requireOwnDirectory(directory: string): void {
  const owner = statSync(directory, { throwIfNoEntry: false })?.uid ?? 0;
  if (owner !== 0 && owner !== (process.getuid?.() ?? owner))
    throw usageError(
      `${directory} belongs to user ${owner}; run this as that user, which for a node is "sudo -u taad taactl …"`,
    );
}

/** Reads the passphrase in a file. If there is no such file, a random passphrase is written to it first. */
export function ensurePassphrase(file: string): Uint8Array {
  if (!existsSync(file)) {
    makeDirectorySync(dirname(file));
    writeSecretFile(file, `${randomBytes(32).toString('base64')}\n`);
  }
  return readPassphrase(file);
}

/** Writes a file that holds no secret, unless it has these contents already. @returns whether it was written */
export async function updatePublicFile(file: string, contents: string | Uint8Array): Promise<boolean> {
  const bytes = Buffer.from(contents);
  if (existsSync(file) && readFileSync(file).equals(bytes)) return false;
  makeDirectorySync(dirname(file));
  await writeKeepingMode(file, bytes, 0o644);
  return true;
}
