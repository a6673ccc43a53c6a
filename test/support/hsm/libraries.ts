/** Compiles PKCS#11 libraries for tests from the C files of this folder. Each function returns the path of its library. */

import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { SOFTHSM_LIBRARY } from './softhsm.js';

export const hasCompiler = spawnSync('cc', ['--version']).status === 0;

function compile(name: string, directory: string, ...options: readonly string[]): string {
  const library = join(directory, `${name}.so`);
  const source = join(findPackageRoot(), 'test/support/hsm', `${name}.c`);
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, source, ...options]);
  return library;
}

let quirks: Buffer | undefined;

/** SoftHSM2 with the quirks that the variable TOKEN_QUIRKS names. It is compiled once, and each caller gets a file of its own. */
export function quirkyLibrary(directory: string): string {
  const library = join(directory, 'quirks.so');
  if (quirks !== undefined) writeFileSync(library, quirks, { mode: 0o755 });
  quirks ??= readFileSync(compile('quirks', directory, `-DSOFTHSM_LIBRARY="${SOFTHSM_LIBRARY}"`, '-ldl'));
  return library;
}

export const proxyOfModules = (modules: string, directory: string): string =>
  compile('private-p11-kit', directory, `-DMODULES="${modules}"`, '-l:libp11-kit.so.0');
