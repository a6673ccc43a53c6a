// The koffi package as this one bundles it.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const modules = join(import.meta.dirname, '..', 'node_modules');

/** Does nothing if it was done before, or if the package is not there. */
export function prepareKoffiForBundling() {
  const file = join(modules, 'koffi', 'package.json');
  if (!existsSync(file)) return;
  const before = readFileSync(file, 'utf8');
  const manifest = JSON.parse(before);
  // npm runs the install scripts of bundled packages too. That of koffi would compile it where its prebuilt binary does not load, also for
  // the many installations that never use a PKCS#11 token.
  delete manifest.scripts;
  // npm never fetches what a bundled package needs, but `npm ci` refuses a project whose lock file lacks the other platforms' binaries.
  manifest.optionalDependencies = Object.fromEntries(
    Object.entries(manifest.optionalDependencies).filter(([name]) => existsSync(join(modules, name))),
  );
  const after = `${JSON.stringify(manifest, null, 2)}\n`;
  if (after === before) return;
  // A new file, because the old one may be a hard link into a package store.
  rmSync(file);
  writeFileSync(file, after);
}
