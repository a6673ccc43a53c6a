/** Builds a stopped test node whose ledger has four bundles of leaves. Starting the node rebuilds the ledger if a test has damaged it. */

import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { openDataDirectory, promisifyCall, type DataDirectory, type DiskEngine } from '#node/store/index.js';
import { backupStage } from '../runtime/backup-stage.js';

export async function stoppedNode(t: ExecutionContext, engine: DiskEngine) {
  const { node, data, records, commit } = await backupStage(t, { engine });
  records(1_100);
  await commit();
  await promisifyCall((done) => node.ledger.sync(done));
  await node.close();
  const failures: string[] = [];
  const damage = {
    tolerated: () => undefined,
    rebuilding: () => undefined,
    notRebuilt: (why: string) => failures.push(why),
  };
  const start = (): Promise<DataDirectory> => openDataDirectory({ ...node.identity, path: data, damage });
  return { layout: node.directory, tree: join(node.directory.ledger, 'tree'), start, failures };
}

export async function storedBundles(start: () => Promise<DataDirectory>): Promise<readonly boolean[]> {
  const node = await start();
  const bundles = await Promise.all([0, 1, 2, 3].map((index) => node.ledger.storedBundle(index)));
  await node.close();
  return bundles.map((bundle) => bundle !== null);
}
