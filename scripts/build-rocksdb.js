// `taad build-rocksdb`, or `npm run build-rocksdb` in the directory of the program: compiles the rocksdb package from source, for
// Node ≥ 22 (where its prebuilt binary aborts the process when it is loaded) and for platforms without a prebuilt one. The result
// takes precedence over the prebuilt binary and serves every Node version.
import { spawnSync } from 'node:child_process';
import {
  accessSync,
  constants,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readCommandLine } from './command-line.js';
import { rocksdbPackage } from './rocksdb-package.js';

const { values } = readCommandLine(
  'usage: npm run build-rocksdb [-- --force], or taad build-rocksdb [--force]',
  {
    force: { type: 'boolean' },
  },
);
const root = join(import.meta.dirname, '..');
const loads = () =>
  spawnSync(process.execPath, ['-e', 'require("rocksdb"); process.stdout.write("loaded")'], {
    cwd: root,
    encoding: 'utf8',
  }).stdout === 'loaded';

/** Fetches the sources of the installed version, compiles them in `folder`, and takes over the binary. */
function buildIn(folder) {
  const { version } = JSON.parse(readFileSync(join(rocksdbPackage, 'package.json'), 'utf8'));
  const sources = join(folder, 'node_modules', 'rocksdb');
  const env = { ...process.env, JOBS: process.env.JOBS ?? '1' };
  const npm = (cwd, ...args) => spawnSync('npm', args, { cwd, stdio: 'inherit', env }).status === 0;
  const isBuilt =
    npm(folder, 'install', '--prefix', folder, '--ignore-scripts', '--no-save', `rocksdb@${version}`) &&
    // npm bundles node-gyp and puts it on the PATH of the commands that it runs.
    npm(sources, 'exec', '--offline', '--call', 'node-gyp rebuild');
  if (!isBuilt) return false;
  const release = join('build', 'Release');
  mkdirSync(join(rocksdbPackage, release), { recursive: true });
  copyFileSync(join(sources, release, 'leveldown.node'), join(rocksdbPackage, release, 'leveldown.node'));
  return true;
}

if (!existsSync(rocksdbPackage)) {
  console.error('The rocksdb package is missing. Install the program again.');
  process.exit(1);
}
if (loads() && !values.force) {
  console.log(`rocksdb already loads under Node ${process.version}; nothing to do (--force builds anyway).`);
  process.exit(0);
}
try {
  accessSync(rocksdbPackage, constants.W_OK);
} catch {
  console.error(`${rocksdbPackage} is not writable. Run this as the user who installed it, or with sudo.`);
  process.exit(1);
}
for (const tool of ['make', 'c++', 'python3']) {
  if (spawnSync(tool, ['--version'], { stdio: 'ignore' }).error) {
    console.error(`${tool} is missing. On Debian: apt-get install g++ make python3`);
    process.exit(1);
  }
}

// The service runs under an account of its own, and must be able to read what an administrator with a strict umask builds.
process.umask(0o022);
console.log('Building RocksDB from source with one compiler job: about 11 minutes …');
const started = Date.now();
const work = mkdtempSync(join(tmpdir(), 'taa-rocksdb-'));
const isBuilt = buildIn(work);
rmSync(work, { recursive: true, force: true });
if (!isBuilt) {
  console.error('The build failed; the output of npm or of the compiler is above.');
  process.exit(1);
}
if (!loads()) {
  console.error(`rocksdb was built but still does not load under Node ${process.version}.`);
  process.exit(1);
}
console.log(
  `rocksdb loads under Node ${process.version}; built in ${Math.round((Date.now() - started) / 1000)} s.`,
);
