// The koffi package as this one bundles it.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { changeManifest } from './pack/installed-manifest.js';

const koffiIn = (root) => join(root, 'node_modules', 'koffi');

/**
 * npm runs the install scripts of bundled packages too. That of koffi would compile it where its prebuilt binary does not load, also for
 * the many installations that never use a PKCS#11 token.
 */
export function removeInstallScript() {
  changeManifest(koffiIn(join(import.meta.dirname, '..')), (manifest) => delete manifest.scripts);
}

/**
 * npm never fetches what a bundled package needs, but `npm ci` refuses a project whose lock file lacks the other platforms' binaries.
 * @param root a copy that is about to be packed. A checkout keeps the whole list, from which npm writes its lock file
 */
export function forgetAbsentBinaries(root) {
  changeManifest(koffiIn(root), (manifest) => {
    const binaries = Object.entries(manifest.optionalDependencies ?? {});
    const present = binaries.filter(([name]) => existsSync(join(root, 'node_modules', name)));
    manifest.optionalDependencies = Object.fromEntries(present);
  });
}
