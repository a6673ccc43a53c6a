/** What it costs to write a bundle into a new ledger, and into one with as many tables as the same build makes in ten years. */

import { rmSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DataDirectory } from '#node/store/index.js';
import { directoryOpenerOf } from '../../test/support/cluster/builds/other-builds.js';
import {
  bundleAt,
  bytesWritten,
  snapshotAfter,
  treeTablesOf,
  write,
} from '../../test/support/node/store/aged-ledger.js';
import { diskEngines } from '../../test/support/node/store/harness.js';
import type { Build } from '../support/builds.js';
import { print } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { padTables } from './padded-tables.js';

const BYTES_A_YEAR = 35e9;
/** Whole groups of merged tables. */
const NEW_BUNDLES = 6_144;
const MORE_BUNDLES = 1_024;

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** The engine merges tables on threads of its own. */
async function untilIdle(): Promise<void> {
  for (let before = -Infinity; cpuMs() - before > 5;) {
    before = cpuMs();
    await sleep(500);
  }
}

async function costOfBundles(node: DataDirectory, first: number, count: number) {
  await untilIdle();
  const msBefore = cpuMs();
  const bytesBefore = bytesWritten();
  for (let index = first; index < first + count; index++) await write(node.ledger, bundleAt(index));
  await untilIdle();
  const cost = {
    cpuMs: rounded((cpuMs() - msBefore) / count),
    writtenKB: rounded((bytesWritten() - bytesBefore) / 1000 / count),
  };
  await write(node.ledger, { snapshot: snapshotAfter(first + count) });
  await node.close();
  return cost;
}

export async function measureOldLedger(path: string, builds: readonly Build[], years: number): Promise<void> {
  for (const engine of diskEngines) {
    const open = async ({ root }: Build): Promise<DataDirectory> =>
      (await directoryOpenerOf(root))({
        path,
        engine,
        clusterId: 'aging.example',
        nodeId: 'n1',
        genesisBytes: new Uint8Array(1),
      });
    for (const build of builds) {
      const young = await costOfBundles(await open(build), 0, NEW_BUNDLES);
      const real = treeTablesOf(path).map((file) => ({ file, size: statSync(file).size }));
      const bytes = real.reduce((sum, { size }) => sum + size, 0);
      for (const other of builds.filter((one) => one !== build)) {
        const node = await open(other);
        await node.ledger.verifyAll().finally(() => node.close());
      }
      const distance = (file: string): number => Math.abs(statSync(file).size - bytes / real.length);
      const [model = ''] = treeTablesOf(path).toSorted((a, b) => distance(a) - distance(b));
      const tables = Math.round((real.length * years * BYTES_A_YEAR) / bytes);
      padTables(model, tables, bytes);
      const old = await costOfBundles(await open(build), NEW_BUNDLES, MORE_BUNDLES);
      print({
        bench: 'aging',
        part: 'tables',
        engine,
        build: build.name,
        tables,
        young,
        old,
        ratio: rounded(old.cpuMs / young.cpuMs),
      });
      rmSync(path, { recursive: true });
    }
  }
}
