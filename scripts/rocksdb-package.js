// Prepares the rocksdb package for bundling by `npm pack`.
//
// npm runs the install scripts of bundled packages too, and compiles any with a `binding.gyp`. Under Node ≥ 22, where the prebuilt binary
// does not load, that takes eleven minutes, and fails the installation if there is no compiler. So automatic compilation is disabled and
// the sources are left out; `build-rocksdb` fetches them.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const rocksdbPackage = join(import.meta.dirname, '..', 'node_modules', 'rocksdb');

/** Does nothing if it was done before, or if the package is not there. */
export function compileOnlyOnRequest() {
  const file = join(rocksdbPackage, 'package.json');
  if (!existsSync(file)) return;
  const before = readFileSync(file, 'utf8');
  const manifest = JSON.parse(before);
  delete manifest.scripts;
  // Locally compiled binaries are excluded, because a tarball must suit all platforms. The licences cover the prebuilt binaries.
  manifest.files = ['*.js', 'prebuilds', 'deps/**/LICENSE*', 'deps/**/COPYING'];
  const after = `${JSON.stringify(manifest, null, 2)}\n`;
  // `npm install` keeps the package as the build of another release has left it, so the whole text is compared.
  if (after !== before) writeFileSync(file, after);
  rmSync(join(rocksdbPackage, 'binding.gyp'), { force: true });
}
