/**
 * Lets a test load a different RocksDB binary than this checkout has. The package's loader looks for its binary in the folder that
 * ROCKSDB_PREBUILD names.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';

export const rocksdbPackage = join(findPackageRoot(), 'node_modules', 'rocksdb');
/** Paths below the package. */
export const PREBUILT = 'prebuilds/linux-x64/node.napi.glibc.node';
export const COMPILED = 'build/Release/leveldown.node';

const ORIGINAL_BYTES = 6_515_968;
export const CHANGED_OFFSET = 0x62ccb0;

export const changedBinary = (): Buffer => readFileSync(join(rocksdbPackage, PREBUILT));

/** The binary as `npm ci` leaves it. */
export const originalBinary = (): Buffer =>
  changedBinary()
    .subarray(0, ORIGINAL_BYTES)
    .fill(0, CHANGED_OFFSET, CHANGED_OFFSET + 1);

/** Writes the binaries below `folder`. @returns the environment in which the rocksdb package has only these */
export function withBinaries(
  folder: string,
  binaries: Readonly<Record<string, Uint8Array | string>>,
): { readonly ROCKSDB_PREBUILD: string } {
  for (const [path, bytes] of Object.entries(binaries)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), bytes);
  }
  return { ROCKSDB_PREBUILD: folder };
}
