// The koffi package as this one bundles it.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Does nothing if nothing changes, or if the package is not there. */
function changeManifest(root, change) {
  const file = join(root, 'node_modules', 'koffi', 'package.json');
  if (!existsSync(file)) return;
  const before = readFileSync(file, 'utf8');
  const manifest = JSON.parse(before);
  change(manifest);
  const after = `${JSON.stringify(manifest, null, 2)}\n`;
  if (after === before) return;
  // A new file, because the old one may be a hard link into a package store.
  rmSync(file);
  writeFileSync(file, after);
}

/**
 * npm runs the install scripts of bundled packages too. That of koffi would compile it where its prebuilt binary does not load, also for
 * the many installations that never use a PKCS#11 token.
 */
export function removeInstallScript() {
  changeManifest(join(import.meta.dirname, '..'), (manifest) => delete manifest.scripts);
}

/**
 * npm never fetches what a bundled package needs, but `npm ci` refuses a project whose lock file lacks the other platforms' binaries.
 * @param root a copy that is about to be packed. A checkout keeps the whole list, from which npm writes its lock file
 */
export function forgetAbsentBinaries(root) {
  changeManifest(root, (manifest) => {
    const binaries = Object.entries(manifest.optionalDependencies ?? {});
    const present = binaries.filter(([name]) => existsSync(join(root, 'node_modules', name)));
    manifest.optionalDependencies = Object.fromEntries(present);
  });
}
