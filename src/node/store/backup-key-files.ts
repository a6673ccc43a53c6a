/** Verifies the copies of keys in a backup (`keys/NODE/`) against their checksums. It needs no passphrase. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { verifyChecksums, type DamagedFile } from '#platform/files/checksums.js';
import { listDirectory } from './backup/files.js';

export interface KeyFileReport {
  /** With names that are relative to the backup: `keys/tokyo/log.key`. */
  readonly damaged: readonly DamagedFile[];
  /** Directories such as `keys/tokyo` with files that have no checksum: an earlier release, or an interrupted run, wrote them. */
  readonly unverified: readonly string[];
}

/** People and their file managers leave files beside the folders of the nodes. */
export const keyDirectoriesIn = async (path: string): Promise<readonly string[]> =>
  (await listDirectory(join(path, 'keys'))).filter((name) =>
    statSync(join(path, 'keys', name)).isDirectory(),
  );

export async function verifyKeyFiles(path: string): Promise<KeyFileReport> {
  const damaged: DamagedFile[] = [];
  const unverified: string[] = [];
  for (const node of await keyDirectoriesIn(path)) {
    const directory = `keys/${node}`;
    const names = (await listDirectory(join(path, directory))).filter((name) =>
      /^\w+\.(key|pub|crt)$/.test(name),
    );
    const found = verifyChecksums(join(path, directory));
    damaged.push(...found.damaged.map(({ name, problem }) => ({ name: `${directory}/${name}`, problem })));
    if (found.damaged.length === 0 && names.some((name) => !found.checksums.has(name)))
      unverified.push(directory);
  }
  return { damaged, unverified };
}

export const COPY_KEYS_AGAIN =
  'at that node, run taad backup with --keys-passphrase-file FILE to copy its keys again';

/** One sentence with the remedy; null if no file is damaged. */
export const keyDamageText = (path: string, { damaged }: KeyFileReport): string | null =>
  damaged.length === 0
    ? null
    : `${damaged.map(({ name, problem }) => `${join(path, name)} ${problem}`).join('; ')}; ${COPY_KEYS_AGAIN}`;
