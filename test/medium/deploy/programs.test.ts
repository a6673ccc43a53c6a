/** Tests that the programs which package.json declares start as users run them after an installation: through a link, without `node` in front. */

import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const root = findPackageRoot();
const { bin, version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly bin: Readonly<Record<string, string>>;
  readonly version: string;
};

for (const [name, path] of Object.entries(bin)) {
  test(`${name} runs through a link`, (t) => {
    const directory = directoryFor(t, 'taa-programs-');
    symlinkSync(join(root, path), join(directory, name));
    const ran = spawnSync(join(directory, name), ['--version'], { encoding: 'utf8' });
    t.is(ran.stdout, `${version}\n`, ran.error?.message ?? ran.stderr);
  });
}

test('taad ends a command only when a slow reader has got all its output', (t) => {
  // The module stands for a long report, and the refused option ends the command at once.
  const report = 'data:text/javascript,process.stdout.write("x".repeat(1e6))';
  const script = '"$0" --import "$1" "$2" build-rocksdb --unknown | (sleep 3; wc -c)';
  const taad = join(root, bin['taad'] ?? '');
  t.is(
    Number(spawnSync('sh', ['-c', script, process.execPath, report, taad], { encoding: 'utf8' }).stdout),
    1e6,
  );
});
