// The file layout shared by the Debian package and the image: the release and its own Node in /usr/lib/NAME, programs in /usr/bin. Debian
// 12's Node 18 is too old, and a bundled Node changes only with an upgrade of the program, one site at a time.
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { isNodeTooOld, OLDEST_NODE } from '../host.js';
import { addCompiledRocksdb, rocksdbLoads } from '../rocksdb-binary.js';
import { writeAgent } from './agent.js';
import { copyRelease, releaseComponents } from './release.js';
import { nodeComponent } from './sbom.js';
import { CannotPack, link, run, write } from './tools.js';

export const programTools = { '/usr/bin/dpkg-query': 'dpkg', '/usr/bin/ldd': 'libc-bin' };

/** Architectures with a prebuilt LevelDB, mapped from Node's name to the name used by Debian and images. */
const architectures = { x64: 'amd64', arm64: 'arm64' };

export function findNode(given) {
  const folder = given === undefined ? dirname(dirname(process.execPath)) : resolve(given);
  const binary = given === undefined ? process.execPath : join(folder, 'bin', 'node');
  const refuse = (problem) => {
    throw new CannotPack(`${problem}: unpack an archive from nodejs.org, and give its folder with --node`);
  };
  if (!existsSync(binary)) refuse(`there is no ${binary}`);
  const question = 'JSON.stringify([process.versions.node, process.arch, process.config.variables])';
  const [version, arch, configured] = JSON.parse(run(binary, ['--print', question]));
  if (isNodeTooOld(version)) refuse(`${binary} is Node ${version}, older than ${OLDEST_NODE}`);
  if (configured.node_shared || configured.node_shared_openssl)
    refuse(`${binary} needs other files of its distribution`);
  if (!Object.hasOwn(architectures, arch)) throw new CannotPack(`there is no package for ${arch} processors`);
  const licence = ['LICENSE', 'share/doc/nodejs/copyright']
    .map((name) => join(folder, name))
    .find(existsSync);
  if (licence === undefined) refuse(`the licence of ${binary} is not in ${folder}`);
  return { folder, binary, licence, version, arch };
}

/** Removes the binaries of a storage engine that cannot be loaded here. @returns the others */
function keepOwnBinaries(folder, isOwn) {
  const kept = [];
  for (const platform of readdirSync(folder)) {
    const names = readdirSync(join(folder, platform));
    const own = names.filter((name) => isOwn(platform) && !name.includes('musl'));
    for (const name of names) if (!own.includes(name)) rmSync(join(folder, platform, name));
    if (own.length === 0) rmSync(join(folder, platform), { recursive: true });
    kept.push(...own.map((name) => join(folder, platform, name)));
  }
  return kept;
}

/** Removes the C++ sources of a storage engine, and keeps the licences of the libraries in its binary. */
function removeSources(folder) {
  rmSync(join(folder, 'binding.cc'));
  keepOnlyLicences(join(folder, 'deps'));
}

/** Files such as COPYING.AGPLv3 go too: they belong to sources that are not in the binary. */
function keepOnlyLicences(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) keepOnlyLicences(path);
    else if (!/^(LICENSE.*|COPYING)$/.test(entry.name)) rmSync(path);
  }
  if (readdirSync(folder).length === 0) rmdirSync(folder);
}

/** npm installs koffi's binaries only for the processor of this machine. @returns the one for glibc */
function keepOwnBinary(modules, arch) {
  const folder = join(modules, '@koromix', `koffi-linux-${arch}`);
  if (!existsSync(folder))
    throw new CannotPack(`${folder} is missing; pack on a machine with an ${arch} processor`);
  rmSync(join(folder, `musl_${arch}`), { recursive: true, force: true });
  return join(folder, `linux_${arch}`, 'koffi.node');
}

function replaceIn(file, from, to) {
  const text = readFileSync(file, 'utf8');
  if (!text.includes(from)) throw new Error(`${file} no longer says ${from}`);
  write(file, text.replaceAll(from, to));
}

/**
 * No package is made without a RocksDB that loads, because an upgrade to that package would leave nodes without the engine of their ledgers.
 * @returns its binaries
 */
function addRocksdb(folder, node, { prebuiltRocksdb }) {
  const isWanted = (platform) => prebuiltRocksdb && platform === `linux-${node.arch}`;
  const binaries = keepOwnBinaries(join(folder, 'prebuilds'), isWanted);
  // What `npm run build-rocksdb` left in the checkout may come from another machine.
  rmSync(join(folder, 'build'), { recursive: true, force: true });
  if (!prebuiltRocksdb)
    binaries.push(addCompiledRocksdb(folder, { nodeFolder: node.folder, jobs: availableParallelism() }));
  if (rocksdbLoads(node.binary, folder)) return binaries;
  throw new CannotPack(
    prebuiltRocksdb
      ? `the prebuilt RocksDB does not load under Node ${node.version} on ${node.arch}: leave out --prebuilt-rocksdb`
      : `the compiled RocksDB does not load under Node ${node.version}: compile it again with npm run build-rocksdb -- --force`,
  );
}

/** Copies the release of the node and of taactl to `home`. @returns its package.json, with its native libraries as `binaries`, and its `components` */
function copyTaad(home, node, options) {
  const manifest = copyRelease(home);
  const modules = join(home, 'node_modules');
  for (const engine of ['classic-level', 'rocksdb']) removeSources(join(modules, engine));
  const binaries = [
    ...keepOwnBinaries(join(modules, 'classic-level', 'prebuilds'), (name) => name === `linux-${node.arch}`),
    ...addRocksdb(join(modules, 'rocksdb'), node, options),
    keepOwnBinary(modules, node.arch),
  ];
  return { ...manifest, binaries, components: releaseComponents(home) };
}

/** What differs between the products. `command` is the image's default; `files` maps a path of the Debian package to a file in deploy/. */
const products = {
  taad: {
    copy: copyTaad,
    units: [
      'taad.service',
      'taad-backup.service',
      'taad-backup.timer',
      'taad-backup-failed@.service',
      'taad-offsite.service',
      'taad-archive.service',
      'taad-archive.timer',
      'taad-archive-stamp.service',
      'taad-archive-done@.service',
      'taa-coverage.service',
      'taa-coverage.timer',
    ],
    files: {},
    folders: [],
    command: ['--config', '/etc/taad/taad.yaml'],
  },
  'taa-agent': {
    copy: writeAgent,
    units: ['taa-agent.service'],
    files: {
      'usr/share/polkit-1/rules.d/50-taa-agent.rules': '50-taa-agent.rules',
    },
    folders: ['etc/taa-agent'],
    command: ['run'],
  },
};

/** Fills the folder `root`, which stands for `/`. @param name of the product: of its package, account, folders and main program */
export async function layOutProgram(root, node, name, options) {
  const { copy, units, files, folders, command } = products[name];
  const home = join(root, 'usr/lib', name);
  const { version, description, license, bin, components, binaries = [] } = await copy(home, node, options);
  const nodeFile = join(home, 'bin', 'node');
  mkdirSync(dirname(nodeFile));
  copyFileSync(node.binary, nodeFile);
  copyFileSync(node.licence, `${nodeFile}.LICENSE`);
  // The templates, which note the outcome of another unit, run no Node.
  const services = units
    .filter((unit) => unit.endsWith('.service') && !unit.includes('@'))
    .map((unit) => `deploy/${unit}`);
  for (const file of [...Object.values(bin), ...services])
    replaceIn(join(home, file), '/usr/bin/env node', `/usr/lib/${name}/bin/node`);
  for (const [program, file] of Object.entries(bin))
    link(join(root, 'usr/bin', program), `../lib/${name}/${file}`);
  run('chmod', ['-R', 'u=rwX,go=rX', root]);
  return {
    name,
    root,
    home,
    units,
    files,
    folders,
    command,
    version,
    description,
    license,
    components: [...components, nodeComponent(node.version)],
    nodeVersion: node.version,
    architecture: architectures[node.arch],
    binaries: [nodeFile, ...binaries],
    // The convention of reproducible builds: with the same date, the same checkout and Node give the same bytes.
    date: new Date(1000 * Number(process.env.SOURCE_DATE_EPOCH ?? Math.floor(Date.now() / 1000))),
  };
}
