/** Computes one digest of this program's installed files. It reads them all synchronously, so it must not run on a node's main thread. */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { InstalledFiles } from '#state-machine/members/node-report.js';

interface PackageFile {
  readonly files?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
}

const packageIn = (folder: string): PackageFile =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as PackageFile;

/** SHA-256 of the `sha256sum` output for the files, sorted bytewise by path. @throws errors of the file system */
export function installedFiles(root: string): InstalledFiles {
  const own = ['package.json', ...(packageIn(root).files ?? [])].filter((path) =>
    existsSync(join(root, path)),
  );
  const paths = [...new Set([...own, ...packagesNeeded(root)].flatMap((path) => filesAt(root, path)))]
    .map((path) => Buffer.from(path))
    .sort((a, b) => a.compare(b))
    .map(String);
  const list = createHash('sha256');
  for (const path of paths)
    list.update(
      `${createHash('sha256')
        .update(readFileSync(join(root, path)))
        .digest('hex')}  ${path}\n`,
    );
  return { count: paths.length, digest: new Uint8Array(list.digest()) };
}

/** The folders of the run-time dependencies. A checkout also has development tools in node_modules, which are left out. */
function packagesNeeded(root: string): readonly string[] {
  // Iterating over a Set also visits the items that are added meanwhile.
  const folders = new Set(['.']);
  for (const folder of folders)
    for (const name of Object.keys(packageIn(join(root, folder)).dependencies ?? {})) {
      const found = resolvePackage(root, folder, name);
      if (found !== null) folders.add(found);
    }
  return [...folders].slice(1);
}

/** Resolves a package as Node does, but not above the root. */
function resolvePackage(root: string, from: string, name: string): string | null {
  const folder = join(from, 'node_modules', name);
  if (existsSync(join(root, folder, 'package.json'))) return folder;
  return from === '.' ? null : resolvePackage(root, dirname(from), name);
}

function filesAt(root: string, path: string): readonly string[] {
  if (!statSync(join(root, path)).isDirectory()) return [path];
  return readdirSync(join(root, path), { withFileTypes: true }).flatMap((entry) => {
    const inner = join(path, entry.name);
    if (entry.isDirectory()) return filesAt(root, inner);
    // Links to files are followed. Links to folders are skipped, because they could form a cycle.
    return statSync(join(root, inner), { throwIfNoEntry: false })?.isFile() === true ? [inner] : [];
  });
}
