/** Provides a folder on a disk whose syncs are slow, and whose power a test can cut at any moment. Only one test at a time may use this helper. */

import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { directoryFor } from './directory-for.js';
import { UnsyncedFiles, writeFolder, type FolderState } from './node/store/unsynced-files.js';

/** Long enough that a caller who does not wait for a sync is ahead of that sync. */
const SYNC_MS = 5;

export interface SlowDisk {
  /** @returns a new folder with only what has been synced until now */
  afterPowerCut(): string;
}

/** Everything that the folder holds now counts as synced. */
export function slowDisk(t: ExecutionContext, folder: string, syncMs = SYNC_MS): SlowDisk {
  const disk = new UnsyncedFiles(folder);
  const stopFollowing = disk.follow({ syncMs });
  t.teardown(() => {
    stopFollowing();
    disk.close();
  });
  const copies = directoryFor(t, 'taa-after-cut-');
  let cuts = 0;
  return {
    afterPowerCut() {
      cuts += 1;
      const copy = join(copies, String(cuts));
      writeFolder(copy, disk.synced);
      return copy;
    },
  };
}

/**
 * Cuts the power as soon as `work` has ended.
 * @returns the files that the cut loses, changes or brings back
 * @throws if `work` has changed no file, because the test would then prove nothing
 */
export async function lostInPowerCut(
  t: ExecutionContext,
  folder: string,
  work: () => unknown,
): Promise<readonly string[]> {
  const before = filesIn(folder);
  const disk = slowDisk(t, folder);
  await work();
  const afterCut = filesIn(disk.afterPowerCut());
  const present = filesIn(folder);
  if (differingNames(before, present).length === 0) throw new Error('the work has changed no file');
  return differingNames(present, afterCut);
}

function filesIn(folder: string): FolderState {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  return new Map(files.map((name) => [name, readFileSync(join(folder, name))]));
}

function differingNames(one: FolderState, other: FolderState): readonly string[] {
  const names = new Set([...one.keys(), ...other.keys()]);
  return [...names].filter((name) => one.get(name)?.toString('hex') !== other.get(name)?.toString('hex'));
}
