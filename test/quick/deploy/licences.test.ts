/** Tests that every npm package in a release has a licence file in its folder, as deploy/debian/copyright claims. */

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const root = findPackageRoot();

async function addMissingLicences(release: string, packages: readonly string[]): Promise<void> {
  const script = (await import(pathToFileURL(join(root, 'scripts/pack/licences.js')).href)) as {
    addMissingLicences(release: string, packages: readonly string[]): void;
  };
  script.addMissingLicences(release, packages);
}

test('every package of a release gets a licence file, also brotli and dfa, which are published without one', async (t) => {
  const release = directoryFor(t);
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { dev?: boolean }>;
  };
  const shipped = Object.keys(packages).filter(
    (path) => path !== '' && packages[path]?.dev !== true && existsSync(join(root, path)),
  );
  // Empty files under the real names: only the names matter here.
  for (const path of shipped) {
    mkdirSync(join(release, path), { recursive: true });
    for (const entry of readdirSync(join(root, path), { withFileTypes: true }))
      if (entry.isFile()) writeFileSync(join(release, path, entry.name), '');
  }
  await addMissingLicences(release, shipped);
  for (const name of ['brotli', 'dfa'])
    t.regex(
      readFileSync(join(release, 'node_modules', name, 'LICENSE'), 'utf8'),
      /Permission is hereby granted/,
    );
});

test('a new package without a licence stops the packing', async (t) => {
  const release = directoryFor(t);
  mkdirSync(join(release, 'node_modules/bare'), { recursive: true });
  await t.throwsAsync(addMissingLicences(release, ['node_modules/bare']), {
    message: /bare has no licence file; /,
  });
});
