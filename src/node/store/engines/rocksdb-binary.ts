/**
 * Finds out whether the binary of the rocksdb package loads on this machine, and what helps if it does not. A binary that does not
 * suit Node may abort the process instead of throwing, so the binary is first tried in a child process.
 */

import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { findPackageRoot } from '#platform/files/package-root.js';

/** The binary for x86-64 Linux with glibc as npm delivers it, before scripts/rocksdb-package.js changes it. */
const UNCHANGED_SHA256 = '27888aa3d9c93eda11a0960141f34bc192d534120889aeda50b6daa84880b239';
const PROBE_TIMEOUT_MS = 30_000;

/**
 * - `absent`: the package is not installed, or has no binary for this system.
 * - `unchanged`, `musl`: npm's binaries for Linux. They would abort, and a probe would leave a core dump at every start.
 * - `present`: any other binary.
 */
type Binary =
  | { readonly kind: 'absent' | 'unchanged' | 'musl' }
  | { readonly kind: 'present'; readonly path: string };

const requirePackage = createRequire(import.meta.url);

/** Asks the package's own loader, which prefers a binary that was compiled on this machine. */
function pathOfBinary(): string | null {
  try {
    const entry = requirePackage.resolve('rocksdb');
    const loader = createRequire(entry)('node-gyp-build') as { path(folder: string): string };
    return loader.path(dirname(entry));
  } catch {
    return null;
  }
}

function findBinary(): Binary {
  const path = pathOfBinary();
  if (path === null) return { kind: 'absent' };
  const name = basename(path);
  if (name === 'node.napi.musl.node') return { kind: 'musl' };
  if (name === 'node.napi.glibc.node' && hexOf(sha256(readFileSync(path))) === UNCHANGED_SHA256)
    return { kind: 'unchanged' };
  return { kind: 'present', path };
}

export async function rocksdbLoads(): Promise<boolean> {
  const binary = findBinary();
  return binary.kind === 'present' && probeModule(process.execPath, binary.path);
}

/** Whether RocksDB lacks only the change that the build makes, as after `npm ci` by hand. */
export const rocksdbAwaitsBuild = (): boolean => findBinary().kind === 'unchanged';

/** What gives this installation a RocksDB that loads, as a phrase that begins with a verb. */
export function rocksdbRemedy(): string {
  const root = findPackageRoot();
  const compile = `run \`npm run build-rocksdb\` in ${root}, which needs a C++ compiler and 10 to 30 minutes`;
  if (!rocksdbAwaitsBuild()) return compile;
  const isCheckout = existsSync(join(root, 'tsconfig.json'));
  return isCheckout
    ? `run \`npm run build\` in ${root}`
    : `install the program again with npm, or ${compile}`;
}

export function loadsHere(module: string): boolean {
  try {
    requirePackage(module);
    return true;
  } catch {
    return false; // not installed, or no binary for this platform
  }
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
