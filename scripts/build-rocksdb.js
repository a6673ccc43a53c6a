// `taad build-rocksdb`, or `npm run build-rocksdb` in the directory of the program: gives a checkout or an unpacked tarball a RocksDB that
// is compiled on this machine, and that takes precedence over a prebuilt one. The Debian package and the image have one already.
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { readCommandLine } from './command-line.js';
import { addCompiledRocksdb, CannotCompile, hasCompiledRocksdb, rocksdbLoads } from './rocksdb-binary.js';
import { rocksdbPackage } from './rocksdb-package.js';

const { values } = readCommandLine(
  'usage: npm run build-rocksdb [-- --force], or taad build-rocksdb [--force]',
  {
    force: { type: 'boolean' },
  },
);
const loads = () => hasCompiledRocksdb(rocksdbPackage) && rocksdbLoads(process.execPath, rocksdbPackage);

function fail(message) {
  console.error(message);
  process.exit(1);
}

if (!existsSync(rocksdbPackage)) fail('The rocksdb package is missing. Install the program again.');
if (!values.force && loads()) {
  console.log(
    `The compiled rocksdb already loads under Node ${process.version}; nothing to do (--force builds anyway).`,
  );
  process.exit(0);
}
try {
  accessSync(rocksdbPackage, constants.W_OK);
} catch {
  fail(`${rocksdbPackage} is not writable. Run this as the user who installed it, or with sudo.`);
}

// The service runs under an account of its own, and must be able to read what an administrator with a strict umask builds.
process.umask(0o022);
try {
  // One compiler leaves the other processors to a node that runs on this machine.
  const options = { nodeFolder: dirname(dirname(process.execPath)), jobs: 1, again: values.force };
  addCompiledRocksdb(rocksdbPackage, options);
} catch (error) {
  if (!(error instanceof CannotCompile) && error.syscall === undefined) throw error;
  fail(error.message);
}
if (!loads()) fail(`The compiled rocksdb does not load under Node ${process.version}. Try --force.`);
console.log(`The compiled rocksdb loads under Node ${process.version}.`);
