// The contents of a release, shared by all package formats.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { forgetAbsentBinaries } from '../koffi-package.js';
import { hasChangedBinary, rocksdbPackage } from '../rocksdb-package.js';
import { addMissingLicences, addXxhashLicence } from './licences.js';
import { npmComponents } from './sbom.js';
import { CannotPack } from './tools.js';

export const checkout = join(import.meta.dirname, '..', '..');
const readJson = (...path) => JSON.parse(readFileSync(join(checkout, ...path), 'utf8'));

/** Development dependencies of which the build copies parts into the packages, the font and the plots, with the licence of those parts. */
const copiedIn = { '@expo-google-fonts/biz-udpgothic': 'OFL-1.1', uplot: 'MIT' };

/** The folders of the npm packages that the programs need. */
function shippedPackages() {
  const { packages } = readJson('node_modules', '.package-lock.json');
  return Object.keys(packages).filter((path) => !packages[path].dev);
}

/** Copies the build and all that belongs to it into `folder`. @returns its package.json */
export function copyRelease(folder) {
  if (!hasChangedBinary(rocksdbPackage))
    throw new CannotPack('nothing is packed, because the build could not change the binary of RocksDB');
  const { scripts, ...manifest } = readJson('package.json');
  delete manifest.devDependencies;
  const shipped = shippedPackages();
  const needed = shipped.filter((path) => /^node_modules\/(@[^/]+\/)?[^/]+$/.test(path));
  for (const path of [...manifest.files, 'README.md', 'README.ja.md', 'LICENSE', ...needed])
    cpSync(join(checkout, path), join(folder, path), { recursive: true, verbatimSymlinks: true });
  forgetAbsentBinaries(folder);
  addMissingLicences(folder, shipped);
  addXxhashLicence(folder);
  const released = { ...manifest, scripts: { 'build-rocksdb': scripts['build-rocksdb'] } };
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(released, null, 2)}\n`);
  return released;
}

/** The components of the SBOM of a copied release, once the folder has its final binaries. */
export const releaseComponents = (folder) => [
  ...shippedPackages().flatMap((path) => npmComponents(join(folder, path))),
  ...Object.entries(copiedIn).flatMap(([name, licence]) =>
    npmComponents(join(checkout, 'node_modules', name), licence),
  ),
];
