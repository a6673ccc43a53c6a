/**
 * Loads internal modules from the build of another release, given the paths that those modules have today. The paths can differ, because up
 * to 0.9.0 every module was a folder directly below `src`.
 */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parse, stringify } from 'yaml';
import type { LedgerStore } from '#audit/storage.js';
import type { LabCluster } from '#lab/lab-cluster.js';
import type * as StoreModule from '#node/store/data-directory.js';

/** The first match counts. */
const flatFolders: readonly (readonly [today: RegExp, flat: string])[] = [
  [/^src\/evidence\//, 'src/verify/'],
  [/^src\/node\/core\//, 'src/node/'],
  [/^src\/node\/runtime\//, 'src/host/'],
  [/^src\/operations\/cluster-client\//, 'src/client/'],
  [/^src\/operations\/installer\//, 'src/site/'],
  [/^src\/platform\/program\//, 'src/daemon/'],
  [/^src\/reporting\/reports\//, 'src/report/'],
  [/^src\/(node|operations|platform|reporting)\//, 'src/'],
];

const isFlat = (checkout: string): boolean => existsSync(join(checkout, 'dist', 'src', 'verify'));

/** @param path below today's `dist`, such as `src/node/store/index.js` */
export function builtPathIn(checkout: string, path: string): string {
  const move = isFlat(checkout) ? flatFolders.find(([today]) => today.test(path)) : undefined;
  return join(checkout, 'dist', move === undefined ? path : path.replace(...move));
}

export const importFrom = async <Module>(checkout: string, path: string): Promise<Module> =>
  (await import(pathToFileURL(builtPathIn(checkout, path)).href)) as Module;

/** The checkout's `openDataDirectory`. The ledger of a flat checkout calls a snapshot an image, and would ignore today's name. */
export async function directoryOpenerOf(checkout: string): Promise<typeof StoreModule.openDataDirectory> {
  const { openDataDirectory } = await importFrom<typeof StoreModule>(
    checkout,
    'src/node/store/data-directory.js',
  );
  if (!isFlat(checkout)) return openDataDirectory;
  return async (options) => {
    const directory = await openDataDirectory(options);
    const ledger = directory.ledger as unknown as LedgerStore & { loadImage: LedgerStore['loadSnapshot'] };
    const write = ledger.write.bind(ledger);
    ledger.loadSnapshot = (done) => ledger.loadImage(done);
    ledger.write = (writes, done) => write(Object.assign({ image: writes.snapshot }, writes), done);
    return directory;
  };
}

/** Sets the election timers of a prepared cluster. The laboratories of 0.10.0 and earlier use `lan`, and this one uses `wan`. */
export function setTiming(cluster: LabCluster, timing: string): void {
  for (const file of cluster.files.configurations.values())
    writeFileSync(file, stringify({ ...(parse(readFileSync(file, 'utf8')) as object), timing }));
}
