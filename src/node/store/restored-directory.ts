/**
 * Creates a data directory that starts with restored contents. The contents are built in the subdirectory `restoring/` and moved up once
 * complete, the file VERSION last. Until then no node starts there, and a repeated restore begins from scratch. The directory gets a new
 * random id (`incarnation`), so Raft does not credit it with entries that the original node acknowledged.
 */

import { existsSync } from 'node:fs';
import { rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDirectory, syncDirectory } from '#platform/files/atomic-file.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import { listDirectory } from './backup/files.js';
import {
  mayPrecedeNode,
  openDataDirectory,
  type DataDirectory,
  type OpenDirectoryOptions,
} from './data-directory.js';
import { layoutOf, unusable } from './directory-files.js';
import { withLock } from './directory-lock.js';
import { StoreError } from './errors.js';

const STAGING_DIRECTORY = 'restoring';
const RESTORED_ENTRIES = ['identity', 'genesis', 'guard', 'witness', 'raft', 'ledger', 'documents'];
/**
 * An empty marker file: the directory has a member's name but is another incarnation. The other nodes would ignore it; the marker lets the
 * start explain why.
 */
const AWAITS_RECOVERY_FILE = 'awaits-recovery';

export interface RestoredOptions extends OpenDirectoryOptions {
  readonly awaitsRecovery: boolean;
}

/**
 * @param fill writes the contents, and must make them durable
 * @throws StoreError; the target is then left as empty as it was
 */
export async function createRestored(
  options: RestoredOptions,
  fill: (directory: DataDirectory) => Promise<void>,
): Promise<void> {
  const { path } = options;
  try {
    await makeDirectory(path);
    await requireEmpty(path);
    await withLock(layoutOf(path).lock, `${path} is in use by another process`, async () => {
      // Another process may have made it since this one looked.
      await requireEmpty(path);
      await clear(path);
      await build(options, fill).catch(async (error: unknown) => {
        await clear(path);
        throw error;
      });
      if (options.awaitsRecovery) await writeFile(join(path, AWAITS_RECOVERY_FILE), '', { mode: 0o600 });
      await moveUp(path);
    });
  } catch (error) {
    if (isDiskFull(error))
      throw new StoreError(
        'BACKUP_NO_ROOM',
        `the volume of ${path} is full`,
        'Make room, and restore again',
        error,
      );
    throw error instanceof Error && 'syscall' in error ? unusable(path, error) : error;
  }
}

async function requireEmpty(path: string): Promise<void> {
  const found = await listDirectory(path);
  const ofAttempt = found.includes(STAGING_DIRECTORY)
    ? [STAGING_DIRECTORY, AWAITS_RECOVERY_FILE, ...RESTORED_ENTRIES]
    : [];
  const foreign = found.filter((name) => !mayPrecedeNode(name) && !ofAttempt.includes(name));
  if (foreign.length > 0) {
    throw new StoreError(
      'DIRECTORY_NOT_EMPTY',
      `${path} holds ${foreign.includes('VERSION') ? 'a data directory' : foreign.slice(0, 3).join(', ')}`,
      'Nothing is overwritten, because it may be newer than the backup: stop the node, and move its files away',
    );
  }
  const { uid } = await stat(path);
  if (uid !== (process.getuid?.() ?? uid) && uid !== 0)
    throw unusable(path, new Error(`it belongs to user ${uid}; use sudo -u`));
}

/** The staging directory is removed last, because it marks the other entries as leftovers of a restore. */
async function clear(path: string): Promise<void> {
  for (const name of [...RESTORED_ENTRIES, AWAITS_RECOVERY_FILE, STAGING_DIRECTORY])
    await rm(join(path, name), { recursive: true, force: true });
}

async function build(
  options: OpenDirectoryOptions,
  fill: (directory: DataDirectory) => Promise<void>,
): Promise<void> {
  const directory = await openDataDirectory({ ...options, path: join(options.path, STAGING_DIRECTORY) });
  await makeDirectory(directory.directory.documents);
  try {
    await fill(directory);
  } catch (error) {
    // After a failed write the directory may never close.
    if (!isDiskFull(error)) await directory.close().catch(() => undefined);
    throw error;
  }
  await directory.close();
}

async function moveUp(path: string): Promise<void> {
  const move = (name: string): Promise<void> => rename(join(path, STAGING_DIRECTORY, name), join(path, name));
  for (const name of RESTORED_ENTRIES) await move(name);
  await syncDirectory(path);
  await move('VERSION');
  await syncDirectory(path);
  await rm(join(path, STAGING_DIRECTORY), { recursive: true, force: true });
}

/** @throws StoreError DIRECTORY_AWAITS_RECOVERY */
export function requireRecovered(path: string): void {
  if (!existsSync(join(path, AWAITS_RECOVERY_FILE))) return;
  throw new StoreError(
    'DIRECTORY_AWAITS_RECOVERY',
    `${path} was restored from a backup under the name of a member, which may have voted and signed since`,
    'If every site has lost its data, carry out taad recover; otherwise empty it, and restore it as a new member (taactl node replace)',
  );
}

/** To be called once the recovery is durable. */
export async function markRecovered(path: string): Promise<void> {
  await rm(join(path, AWAITS_RECOVERY_FILE), { force: true });
  await syncDirectory(path);
}
