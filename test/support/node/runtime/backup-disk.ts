/** Helpers for tests that cut the power of a backup's volume: they add data to the node, and track the backup's unsynced files. */

import type { ExecutionContext } from 'ava';
import { UnsyncedFiles } from '../store/unsynced-files.js';
import type { backupStage } from './backup-stage.js';

export type Stage = Awaited<ReturnType<typeof backupStage>>;

/** Two more bundles, a detached body and a document. @returns the size of the log */
export async function grow(stage: Stage, name: string): Promise<number> {
  stage.register(name);
  stage.document(`training of ${name}`);
  stage.records(512);
  stage.digest();
  await stage.commit();
  return stage.ledger.size;
}

export function watch(t: ExecutionContext, folder: string): UnsyncedFiles {
  const disk = new UnsyncedFiles(folder);
  t.teardown(() => disk.close());
  return disk;
}
