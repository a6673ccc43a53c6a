/** Finds a node's data directory, and makes the private copy on which an offline verification opens the databases. */

import { closeSync, cpSync, linkSync, mkdirSync, openSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isArchive } from '#node/store/archive/reader.js';
import { isBackup, StoreError } from '#node/store/index.js';

/** @throws StoreError DIRECTORY_NOT_FOUND, DIRECTORY_UNUSABLE */
export function requireDataDirectory(path: string): void {
  // Either file shows that it is, or was, a data directory.
  if (exists(join(path, 'VERSION')) || exists(join(path, 'identity')) || isBackup(path)) return;
  if (isArchive(path))
    throw new StoreError(
      'DIRECTORY_NOT_FOUND',
      `${path} is an archive, which has the log but not the state of a node`,
      'Verify it with taactl archive verify; this command needs a backup or a data directory',
    );
  throw new StoreError(
    'DIRECTORY_NOT_FOUND',
    `${path} is not a data directory`,
    'Name the directory that holds VERSION, identity, raft and ledger, or one that taad backup wrote',
  );
}

/** A directory that this account may not enter must not be reported as missing. @throws StoreError DIRECTORY_UNUSABLE */
function exists(file: string): boolean {
  try {
    return statSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    if (!isForbidden(error)) return false;
    throw notReadable(file, error);
  }
}

const isForbidden = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === 'EACCES';

const notReadable = (file: string, cause: unknown): StoreError =>
  new StoreError(
    'DIRECTORY_UNUSABLE',
    `this account may not read ${file}`,
    'Run this as the account that owns it (sudo -u), or give a copy of it to yours (sudo chown -R)',
    cause,
  );

/** The index is copied before the tree, so that with a running node the tree is newer and holds everything that the index refers to. */
const databases = ['raft', 'ledger/index', 'ledger/tree'];
const files = ['VERSION', 'identity', 'genesis', 'guard', 'witness'];

/**
 * Tables never change once written, so hard links suffice on the same volume; everything else is copied. The work is synchronous, because
 * this process has nothing else to do and waking a thread costs more than each step.
 * @throws StoreError DIRECTORY_UNUSABLE for a file that this account may not read; if skipped, it would look lost
 */
export function copyInto(copy: string, path: string): void {
  for (const name of files) {
    if (exists(join(path, name))) copyOne(join(path, name), join(copy, name));
  }
  for (const database of databases) {
    const from = join(path, database);
    if (!exists(from)) continue;
    const to = join(copy, database);
    mkdirSync(to, { mode: 0o700, recursive: true });
    for (const name of namesIn(from)) {
      if (name === 'LOCK') continue;
      const source = join(from, name);
      const target = join(to, name);
      if (!/\.(ldb|sst)$/.test(name) || !tryLink(source, target)) copyOne(source, target);
    }
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    throw isForbidden(error) ? notReadable(directory, error) : error;
  }
}

function copyOne(source: string, target: string): void {
  try {
    cpSync(source, target, { recursive: true });
  } catch (error) {
    throw isForbidden(error) ? notReadable(source, error) : error;
  }
}

function tryLink(source: string, target: string): boolean {
  try {
    // The owner can link even a file that it may not read.
    closeSync(openSync(source, 'r'));
    linkSync(source, target);
    return true;
  } catch {
    return false;
  }
}
