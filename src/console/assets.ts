/** The console's static files. They are read once at start-up, so that no request path ever reaches the file system. */

import { readdirSync, readFileSync } from 'node:fs';
import { extname, join, sep } from 'node:path';

export interface Asset {
  readonly type: string;
  readonly bytes: Uint8Array;
}

const types = new Map([
  ['.html', 'text/html; charset=utf-8'],
  ['.js', 'text/javascript; charset=utf-8'],
  ['.css', 'text/css; charset=utf-8'],
  ['.svg', 'image/svg+xml'],
]);

/** Reads all assets, keyed by URL path. */
export function readAssets(): ReadonlyMap<string, Asset> {
  const assets = new Map<string, Asset>();
  for (const folder of ['browser', 'view'])
    for (const name of readdirSync(join(import.meta.dirname, folder), {
      recursive: true,
      encoding: 'utf8',
    })) {
      const type = types.get(extname(name));
      if (type === undefined) continue;
      const bytes = readFileSync(join(import.meta.dirname, folder, name));
      assets.set(name === 'index.html' ? '/' : `/${folder}/${name.replaceAll(sep, '/')}`, { type, bytes });
    }
  // The only modules outside the console that the views import.
  for (const path of [
    '/base/safe-text.js',
    '/base/thrown.js',
    '/state-machine/audits/conditions.js',
    '/state-machine/concerns/gap-texts.js',
    '/operations/cluster-client/device-troubles.js',
    '/reporting/diagnosis/clock-states.js',
    '/reporting/diagnosis/verdicts.js',
  ]) {
    const bytes = readFileSync(join(import.meta.dirname, '..', path));
    assets.set(path, { type: 'text/javascript; charset=utf-8', bytes });
  }
  return assets;
}
