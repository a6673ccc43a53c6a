// Changes the package.json of an installed dependency, so that the dependency can be bundled.
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes nothing if the manifest is already as wanted, or if the package is not there. @param change modifies the manifest in place */
export function changeManifest(packageFolder, change) {
  const file = join(packageFolder, 'package.json');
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
