// Every package in a release comes with its licence, as deploy/debian/copyright promises. For the few that are published without a licence
// file, ./licences has one.
import { copyFileSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { CannotPack } from './tools.js';

/** @param packages folders such as node_modules/NAME, relative to `release` */
export function addMissingLicences(release, packages) {
  for (const path of packages) {
    const folder = join(release, path);
    if (readdirSync(folder).some((name) => /^(licen[cs]e|copying)/i.test(name))) continue;
    const name = path.split('node_modules/').at(-1);
    // The binaries of koffi, one package for each platform, are built from its sources.
    if (name.startsWith('@koromix/koffi-')) {
      copyFileSync(join(release, 'node_modules', 'koffi', 'LICENSE.txt'), join(folder, 'LICENSE'));
      continue;
    }
    const supplied = `licences/${name}.txt`;
    if (!existsSync(join(import.meta.dirname, supplied)))
      throw new CannotPack(
        `${path} has no licence file; find its licence, and put it in scripts/pack/${supplied}`,
      );
    copyFileSync(join(import.meta.dirname, supplied), join(folder, 'LICENSE'));
  }
}

/** The binary of RocksDB contains xxHash, whose licence stands only in source files, which no package keeps. */
export function addXxhashLicence(release) {
  const rocksdb = join(release, 'node_modules/rocksdb/deps/rocksdb/rocksdb');
  copyFileSync(join(import.meta.dirname, 'licences/xxhash.txt'), join(rocksdb, 'LICENSE.xxhash'));
}
