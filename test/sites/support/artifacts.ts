/**
 * Builds the root file system and the packages for the test machines. All except the packages of this checkout are built once, and cached
 * outside the checkout.
 */

import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { OLDEST_NODE } from '#base/node-version/oldest.js';
import {
  ALL_RELEASES,
  LAST_RELEASE,
  RELEASE_0_16,
  type Release,
} from '../../support/cluster/builds/released-program.js';
import { bash, run } from './shell.js';

export const CACHE = process.env['TAA_SITES_CACHE'] ?? '/var/cache/taa-sites';
/** With TAA_SITES_PREBUILT=1, the packages take npm's RocksDB, which needs no compilation. */
export const isPrebuilt = process.env['TAA_SITES_PREBUILT'] === '1';
const VARIANT = isPrebuilt ? '-prebuilt' : '';
const checkout = findPackageRoot();

/** A folder that exists only once `make` has filled it. */
async function cached(name: string, make: (folder: string) => Promise<unknown>): Promise<string> {
  const folder = join(CACHE, name);
  if (existsSync(folder)) return folder;
  const unfinished = `${folder}.new`;
  rmSync(unfinished, { recursive: true, force: true });
  mkdirSync(unfinished, { recursive: true });
  await make(unfinished);
  renameSync(unfinished, folder);
  return folder;
}

export const rootFileSystem = (): Promise<string> =>
  cached('rootfs', (folder) =>
    run(['bash', join(checkout, 'test/sites/support/root-file-system.sh'), folder]),
  );

/** npm has the official binaries of Node as packages. */
async function packagedNode(major: number): Promise<string> {
  const name = `node-linux-${process.arch}`;
  const folder = await cached(`node-${major}`, (prefix) =>
    run(['npm', 'install', '--prefix', prefix, '--ignore-scripts', '--no-audit', `${name}@${major}`]),
  );
  return join(folder, 'node_modules', name);
}

/** The major version of Node in the package of a release. */
function nodeOf(release: Release): number {
  if (ALL_RELEASES.indexOf(release) > ALL_RELEASES.indexOf(RELEASE_0_16)) return 26;
  // Before 0.16.0, npm's RocksDB loads only under Node 20.
  return isPrebuilt && release !== RELEASE_0_16 ? 20 : 24;
}

async function pack(
  source: string,
  major: number,
  folder: string,
  ...flags: readonly string[]
): Promise<void> {
  const script = join(source, 'scripts/pack-release.js');
  // A release without this option never compiles RocksDB.
  const asksForPrebuilt = isPrebuilt && readFileSync(script, 'utf8').includes('--prebuilt-rocksdb');
  // Compressing and unpacking would take most of the test's time.
  await run([
    'env',
    'DPKG_DEB_COMPRESSOR_TYPE=zstd',
    process.execPath,
    script,
    '--deb',
    '--node',
    await packagedNode(major),
    ...(asksForPrebuilt ? ['--prebuilt-rocksdb'] : []),
    ...flags,
    folder,
  ]);
}

const packageIn = (folder: string, ending = '.deb'): string =>
  join(folder, readdirSync(folder).find((name) => name.endsWith(ending)) ?? 'no package');

/** Fetches the packages that a release needs, and that this checkout no longer has. */
async function addDroppedPackages(source: string): Promise<void> {
  const { dependencies } = JSON.parse(readFileSync(join(source, 'package.json'), 'utf8')) as {
    dependencies: Record<string, string>;
  };
  for (const [name, version] of Object.entries(dependencies)) {
    const folder = join(source, 'node_modules', name);
    const fetch =
      'mkdir -p "$1" && cd "$1" && tar -xzf "$(npm pack --silent "$2")" --strip-components=1 && rm ./*.tgz';
    if (!existsSync(folder)) await run(bash(fetch, folder, `${name}@${version}`));
  }
}

export async function releasedPackage(release: Release = LAST_RELEASE): Promise<string> {
  const folder = await cached(release + VARIANT, async (destination) => {
    const source = join(destination, 'source');
    const unpack = 'mkdir "$3" && git -C "$1" archive "$2" | tar -x -C "$3" && cp -a "$1/node_modules" "$3"';
    await run(bash(unpack, checkout, release, source));
    await addDroppedPackages(source);
    await pack(source, nodeOf(release), destination);
    rmSync(source, { recursive: true });
  });
  return packageIn(folder);
}

/** Makes the next call of `currentPackage` pack the checkout as it is now. */
export function discardCurrentPackages(): void {
  for (const name of ['taad', 'taa-agent', 'tarball'])
    rmSync(join(CACHE, name), { recursive: true, force: true });
}

/** The folder of the Node that this checkout needs. */
export const currentNode = (): Promise<string> => packagedNode(Number.parseInt(OLDEST_NODE, 10));

export async function currentTarball(): Promise<string> {
  const script = join(checkout, 'scripts/pack-release.js');
  return packageIn(await cached('tarball', (folder) => run([process.execPath, script, folder])), '.tgz');
}

export const currentPackage = async (name: 'taad' | 'taa-agent'): Promise<string> =>
  packageIn(
    await cached(name, (folder) =>
      pack(checkout, Number.parseInt(OLDEST_NODE, 10), folder, ...(name === 'taad' ? [] : ['--agent'])),
    ),
  );
