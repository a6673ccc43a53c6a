/** Makes a whole release, unpacks each package, and compares its contents and licence texts with its software bill of materials (SBOM). */

import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { folderOfNode } from '../../support/cluster/builds/node-binary.js';
import { missingLicences } from '../../support/cluster/builds/packed-licences.js';
import { directoryFor } from '../../support/directory-for.js';
import { hasRocksdb, noRocksdb, rocksdbPackOptions } from '../../support/node/store/harness.js';
import { PREBUILT, withBinaries } from '../../support/node/store/rocksdb-binaries.js';

const env = { ...process.env, DPKG_DEB_COMPRESSOR_TYPE: 'none' };
const run = async (cwd: string, program: string, ...args: string[]) =>
  (await promisify(execFile)(program, args, { cwd, env, maxBuffer: 2 ** 26 })).stdout;
const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'));
const nameAndVersion = ({ name, version }: { name: string; version: string }) => `${name} ${version}`;
const installed = (folder: string) => nameAndVersion(readJson(join(folder, 'package.json')));

async function unpack(file: string, folder: string) {
  mkdirSync(folder);
  await (file.endsWith('.deb') ? run(folder, 'dpkg-deb', '-x', file, '.') : run(folder, 'tar', '-xf', file));
  if (file.endsWith('.oci.tar'))
    for (const layer of readJson(join(folder, 'manifest.json'))[0].Layers)
      await run(folder, 'tar', '-xf', layer);
}

/** What a file shows to be in the package. */
function componentsShownBy(path: string): string[] {
  const text = () => readFileSync(path, 'latin1');
  if (/node_modules\/(@[^/]+\/)?[^/]+\/package\.json$/.test(path)) return [nameAndVersion(readJson(path))];
  if (path.includes('/dpkg/status.d/'))
    return [[...text().matchAll(/^(?:Package|Version): (.*)$/gm)].map(([, value]) => value).join(' ')];
  if (path.endsWith('/etc/os-release'))
    return [[/^ID="?([\w.]+)/m, /^VERSION_ID="?([\w.]+)/m].map((line) => line.exec(text())?.[1]).join(' ')];
  if (path.endsWith('/bin/node')) return [`node ${process.versions.node}`];
  if (path.endsWith('.node'))
    return Object.entries({
      N7rocksdb6DBImpl: 'facebook/rocksdb 6.17.3',
      N7leveldb6DBImpl: 'google/leveldb 1.20',
      N6snappy: 'google/snappy 1.1.7',
    }).flatMap(([symbol, library]) => (text().includes(symbol) ? [library] : []));
  if (path.includes('/node_modules/')) return [];
  if (path.endsWith('.ttf')) return [installed('node_modules/@expo-google-fonts/biz-udpgothic')];
  if (path.endsWith('/uplot.js')) return [installed('node_modules/uplot')];
  // esbuild names the source of each bundled module in a comment.
  const sources = path.endsWith('.js')
    ? text().matchAll(/^\/\/ (?:\.\.\/)*((?:node_modules\/(?:@[^/]+\/)?[^/]+\/)+)/gm)
    : [];
  return [...sources].map(([, folder = '']) => installed(folder));
}

const canPack = ['/usr/bin/tini', '/usr/bin/dpkg-deb'].every(existsSync);

(canPack && hasRocksdb ? test.serial : test.skip)(
  `each package of a release has a checksum, an SBOM of exactly what is in it, and the text of every licence${canPack ? noRocksdb : ' (it needs tini and dpkg)'}`,
  async (t) => {
    t.timeout(900_000);
    const work = directoryFor(t);
    const node = folderOfNode(work, process.execPath);
    await run(
      work,
      process.execPath,
      resolve('scripts/release.js'),
      '--node',
      node,
      ...rocksdbPackOptions,
      'release',
    );
    const release = join(work, 'release');
    const packages = readdirSync(release).filter((name) => /\.(deb|tar|tgz)$/.test(name));
    t.is(packages.length, 7);
    t.is((await run(release, 'sha256sum', '--check', 'SHA256SUMS')).match(/: OK$/gm)?.length, 14);
    for (const name of packages) {
      const file = join(release, name);
      const folder = join(work, name);
      await unpack(file, folder);
      const files = (await run(work, 'find', folder, '-type', 'f')).split('\n');
      const found = files.flatMap(componentsShownBy);
      if (name.startsWith('taad_'))
        t.deepEqual(
          files.flatMap((path) => /\/rocksdb\/(\w+)\/.*\.node$/.exec(path)?.[1] ?? []),
          [rocksdbPackOptions.length > 0 ? 'prebuilds' : 'build'],
          'one binary of RocksDB',
        );
      const { components, metadata } = readJson(`${file}.cdx.json`);
      t.deepEqual(components.map(nameAndVersion).sort(), [...new Set(found)].sort(), name);
      t.is(
        components.some((one: object) => 'pedigree' in one),
        files.some((path) => path.endsWith(`/rocksdb/${PREBUILT}`)),
        `the SBOM of ${name} discloses a changed binary`,
      );
      t.deepEqual(missingLicences(folder, files, [metadata.component, ...components]), [], name);
      // The npm package keeps LevelDB's sources, for platforms without a prebuilt binary.
      const unwanted = name.endsWith('.tgz')
        ? /\/rocksdb\/.*(\.cc|\.h|AGPLv3)$/
        : /\/(rocksdb|classic-level)\/.*(\.cc|\.h|AGPLv3)$/;
      t.deepEqual(
        files.filter((path) => unwanted.test(path)),
        [],
        `sources of a storage engine in ${name}`,
      );
      if (name.endsWith('.oci.tar')) {
        // What a scanner needs to look up the packages of the system.
        t.is(components.filter(({ type }: { type: string }) => type === 'operating-system').length, 1);
        t.like(
          components.find((one: { name: string }) => one.name === 'libc6'),
          { properties: [{ name: 'aquasecurity:trivy:SrcName', value: 'glibc' }] },
        );
      }
      t.true(
        readFileSync(join(release, 'SHA256SUMS'), 'utf8').includes(
          `${metadata.component.hashes[0].content}  ${name}\n`,
        ),
      );
    }
  },
);

(canPack ? test.serial : test.skip)(
  `no package is made whose RocksDB does not load under its Node${canPack ? '' : ' (it needs tini and dpkg)'}`,
  async (t) => {
    t.timeout(900_000);
    const work = directoryFor(t);
    const options = ['--deb', '--prebuilt-rocksdb', '--node', folderOfNode(work, process.execPath)];
    const { ROCKSDB_PREBUILD } = withBinaries(join(work, 'rocksdb'), { [PREBUILT]: 'no binary' });
    const pack = [
      `ROCKSDB_PREBUILD=${ROCKSDB_PREBUILD}`,
      process.execPath,
      resolve('scripts/pack-release.js'),
    ];
    await t.throwsAsync(run(work, 'env', ...pack, ...options, 'out'), {
      message: /the prebuilt RocksDB does not load under Node/,
    });
    t.deepEqual(readdirSync(join(work, 'out')), []);
  },
);
