/** Ages a test ledger quickly: makes the writes that a node would make for 100 TSAs that are audited each minute, without waiting between the writes. */

import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { LedgerSnapshot, LedgerStore, LedgerWrites } from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { ledgerDatabases } from '#node/store/directory-files.js';
import { engineAt } from '#node/store/engines/engine.js';
import { NO_KEYS, withStore } from '#node/store/engines/kv.js';
import { markerKey, putSealed, treeOperations } from '#node/store/ledger/values.js';
import { asked, openNode } from './harness.js';

const SYNC_SECONDS = 10;
const SYNCS_PER_BUNDLE = 5;
const SYNCS_PER_DIGEST = 60;
export const SECONDS_PER_BUNDLE = SYNC_SECONDS * SYNCS_PER_BUNDLE;

/** These take the space of compressed records, a checkpoint, and a snapshot at version 8. */
const LEAF = randomBytes(180);
const NOTE = randomBytes(700);
const STATE = new Uint8Array(550_000);

export const write = (ledger: LedgerStore, writes: Partial<LedgerWrites>): Promise<void> =>
  asked((done) => ledger.write({ bundles: [], tiles: [], bodies: [], checkpoints: [], ...writes }, done));

/** A bundle, and the tiles that become full with it. */
export function bundleAt(index: number): Pick<LedgerWrites, 'bundles' | 'tiles'> {
  const hashes = new Uint8Array(32 * TILE_WIDTH);
  const tiles = [0, 1, 2].map((level) => ({ level, index: (index + 1) / TILE_WIDTH ** level - 1, hashes }));
  return {
    bundles: [{ index, leaves: Array.from({ length: TILE_WIDTH }, () => LEAF) }],
    tiles: tiles.filter((tile) => Number.isInteger(tile.index)),
  };
}

export function snapshotAfter(bundles: number): LedgerSnapshot {
  const size = bundles * TILE_WIDTH;
  return { appliedIndex: size, appliedTime: 0n, size, edge: [], tail: [], state: STATE };
}

export async function addBodies(ledger: LedgerStore, megabytes: number): Promise<void> {
  const body = () => ({ hash: randomBytes(32), salt: randomBytes(16), bytes: new Uint8Array(100_000) });
  for (let n = 0; n < megabytes; n++) await write(ledger, { bodies: Array.from({ length: 10 }, body) });
}

/** Writes and syncs until the ledger has this many bundles. */
export async function ageLedger(ledger: LedgerStore, bundles: number): Promise<void> {
  for (let sync = 1; sync <= bundles * SYNCS_PER_BUNDLE; sync++) {
    const full = sync / SYNCS_PER_BUNDLE;
    const size = Math.floor(full * TILE_WIDTH);
    await write(ledger, {
      checkpoints: [{ size, note: NOTE }],
      lastApplied: { index: size, term: 1 },
      ...(Number.isInteger(full) && bundleAt(full - 1)),
      ...(sync % SYNCS_PER_DIGEST === 0 && { snapshot: snapshotAfter(full), kept: STATE }),
    });
    await asked((done) => ledger.sync(done));
  }
}

/** The number of files below a directory, and the bytes in the engines' `LOG` and `MANIFEST` files. */
export function usageOf(directory: string): { readonly files: number; readonly logBytes: number } {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  const logBytes = names
    .filter((name) => /LOG|MANIFEST/.test(name))
    .reduce((sum, name) => sum + statSync(join(directory, name)).size, 0);
  return { files: names.length, logBytes };
}

/** What this process has passed to write calls so far. */
export const bytesWritten = (): number =>
  Number(/^wchar: (\d+)$/m.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);

export const treeOf = (dataDirectory: string): string => ledgerDatabases(join(dataDirectory, 'ledger'))[0];

/** The paths of the tree's tables, oldest first. */
export const treeTablesOf = (dataDirectory: string): readonly string[] =>
  readdirSync(treeOf(dataDirectory))
    .filter((name) => /\.(ldb|sst)$/.test(name))
    .sort()
    .map((name) => join(treeOf(dataDirectory), name));

/** Makes a data directory with one LevelDB table for each bundle, as release 0.3 left it. */
export async function createFragmentedDirectory(path: string, bundles: number): Promise<void> {
  const node = await openNode(path, 'leveldb');
  await write(node.ledger, { snapshot: snapshotAfter(bundles) });
  await node.close();
  await withStore(
    engineAt('leveldb', treeOf(path)),
    async (tree) => {
      for (let index = 0; index < bundles; index++) {
        const marker = putSealed(markerKey(index), new Uint8Array());
        await tree.batch([marker, ...(await treeOperations(bundleAt(index), false))], false);
        await tree.compact(NO_KEYS);
      }
    },
    { readOnly: false },
  );
}
