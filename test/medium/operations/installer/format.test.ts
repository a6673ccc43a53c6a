import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { readContents } from '#operations/installer/safe/format.js';
import { GOLDEN_CONTENTS, GOLDEN_PASSPHRASE } from '../../../support/operations/installer/golden-maker.js';

test('a safe of the first format opens whole', async (t) => {
  const folder = join(findPackageRoot(), 'test/fixtures/formats/safe');
  t.deepEqual(structuredClone(await readContents(folder, GOLDEN_PASSPHRASE)), GOLDEN_CONTENTS);
});
