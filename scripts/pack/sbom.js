// Writes the software bill of materials (SBOM) of one package, in the CycloneDX format. It is made from the files that are packed,
// because `npm sbom --omit dev` leaves out what both the programs and the development tools need.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { binaryChange, hasChangedBinary } from '../rocksdb-package.js';
import { CannotPack, run } from './tools.js';

const snappy = ['google/snappy', '1.1.7', 'BSD-3-Clause'];
/** RocksDB contains parts of LevelDB, and xxHash. */
const rocksdb = [
  'facebook/rocksdb',
  '6.17.3',
  '(Apache-2.0 OR GPL-2.0-only) AND BSD-3-Clause AND BSD-2-Clause',
];

/** The C++ libraries in the binaries of npm packages, whose licence texts are in their folder `deps`. */
const compiledLibraries = {
  'rocksdb@5.2.1': [rocksdb, snappy],
  'classic-level@3.0.0': [['google/leveldb', '1.20', 'BSD-3-Clause'], snappy],
};

const GCC_RUNTIME = 'GPL-3.0-or-later WITH GCC-exception-3.1';

/** The licence of the files that an image takes from each Debian package. A package's copyright file also covers files that are left out. */
const systemLicences = {
  libatomic1: GCC_RUNTIME,
  libc6: 'LGPL-2.1-or-later',
  'libgcc-s1': GCC_RUNTIME,
  libsmartcols1: 'LGPL-2.1-or-later',
  'libstdc++6': GCC_RUNTIME,
  tini: 'MIT',
  'util-linux': 'GPL-2.0-or-later',
};

function component(namespace, name, version, licence) {
  if (typeof licence !== 'string')
    throw new CannotPack(
      `the licence of ${name} ${version} is not known; find it, and name it in scripts/pack/sbom.js`,
    );
  const purl = `pkg:${namespace}/${name.split('/').map(encodeURIComponent).join('/')}@${encodeURIComponent(version)}`;
  return { 'bom-ref': purl, type: 'library', name, version, purl, licenses: [{ expression: licence }] };
}

/** CycloneDX calls the descent of a changed component its pedigree. */
function changedRocksdb(original) {
  const { file, originalSha256, changedSha256, notice } = binaryChange;
  const notes = `${file} had the SHA-256 ${originalSha256}, and now has ${changedSha256}. ${notice}`;
  const { type, name, version, purl } = original;
  const pedigree = { ancestors: [{ type, name, version, purl }], patches: [{ type: 'unofficial' }], notes };
  return { ...original, pedigree };
}

/**
 * The npm package in a folder, and the libraries that are compiled into it.
 * @param licenceOfPart takes the place of the package's licence if only a part of the package is packed
 */
export function npmComponents(folder, licenceOfPart) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const libraries = existsSync(join(folder, 'prebuilds')) ? compiledLibraries[`${name}@${version}`] : [];
  if (libraries === undefined)
    throw new CannotPack(
      `${name} ${version} has prebuilt binaries; list their libraries in scripts/pack/sbom.js`,
    );
  const own = component('npm', name, version, licenceOfPart ?? license);
  return [
    hasChangedBinary(folder) ? changedRocksdb(own) : own,
    ...libraries.map((library) => component('github', ...library)),
  ];
}

export const nodeComponent = (version) => ({
  ...component('generic', 'node', version, 'MIT'),
  type: 'platform',
});

/**
 * The distribution of this machine, and some of its installed packages. A scanner needs the distribution to choose its list of
 * vulnerabilities, and that list names source packages: libc6 is found under glibc.
 */
export function systemComponents(names, architecture) {
  const release = readFileSync('/etc/os-release', 'utf8');
  const [vendor, version] = ['ID', 'VERSION_ID'].map(
    (key) => new RegExp(`^${key}="?([\\w.-]+)`, 'm').exec(release)?.[1],
  );
  const packages = names.map((name) => {
    const format = '--showformat=${Version} ${source:Package} ${source:Version}';
    const [own, source, sourceVersion] = run('dpkg-query', [
      '--show',
      format,
      `${name}:${architecture}`,
    ]).split(' ');
    const properties = [
      { name: 'aquasecurity:trivy:SrcName', value: source },
      { name: 'aquasecurity:trivy:SrcVersion', value: sourceVersion },
    ];
    return { ...component(`deb/${vendor}`, name, own, systemLicences[name]), properties };
  });
  return [{ 'bom-ref': `os:${vendor}`, type: 'operating-system', name: vendor, version }, ...packages];
}

/** Writes FILE.cdx.json. It has no date, so that the same package gives the same bytes. */
export function writeSbom(file, { name, version, license, components }) {
  const licenses = [{ expression: license }];
  const hashes = [{ alg: 'SHA-256', content: createHash('sha256').update(readFileSync(file)).digest('hex') }];
  const byReference = new Map(components.map((one) => [one['bom-ref'], one]));
  const references = [...byReference.keys()].sort();
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { 'bom-ref': name, type: 'application', name, version, licenses, hashes } },
    components: references.map((reference) => byReference.get(reference)),
    dependencies: [{ ref: name, dependsOn: references }],
  };
  writeFileSync(`${file}.cdx.json`, `${JSON.stringify(sbom, null, 2)}\n`);
}
