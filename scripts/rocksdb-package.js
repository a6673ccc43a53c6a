// Prepares the rocksdb package for bundling by `npm pack`.
//
// npm runs the install scripts of bundled packages too, and compiles any with a `binding.gyp`. Under Node ≥ 22, where the prebuilt binary
// does not load, that takes eleven minutes, and fails the installation if there is no compiler. So automatic compilation is disabled and
// the sources are left out; `build-rocksdb` fetches them.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { changeManifest } from './pack/installed-manifest.js';

export const rocksdbPackage = join(import.meta.dirname, '..', 'node_modules', 'rocksdb');

/** Does nothing if it was done before, or if the package is not there. */
export function compileOnlyOnRequest() {
  changeManifest(rocksdbPackage, (manifest) => {
    delete manifest.scripts;
    // Locally compiled binaries are excluded, because a tarball must suit all platforms. The licences cover the prebuilt binaries.
    manifest.files = ['*.js', 'prebuilds', 'deps/**/LICENSE*', 'deps/**/COPYING'];
  });
  rmSync(join(rocksdbPackage, 'binding.gyp'), { force: true });
}
