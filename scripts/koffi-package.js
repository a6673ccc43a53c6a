// The koffi package as this one bundles it. npm runs the install scripts of bundled packages too. That of koffi would compile it where its
// prebuilt binary does not load, also for the many installations that never use a PKCS#11 token.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Does nothing if it was done before, or if the package is not there. */
export function removeInstallScript() {
  const file = join(import.meta.dirname, '..', 'node_modules', 'koffi', 'package.json');
  if (!existsSync(file)) return;
  const { scripts, ...manifest } = JSON.parse(readFileSync(file, 'utf8'));
  if (scripts === undefined) return;
  // A new file, because the old one may be a hard link into a package store.
  rmSync(file);
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`);
}
