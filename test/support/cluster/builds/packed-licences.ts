/** Looks in an unpacked package for the licence texts that its software bill of materials (SBOM) promises. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

interface Component {
  readonly type: string;
  readonly name: string;
  readonly version: string;
  readonly purl?: string;
  readonly licenses?: readonly { readonly expression?: string }[];
}

const GPL_2 = /GNU GENERAL PUBLIC LICENSE Version 2, June 1991/;

/** By SPDX identifier: words of the licence's full text, which a mere mention of the licence lacks. */
const wordsOf: Readonly<Record<string, RegExp>> = {
  'Apache-2.0': /TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION/,
  'BSD-2-Clause': /provided with the distribution\. THIS SOFTWARE IS PROVIDED/,
  'BSD-3-Clause': /to endorse or promote products derived/,
  'GCC-exception-3.1': /GCC RUNTIME LIBRARY EXCEPTION Version 3\.1/,
  'GPL-2.0': GPL_2,
  'GPL-2.0-only': GPL_2,
  'GPL-2.0-or-later': GPL_2,
  'GPL-3.0-or-later': /GNU GENERAL PUBLIC LICENSE Version 3, 29 June 2007/,
  ISC: /Permission to use, copy, modify, and\/or distribute/,
  'LGPL-2.1-or-later': /GNU LESSER GENERAL PUBLIC LICENSE Version 2\.1, February 1999/,
  MIT: /Permission is hereby granted, free of charge/,
  'MIT-0': /Permission is hereby granted, free of charge/,
  'OFL-1.1': /SIL OPEN FONT LICENSE Version 1\.1/,
};

/** The components that have no folder of their own, with the paths of their licence files. */
const placesOf: Readonly<Record<string, RegExp>> = {
  '@expo-google-fonts/biz-udpgothic': /\/BIZUDPGothic-LICENSE\.txt$/,
  'facebook/rocksdb': /\/deps\/rocksdb\/rocksdb\/(LICENSE[^/]*|COPYING)$/,
  'google/leveldb': /\/deps\/leveldb\/[^/]+\/LICENSE$/,
  'google/snappy': /\/deps\/snappy\/[^/]+\/COPYING$/,
  node: /\/bin\/node\.LICENSE$/,
  uplot: /\/uplot-LICENSE\.txt$/,
};

const read = (path: string): string => readFileSync(path, 'utf8');

/** The copyright file of a Debian package, and those texts that the file points to and the image has. */
function debianTexts(root: string, name: string): string[] {
  const copyright = read(join(root, 'usr/share/doc', name, 'copyright'));
  const named = copyright.match(/\/usr\/share\/common-licenses\/[\w.-]*\w/g) ?? [];
  const present = named.map((path) => join(root, path)).filter(existsSync);
  return [copyright, ...present.map(read)];
}

/** The licence files beside the package.json of an npm package, or the package's section in the notices of a bundle. */
function npmTexts(files: readonly string[], { name, version }: Component): string[] {
  const isBesideManifest = (path: string): boolean => {
    const manifest = join(dirname(path), 'package.json');
    if (!existsSync(manifest)) return false;
    const found = JSON.parse(read(manifest)) as Partial<Component>;
    // The Debian package and the image of the npm package taa are called taad.
    return found.name === (name === 'taad' ? 'taa' : name) && found.version === version;
  };
  const own = files.filter((path) => /^licen[cs]e/i.test(basename(path))).filter(isBesideManifest);
  const sections = files
    .filter((path) => basename(path) === 'THIRD-PARTY-NOTICES.txt')
    .flatMap((path) => read(path).split(/^-{80}$/m))
    .filter((section) => section.includes(`\n${name} ${version}\n`));
  return [...own.map(read), ...sections];
}

function textsOf(root: string, files: readonly string[], component: Component): string[] {
  const place = placesOf[component.name];
  if (place !== undefined) return files.filter((path) => place.test(path)).map(read);
  if (component.purl?.startsWith('pkg:deb/')) return debianTexts(root, component.name);
  return npmTexts(files, component);
}

/**
 * @param root the folder of the unpacked package
 * @param files the paths of all files in that folder
 * @returns one line for each component without a licence, and for each licence without its text
 */
export function missingLicences(
  root: string,
  files: readonly string[],
  components: readonly Component[],
): string[] {
  const missing: string[] = [];
  // The operating system only tells a scanner where the Debian packages come from.
  for (const component of components.filter(({ type }) => type !== 'operating-system')) {
    const expression = component.licenses?.[0]?.expression ?? '';
    const licences = expression.split(/[ ()]+/).filter((word) => !['', 'AND', 'OR', 'WITH'].includes(word));
    if (licences.length === 0) missing.push(`${component.name} has no licence in the SBOM`);
    const text = textsOf(root, files, component).join(' ').replaceAll(/\s+/g, ' ');
    for (const licence of licences)
      if (wordsOf[licence]?.test(text) !== true)
        missing.push(`${component.name} lacks the text of ${licence}`);
  }
  return missing;
}
