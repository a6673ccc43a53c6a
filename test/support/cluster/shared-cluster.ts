/**
 * Starts one cluster for all files of test/slow/cluster/shared, which run in one process. Their tests must leave every node running, give their
 * devices and people names of their own, and not assume that the log holds nothing else.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-shared-'));

/** Set before the first test begins. */
export let cluster: LabCluster;

/** Makes a folder for one test file. @returns the function that names a path in it */
export function newFolder(): (name: string) => string {
  const folder = mkdtempSync(join(directory, 'files-'));
  return (name) => join(folder, name);
}

test.before(async () => {
  cluster = await LabCluster.start({ directory: join(directory, 'cluster'), policy: LAB_POLICY });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});
