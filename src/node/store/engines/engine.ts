/** Chooses a node's database engine: that of its data directory, or for a new node `rocksdb` if its binary loads, otherwise `leveldb`. */

import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import { unusable } from '../directory-files.js';
import { StoreError } from '../errors.js';
import type { Engine } from './kv.js';
import { levelEngine, type PrivateCopy } from './level.js';
import { loadsHere, rocksdbAwaitsBuild, rocksdbLoads, rocksdbRemedy } from './rocksdb-binary.js';
import { rocksdbEngine } from './rocksdb.js';

export type DiskEngine = 'rocksdb' | 'leveldb';

const packages: Record<DiskEngine, string> = { rocksdb: 'rocksdb', leveldb: 'classic-level' };
const probes = new Map<DiskEngine, Promise<boolean>>();

/** Whether the engine's binding loads under this Node. It is probed once per process. */
export function engineLoads(engine: DiskEngine): Promise<boolean> {
  let probe = probes.get(engine);
  if (probe === undefined) {
    probe = engine === 'rocksdb' ? rocksdbLoads() : Promise.resolve(loadsHere(packages[engine]));
    probes.set(engine, probe);
  }
  return probe;
}

export interface EngineChoice {
  /** If this differs from the engine of an existing directory, the ledger moves (../ledger/move.ts). */
  readonly engine: DiskEngine;
  /** A message to log if the ledger moves; otherwise null. */
  readonly notice: string | null;
}

/**
 * @param configured `store.engine` of the configuration
 * @param recorded the engine that an existing data directory names (`recordedEngine`); it is kept if it loads
 * @throws StoreError ENGINE_UNAVAILABLE, ENGINE_MISMATCH
 */
export async function chooseEngine({
  configured,
  recorded = null,
}: {
  readonly configured?: DiskEngine | undefined;
  readonly recorded?: DiskEngine | null | undefined;
}): Promise<EngineChoice> {
  const wanted = configured ?? recorded ?? ((await engineLoads('rocksdb')) ? 'rocksdb' : 'leveldb');
  if (recorded === 'rocksdb' && !(await engineLoads('rocksdb'))) {
    // A move may take hours, which a forgotten build must not cause.
    if (configured === 'rocksdb' || rocksdbAwaitsBuild()) throw unavailable('rocksdb');
    await requireEngine('leveldb');
    return {
      engine: 'leveldb',
      notice: `the ledger of this node is in RocksDB, which does not load under Node ${process.version}: it is built anew in LevelDB, from the log and the other nodes; the old one stays until then`,
    };
  }
  if (recorded !== null && recorded !== wanted) throw await mismatch(recorded, wanted);
  await requireEngine(wanted);
  return { engine: wanted, notice: null };
}

async function mismatch(recorded: DiskEngine, wanted: DiskEngine): Promise<StoreError> {
  const first = (await engineLoads('rocksdb')) ? '' : `${rocksdbRemedy()}; then `;
  return new StoreError(
    'ENGINE_MISMATCH',
    `the data directory holds its ledger in ${recorded}, and the configuration asks for ${wanted}`,
    `Remove \`store.engine\` from the configuration; or move the ledger: ${first}stop the node, and run as its account (sudo -u): taad move-ledger --config FILE`,
  );
}

async function requireEngine(engine: DiskEngine): Promise<void> {
  if (!(await engineLoads(engine))) throw unavailable(engine);
}

function otherWays(): string {
  const backup = 'A backup can be read without any engine';
  if (rocksdbAwaitsBuild()) return backup;
  return `${backup}. A node without \`store.engine: rocksdb\` in its configuration takes LevelDB, and a ledger that is in RocksDB moves`;
}

function unavailable(engine: DiskEngine): StoreError {
  return new StoreError(
    'ENGINE_UNAVAILABLE',
    `the ${packages[engine]} package does not load under Node ${process.version} on ${process.platform}-${process.arch}`,
    engine === 'rocksdb'
      ? `To get RocksDB, ${rocksdbRemedy()}. ${otherWays()}`
      : 'Install the program again; classic-level has binaries for every platform that Node supports',
  );
}

/**
 * An engine over `location` whose binding is known to load.
 * @param copy for reading: see ./level.ts; RocksDB makes none
 * @throws StoreError ENGINE_UNAVAILABLE, DIRECTORY_UNUSABLE
 */
export async function engineAt(engine: DiskEngine, location: string, copy?: PrivateCopy): Promise<Engine> {
  await requireEngine(engine);
  // An engine reports a directory that it may not enter as missing, which would look like damage.
  await stat(join(location, 'CURRENT')).catch((error: unknown) => {
    if (codeOf(error) === 'EACCES') throw unusable(location, error);
  });
  return engine === 'rocksdb' ? rocksdbEngine(location) : levelEngine(location, copy);
}
