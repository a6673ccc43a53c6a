// Writes the software bill of materials (SBOM) of one package, in the CycloneDX format. It is made from the files that are packed,
// because `npm sbom --omit dev` leaves out what both the programs and the development tools need.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CannotPack, run } from './tools.js';

const snappy = ['google/snappy', '1.1.7', 'BSD-3-Clause'];

/** The C++ libraries in the prebuilt binaries of npm packages, whose sources are in their folder `deps`. */
const compiledLibraries = {
  'rocksdb@5.2.1': [['facebook/rocksdb', '6.17.3', 'Apache-2.0 OR GPL-2.0-only'], snappy],
  'classic-level@3.0.0': [['google/leveldb', '1.20', 'BSD-3-Clause'], snappy],
};

function component(namespace, name, version, license) {
  const purl = `pkg:${namespace}/${name.split('/').map(encodeURIComponent).join('/')}@${encodeURIComponent(version)}`;
  const licenses = typeof license === 'string' ? [{ expression: license }] : undefined;
  return { 'bom-ref': purl, type: 'library', name, version, purl, licenses };
}

/** The npm package in a folder, and the libraries that are compiled into it. */
export function npmComponents(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const libraries = existsSync(join(folder, 'prebuilds')) ? compiledLibraries[`${name}@${version}`] : [];
  if (libraries === undefined)
    throw new CannotPack(
      `${name} ${version} has prebuilt binaries; list their libraries in scripts/pack/sbom.js`,
    );
  return [
    component('npm', name, version, license),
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
    return { ...component(`deb/${vendor}`, name, own), properties };
  });
  return [{ 'bom-ref': `os:${vendor}`, type: 'operating-system', name: vendor, version }, ...packages];
}

/** Writes FILE.cdx.json. It has no date, so that the same package gives the same bytes. */
export function writeSbom(file, { name, version, components }) {
  const hashes = [{ alg: 'SHA-256', content: createHash('sha256').update(readFileSync(file)).digest('hex') }];
  const byReference = new Map(components.map((one) => [one['bom-ref'], one]));
  const references = [...byReference.keys()].sort();
  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { 'bom-ref': name, type: 'application', name, version, hashes } },
    components: references.map((reference) => byReference.get(reference)),
    dependencies: [{ ref: name, dependsOn: references }],
  };
  writeFileSync(`${file}.cdx.json`, `${JSON.stringify(sbom, null, 2)}\n`);
}
