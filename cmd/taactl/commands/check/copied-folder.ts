/** Reads a local copy of a TAA's published folder, so that `--evidence` can name the folder instead of each evidence file. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { EVIDENCE_ENDING, GENESIS_NAME } from '#evidence/published/names.js';
import { usageError } from '#operations/cluster-client/errors.js';

export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();

/** macOS leaves `._NAME` beside each file on a USB stick. */
const evidenceNamesIn = (folder: string): string[] =>
  readdirSync(folder).filter((name) => name.endsWith(EVIDENCE_ENDING) && !name.startsWith('.'));

export const holdsEvidenceFiles = (folder: string): boolean => evidenceNamesIn(folder).length > 0;

/** The hourly lists are left out, because a check seeks them beside each evidence file. @throws CliError */
export function evidenceFilesIn(folder: string): readonly string[] {
  const names = evidenceNamesIn(folder);
  if (names.length === 0)
    throw usageError(
      `--evidence ${folder} holds no file named NAME${EVIDENCE_ENDING}, and no CRL; give a copy of the TAA's published folder or a folder of CRLs, or give an archive or a backup with --data-dir`,
    );
  return names.sort().map((name) => join(folder, name));
}

/** Anybody can make a genesis, so these count only with their fingerprints. */
export const genesesInFolders = (folders: readonly string[]): readonly string[] =>
  folders.map((folder) => join(folder, GENESIS_NAME)).filter((path) => existsSync(path));
