// Prepares the installed rocksdb package, so that a checkout and every package made from it have a RocksDB without a compiler.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { changeManifest } from './pack/installed-manifest.js';

export const rocksdbPackage = join(import.meta.dirname, '..', 'node_modules', 'rocksdb');

/**
 * npm runs the install scripts of bundled packages too, and compiles any with a `binding.gyp`. Where no prebuilt binary loads, that takes
 * eleven minutes, and fails the installation if there is no compiler. So automatic compilation is disabled and the sources are left out;
 * `build-rocksdb` fetches them. Does nothing if it was done before, or if the package is not there.
 */
export function compileOnlyOnRequest() {
  changeManifest(rocksdbPackage, (manifest) => {
    delete manifest.scripts;
    // Locally compiled binaries are excluded, because a tarball must suit all platforms. The licences cover the prebuilt binaries.
    manifest.files = ['*.js', 'prebuilds', 'deps/**/LICENSE*', 'deps/**/COPYING'];
  });
  rmSync(join(rocksdbPackage, 'binding.gyp'), { force: true });
}

/**
 * Writes a new file, because the old one may be a hard link into a package store, or loaded by a running node. An interrupted write never
 * leaves half a binary.
 */
export function replaceBinary(file, bytes) {
  const unfinished = `${file}.${process.pid}`;
  mkdirSync(dirname(file), { recursive: true });
  try {
    writeFileSync(unfinished, bytes);
    renameSync(unfinished, file);
  } finally {
    rmSync(unfinished, { force: true });
  }
}

/** The one change that this project makes to a binary of another project. src/node/store/engines/rocksdb-binary.ts knows the original, too. */
export const binaryChange = {
  file: 'prebuilds/linux-x64/node.napi.glibc.node',
  originalSha256: '27888aa3d9c93eda11a0960141f34bc192d534120889aeda50b6daa84880b239',
  changedSha256: '9e3ac0d15192ff4f95f2b32d30d747808d5b6617195baa234a1ff8996d35ce3e',
  /** Appended to the file, because the Apache licence wants a changed file to say so. The loader ignores what follows the last section. */
  notice:
    'The authors of taa changed this file: the byte at offset 0x62ccb0 was 0 and is 16 (DT_SYMBOLIC), and this notice was appended.',
};

/** The first of the spare entries that the linker left in the dynamic section of that file. */
const SPARE_ENTRY = 0x62ccb0;
const DT_SYMBOLIC = 16;

const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');

export function hasChangedBinary(packageFolder) {
  const file = join(packageFolder, binaryChange.file);
  return existsSync(file) && sha256(readFileSync(file)) === binaryChange.changedSha256;
}

/**
 * Node exports its own scanner of std::regex. The prebuilt binary for Linux then calls that scanner instead of its own, and
 * aborts the process. DT_SYMBOLIC makes the binary prefer its own symbols, as if it had been linked with -Bsymbolic. The change is made on
 * every system, because a tarball that is packed on macOS may be installed on Linux.
 * @returns why the binary stays as it is, or null if it has the change
 */
export function preferOwnSymbols(packageFolder) {
  if (hasChangedBinary(packageFolder)) return null;
  const file = join(packageFolder, binaryChange.file);
  try {
    const binary = readFileSync(file);
    if (sha256(binary) !== binaryChange.originalSha256)
      return `${file} is not the binary that package-lock.json names. Run "npm ci", and build again`;
    binary[SPARE_ENTRY] = DT_SYMBOLIC;
    const changed = Buffer.concat([binary, Buffer.from(`\n${binaryChange.notice}\n`)]);
    if (sha256(changed) !== binaryChange.changedSha256)
      throw new Error(`the change of ${file} does not give the known SHA-256`);
    replaceBinary(file, changed);
    return null;
  } catch (error) {
    if (error.syscall === undefined) throw error;
    return `${file} cannot be replaced (${error.code}). Build again where that folder is complete and writable`;
  }
}
