/**
 * The note that a node's safe was filled and read back. Filling needs no log and records nothing, so the next backup reports the copy. The
 * note lies beside the configuration, because the data directory may not exist yet.
 */

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bytesOf } from '../../base/bytes.js';
import { writeFileAtomically } from '../../files/atomic-file.js';
import { checksumOf } from '../../files/checksums.js';

export interface SafeNote {
  /** False if the log key is on a token without a spare. */
  readonly hasLogKey: boolean;
  /** The files that have changed since they were copied. */
  readonly changedFiles: readonly string[];
}

export interface FilledSafe {
  readonly node: string;
  readonly hasLogKey: boolean;
  /** `checksumAt` of each file that belongs into the safe, by path. */
  readonly checksums: Readonly<Record<string, string | null>>;
}

const noteFile = (configFile: string): string => join(dirname(configFile), 'safe-filled.json');

/** Null if the file cannot be read. */
export function checksumAt(file: string): string | null {
  try {
    return checksumOf(readFileSync(file));
  } catch {
    return null;
  }
}

export const writeSafeNote = (configFile: string, filled: FilledSafe): Promise<void> =>
  writeFileAtomically(noteFile(configFile), bytesOf(`${JSON.stringify(filled)}\n`));

/** Null if the note is missing or damaged, or was left by another node. */
export function readSafeNote(configFile: string, node: string): SafeNote | null {
  try {
    const filled = JSON.parse(readFileSync(noteFile(configFile), 'utf8')) as FilledSafe;
    // A file that this process cannot see, such as a credential of the node's unit, has not changed for that reason.
    const changed = Object.entries(filled.checksums).filter(
      ([file, sum]) => (checksumAt(file) ?? sum) !== sum,
    );
    return filled.node === node
      ? { hasLogKey: filled.hasLogKey, changedFiles: changed.map(([file]) => file) }
      : null;
  } catch {
    return null;
  }
}
