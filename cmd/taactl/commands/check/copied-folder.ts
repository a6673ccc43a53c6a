/** Reads a local copy of a TAA's published folder, so that `--evidence` can name the folder instead of each evidence file. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { EVIDENCE_ENDING, GENESIS_NAME } from '#evidence/published/names.js';
import { usageError } from '#operations/cluster-client/errors.js';

export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** The hourly lists are left out, because a check seeks them beside each evidence file. @throws CliError */
export function evidenceFilesIn(folder: string): readonly string[] {
  // macOS leaves `._NAME` beside each file on a USB stick.
  const names = readdirSync(folder).filter((name) => name.endsWith(EVIDENCE_ENDING) && !name.startsWith('.'));
  if (names.length === 0)
    throw usageError(
      `--evidence ${folder} holds no file named NAME${EVIDENCE_ENDING}; give a copy of the TAA's published folder, or give an archive or a backup with --data-dir`,
    );
  return names.sort().map((name) => join(folder, name));
}

/** Anybody can make a genesis, so these count only with their fingerprints. */
export const genesesInFolders = (folders: readonly string[]): readonly string[] =>
  folders.map((folder) => join(folder, GENESIS_NAME)).filter((path) => existsSync(path));
