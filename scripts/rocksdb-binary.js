// Compiles the binary of the rocksdb package from its source: for the Debian package and the image, and for systems without a prebuilt binary.
// The binary uses only Node-API, so it serves every version of Node, and one compilation is kept in the user's cache for all later uses.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { replaceBinary, rocksdbPackage } from './rocksdb-package.js';

/** An expected failure, reported without a stack trace. */
export class CannotCompile extends Error {}

/** Below the package, where it takes precedence over the prebuilt binary. */
const BINARY = join('build', 'Release', 'leveldown.node');

/** The package's recipe leaves the dialect to Node's headers, and its sources expect `cstdint` to come with other headers, as up to GCC 12. */
const CXXFLAGS = '-std=gnu++17 -include cstdint -w';

const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));
const modules = dirname(rocksdbPackage);
/** The packages whose code goes into the binary, in the installed versions. */
const sourcePackages = () =>
  ['rocksdb', 'napi-macros'].map((name) => ({ name, ...readJson(modules, name, 'package.json') }));

function versionOf(tool) {
  const { error, stdout } = spawnSync(tool, ['--version'], { encoding: 'utf8' });
  if (error)
    throw new CannotCompile(
      `RocksDB cannot be compiled, because ${tool} is missing. On Debian: apt install g++ make python3`,
    );
  return stdout;
}

/** The compiler's version stands for the distribution too, whose libraries the binary needs. */
function cachedPath() {
  const sources = sourcePackages().map(({ version }) => version);
  const inputs = JSON.stringify([sources, process.platform, process.arch, versionOf('c++'), CXXFLAGS]);
  const key = createHash('sha256').update(inputs).digest('hex').slice(0, 16);
  const cache = process.env.TAA_ROCKSDB_CACHE ?? join(homedir(), '.cache', 'taa');
  return join(cache, `rocksdb-${sources[0]}-${key}.node`);
}

/** A checkout has a lock file, and a release is built from exactly the sources that it names. */
function requireLockedSources(folder) {
  const lock = join(modules, '..', 'package-lock.json');
  if (!existsSync(lock)) return;
  const locks = [readJson(lock), readJson(folder, 'node_modules', '.package-lock.json')];
  for (const { name } of sourcePackages()) {
    const [locked, fetched] = locks.map(({ packages }) => packages[`node_modules/${name}`].integrity);
    if (fetched !== locked)
      throw new CannotCompile(`the registry sent other sources of ${name} than package-lock.json names`);
  }
}

/** The installed package lacks its recipe (./rocksdb-package.js), so the sources are fetched again. @returns the binary */
function compileIn(folder, { nodeFolder, jobs }) {
  const env = { ...process.env, JOBS: process.env.JOBS ?? String(jobs), CXXFLAGS };
  // Otherwise node-gyp would download the headers.
  if (existsSync(join(nodeFolder, 'include', 'node', 'node_api.h'))) env.npm_config_nodedir = nodeFolder;
  const run = (cwd, program, ...args) => {
    // Standard output is kept for the results of the calling script.
    const { error, status } = spawnSync(program, args, { cwd, stdio: ['ignore', 2, 2], env });
    if (status !== 0)
      throw new CannotCompile(`RocksDB was not compiled: ${error?.message ?? `${program} said why above`}`);
  };
  const wanted = sourcePackages().map(({ name, version }) => `${name}@${version}`);
  run(folder, 'npm', 'install', '--prefix', folder, '--ignore-scripts', '--no-save', ...wanted);
  requireLockedSources(folder);
  const sources = join(folder, 'node_modules', 'rocksdb');
  // npm bundles node-gyp and puts it on the PATH of the commands that it runs.
  run(sources, 'npm', 'exec', '--offline', '--call', 'node-gyp rebuild --silent');
  if (process.platform === 'linux') run(sources, 'strip', '--strip-unneeded', BINARY);
  return join(sources, BINARY);
}

export const hasCompiledRocksdb = (packageFolder) => existsSync(join(packageFolder, BINARY));

/**
 * Puts the compiled binary into a copy of the rocksdb package.
 * @param options `nodeFolder`: an unpacked archive of Node, for its headers; `jobs`: compilers at once; `again`: ignores the cache
 * @returns the path of the binary
 * @throws CannotCompile
 */
export function addCompiledRocksdb(packageFolder, options) {
  const cached = cachedPath();
  if (options.again || !existsSync(cached)) {
    for (const tool of ['make', 'python3']) versionOf(tool);
    // Before the compilation, so that a cache that cannot be written costs no time.
    mkdirSync(dirname(cached), { recursive: true });
    console.error(`Compiling RocksDB, which takes 10 to 30 minutes of one processor. ${cached} keeps it.`);
    const work = mkdtempSync(join(tmpdir(), 'taa-rocksdb-'));
    try {
      replaceBinary(cached, readFileSync(compileIn(work, options)));
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  replaceBinary(join(packageFolder, BINARY), readFileSync(cached));
  return join(packageFolder, BINARY);
}

/** Asks in a process of its own, since a binary that does not suit this Node aborts it. */
export const rocksdbLoads = (node, packageFolder) =>
  spawnSync(node, ['-e', 'require(process.argv[1]); process.stdout.write("loaded")', packageFolder], {
    cwd: packageFolder,
    encoding: 'utf8',
  }).stdout === 'loaded';
