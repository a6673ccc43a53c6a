/** A private temporary directory that is removed after the work, also when a signal ends the process. */

import { tmpdir } from 'node:os';
import { openScratch, StoreError, type Scratch } from '#node/store/index.js';

/**
 * @param stopWriters stops anything that may still write there, before the directory is removed
 * @throws StoreError DIRECTORY_UNUSABLE
 */
export async function withScratch<T>(
  prefix: string,
  work: (directory: string) => Promise<T>,
  stopWriters?: () => void,
): Promise<T> {
  const { directory, remove } = createScratch(prefix, stopWriters);
  try {
    return await work(directory);
  } finally {
    remove();
  }
}

function createScratch(prefix: string, stopWriters?: () => void): Scratch {
  try {
    return openScratch(prefix, undefined, stopWriters);
  } catch (cause) {
    throw new StoreError(
      'DIRECTORY_UNUSABLE',
      `no private directory can be made in ${tmpdir()}: ${(cause as Error).message}`,
      'Name a writable directory that has room for a copy: TMPDIR=DIRECTORY',
      cause,
    );
  }
}
