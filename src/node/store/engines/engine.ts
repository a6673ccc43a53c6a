/**
 * Chooses a node's database engine: `rocksdb` if its package loads, otherwise `leveldb`. The prebuilt `rocksdb` binary aborts the process
 * when Node ≥ 22 loads it (a C++ ABI clash in its static initialisers). There, only a compiled binary is probed, and in a child process.
 * The Debian package and the image contain a compiled binary.
 */

import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { unusable } from '../directory-files.js';
import { StoreError } from '../errors.js';
import type { Engine } from './kv.js';
import { levelEngine, type PrivateCopy } from './level.js';
import { rocksdbEngine } from './rocksdb.js';

export type DiskEngine = 'rocksdb' | 'leveldb';

const packages: Record<DiskEngine, string> = { rocksdb: 'rocksdb', leveldb: 'classic-level' };
const PROBE_TIMEOUT_MS = 30_000;

/**
 * A shell command that runs `command` under Node 20, whose official binary is an npm package. The npm cache is a new folder owned by the
 * calling account: a service account has no home, and code from a folder that others can write to must not run beside a node's keys.
 */
const underNode20 = (command: string): string => {
  const npx = (cache: string, system: string): string =>
    `npx --yes --cache ${cache} -p node-${system}-${process.arch}@20 -- ${command}`;
  // On Windows the temporary folder is private to the account.
  if (process.platform === 'win32') return npx(join(tmpdir(), 'npm-of-taad'), 'win');
  // A separate shell makes the folder belong to the `sudo -u` account. Double quotes are avoided, because JSON log output escapes them.
  return `sh -c '${npx('$(mktemp -d)', process.platform)}'`;
};
const whileStopped = (command: string): string =>
  `stop the node, and run as its account (sudo -u): ${command}`;
/** The instructions for moving a stopped node's ledger, where RocksDB does not load. */
export const MOVE_LEDGER_REMEDY = whileStopped(
  underNode20(`node ${join(findPackageRoot(), 'dist', 'cmd', 'taad.js')} move-ledger --config FILE`),
);

const probes = new Map<DiskEngine, Promise<boolean>>();

const requirePackage = createRequire(import.meta.url);
const mayEndTheProcess = (engine: DiskEngine): boolean =>
  engine === 'rocksdb' && Number.parseInt(process.versions.node, 10) >= 22;

/** Whether the engine's binding loads under this Node. It is probed once per process. */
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
  // Only on Linux do Node's symbols override the binary's own. There the outcome is known, and a probe would leave a core dump at every
  // start.
  const isBuiltHere = existsSync(join(dirname(entry), 'build'));
  if (process.platform === 'linux' && !isBuiltHere) return Promise.resolve(false);
  return probeModule(process.execPath, entry);
}

/** False only if a process of this Node has tried to load the module, and failed. */
export function probeModule(node: string, entry: string): Promise<boolean> {
  const program = 'require(process.argv[1]); process.stdout.write("loaded")';
  return new Promise((resolve) => {
    execFile(
      node,
      ['-e', program, entry],
      // `node -e` looks for a package.json in its directory. Under `sudo -u`, the present one may be a home that it cannot read.
      { cwd: dirname(entry), timeout: PROBE_TIMEOUT_MS, env: { PATH: process.env['PATH'] } },
      (error, stdout) => {
        // An abort happens at once. A timeout, or a process that could not be started (its code is a name such as EAGAIN), shows only
        // that the host is busy, and must not cause the ledger to move.
        resolve(
          error === null ? stdout === 'loaded' : error.killed === true || typeof error.code === 'string',
        );
      },
    );
  });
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
  if (recorded === 'rocksdb' && configured !== 'rocksdb' && !(await engineLoads('rocksdb'))) {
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
  const move = (await engineLoads('rocksdb'))
    ? whileStopped('taad move-ledger --config FILE')
    : MOVE_LEDGER_REMEDY;
  return new StoreError(
    'ENGINE_MISMATCH',
    `the data directory holds its ledger in ${recorded}, and the configuration asks for ${wanted}`,
    `Remove \`store.engine\` from the configuration; or move the ledger: ${move}`,
  );
}

async function requireEngine(engine: DiskEngine): Promise<void> {
  if (!(await engineLoads(engine))) throw unavailable(engine);
}

function unavailable(engine: DiskEngine): StoreError {
  return new StoreError(
    'ENGINE_UNAVAILABLE',
    `the ${packages[engine]} package does not load under Node ${process.version} on ${process.platform}-${process.arch}`,
    engine === 'rocksdb'
      ? `Use the Debian package, which contains RocksDB, or read a backup, which needs no engine. Or run the command under Node 20, ${underNode20('COMMAND')}, or build the package for this Node: taad build-rocksdb (10 to 30 minutes, needs a C++ compiler). A node needs none of these: without \`store.engine: rocksdb\` in its configuration it takes LevelDB, and a ledger that is in RocksDB moves`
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
