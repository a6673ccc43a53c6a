/** Tests that a release's file names have no character that GitHub would replace, so that the names still match SHA256SUMS. */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';

test('the Debian package of a pre-release has no tilde in the name of its file', async (t) => {
  const script = pathToFileURL(join(findPackageRoot(), 'scripts/pack/deb.js')).href;
  const { debFileName } = (await import(script)) as { debFileName: (program: object) => string };
  const program = { name: 'taad', nodeVersion: '26.1.0', architecture: 'amd64' };
  t.is(debFileName({ ...program, version: '1.0.0' }), 'taad_1.0.0+node26.1.0_amd64.deb');
  t.is(debFileName({ ...program, version: '1.0.0-rc.1' }), 'taad_1.0.0-rc.1+node26.1.0_amd64.deb');
});
