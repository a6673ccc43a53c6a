/**
 * Which database engine a node runs on: `rocksdb` where its package loads, else `leveldb`. The prebuilt binary of `rocksdb` ends the
 * whole process when Node ≥ 22 loads it (a clash of C++ ABIs in its static initialisers), so there nothing but a binary that was built
 * for this Node is tried, and in a child process.
 */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { findPackageRoot } from '../../files/package-root.js';
import { unusable } from '../directory-files.js';
import { codeOf, StoreError } from '../errors.js';
import type { Engine } from './kv.js';
import { levelEngine, type PrivateCopy } from './level.js';
import { rocksdbEngine } from './rocksdb.js';

export type DiskEngine = 'rocksdb' | 'leveldb';

const packages: Record<DiskEngine, string> = { rocksdb: 'rocksdb', leveldb: 'classic-level' };
const PROBE_TIMEOUT_MS = 30_000;

/**
 * Node 20 for one command: npm has the official binary as a package. npm keeps it in a folder that is new each time and belongs to the
 * account that runs the command: that of a service has no home, and what others may write in must not run beside a node's keys.
 */
const underNode20 = (command: string): string => {
  const npx = (cache: string, system: string): string =>
    `npx --yes --cache ${cache} -p node-${system}-${process.arch}@20 -- ${command}`;
  // There the folder for temporary files is the account's own.
  if (process.platform === 'win32') return npx(join(tmpdir(), 'npm-of-taad'), 'win');
  // By a shell of its own: behind `sudo -u` the folder is that account's as well. Without double quotes, which a journal in JSON escapes.
  return `sh -c '${npx('$(mktemp -d)', process.platform)}'`;
};
/** What moves the ledger of a stopped node out of RocksDB. */
export const MOVE = `stop the node, and run as its account (sudo -u): ${underNode20(
  `node ${join(findPackageRoot(), 'dist', 'cmd', 'taad.js')} move-ledger --config FILE`,
)}`;

const probes = new Map<DiskEngine, Promise<boolean>>();

const requirePackage = createRequire(import.meta.url);
const mayEndTheProcess = (engine: DiskEngine): boolean =>
  engine === 'rocksdb' && Number.parseInt(process.versions.node, 10) >= 22;

/** Whether the engine's binding loads under this Node. Asked once a process. */
export function engineLoads(engine: DiskEngine): Promise<boolean> {
  let probe = probes.get(engine);
  if (probe === undefined) {
    const name = packages[engine];
    probe = mayEndTheProcess(engine) ? loadsInChild(name) : Promise.resolve(loadsHere(name));
    probes.set(engine, probe);
  }
  return probe;
}

function loadsHere(packageName: string): boolean {
  try {
    requirePackage(packageName);
    return true;
  } catch {
    return false; // not installed, or no binary for this platform
  }
}

function loadsInChild(packageName: string): Promise<boolean> {
  let entry: string;
  try {
    entry = requirePackage.resolve(packageName);
  } catch {
    return Promise.resolve(false); // not installed
  }
  // Only Linux lets the symbols of Node take the place of the binary's own. There the outcome is known, and a trial would leave a core
  // dump at every start.
  const isBuiltHere = existsSync(join(dirname(entry), 'build'));
  if (process.platform === 'linux' && !isBuiltHere) return Promise.resolve(false);
  const program = 'require(process.argv[1]); process.stdout.write("loaded")';
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      ['-e', program, entry],
      { timeout: PROBE_TIMEOUT_MS, env: { PATH: process.env['PATH'] } },
      (error, stdout) => {
        // What aborts does so at once. A host that is too busy to answer in time says nothing, and no ledger moves for it.
        resolve(error === null ? stdout === 'loaded' : error.killed === true);
      },
    );
  });
}

export interface EngineChoice {
  /** Not the engine of an existing directory: its ledger moves (../ledger/move.ts). */
  readonly engine: DiskEngine;
  /** A sentence for the journal when the ledger moves. */
  readonly notice: string | null;
}

/**
 * @param configured `store.engine` of the configuration
 * @param recorded the engine that an existing data directory names (`recordedEngine`): it keeps it where it can be read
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
  if (recorded === 'rocksdb' && configured !== 'rocksdb' && !(await engineLoads('rocksdb'))) {
    await requireEngine('leveldb');
    return {
      engine: 'leveldb',
      notice: `the ledger of this node is in RocksDB, which does not load under Node ${process.version}: it is built anew in LevelDB, from the log and the other nodes; the old one stays until then`,
    };
  }
  if (recorded !== null && recorded !== wanted) throw mismatch(recorded, wanted);
  await requireEngine(wanted);
  return { engine: wanted, notice: null };
}

const mismatch = (recorded: DiskEngine, wanted: DiskEngine): StoreError =>
  new StoreError(
    'ENGINE_MISMATCH',
    `the data directory holds its ledger in ${recorded}, and the configuration asks for ${wanted}`,
    `Remove \`store.engine\` from the configuration; or move the ledger: ${MOVE}`,
  );

async function requireEngine(engine: DiskEngine): Promise<void> {
  if (!(await engineLoads(engine))) throw unavailable(engine);
}

function unavailable(engine: DiskEngine): StoreError {
  return new StoreError(
    'ENGINE_UNAVAILABLE',
    `the ${packages[engine]} package does not load under Node ${process.version} on ${process.platform}-${process.arch}`,
    engine === 'rocksdb'
      ? `Run the command under Node 20, ${underNode20('COMMAND')}, or build the package for this Node: taad build-rocksdb (about 11 minutes, needs a C++ compiler). A node needs neither: without \`store.engine: rocksdb\` in its configuration it takes LevelDB, and a ledger that is in RocksDB moves`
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
  // What an engine may not enter it calls missing, which would pass for damage.
  await stat(join(location, 'CURRENT')).catch((error: unknown) => {
    if (codeOf(error) === 'EACCES') throw unusable(location, error);
  });
  return engine === 'rocksdb' ? rocksdbEngine(location) : levelEngine(location, copy);
}
