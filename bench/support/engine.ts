/** The storage engine of a run. A checkout has npm's RocksDB or none, while the packages that people install contain a compiled one. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { chooseEngine, type DiskEngine } from '#node/store/index.js';
import { BenchError } from './errors.js';

/** Whether `npm run build-rocksdb` has given this checkout the binary that a release puts into its packages. */
export const hasPackagedRocksdb = (root: string): boolean =>
  existsSync(join(root, 'node_modules', 'rocksdb', 'build', 'Release', 'leveldown.node'));

/**
 * The engine that the nodes of this checkout will choose.
 * @throws BenchError if it is not that of the packages, unless any engine will do
 */
export async function engineOfRun(
  acceptsAny: boolean,
): Promise<{ readonly engine: DiskEngine; readonly isPackagedEngine: boolean }> {
  const { engine } = await chooseEngine({});
  const isPackagedEngine = engine === 'rocksdb' && hasPackagedRocksdb(findPackageRoot());
  if (isPackagedEngine || acceptsAny) return { engine, isPackagedEngine };
  const present = engine === 'rocksdb' ? "npm's prebuilt RocksDB" : 'LevelDB';
  throw new BenchError(
    `the nodes of this checkout would use ${present}, and not the RocksDB of the packages: run "npm run build-rocksdb", or add --engine any`,
    2,
  );
}
