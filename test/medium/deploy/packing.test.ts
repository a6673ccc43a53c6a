/** Tests how the packaging scripts check their arguments, and prepare the npm packages that they bundle. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const scripts = join(findPackageRoot(), 'scripts');

for (const script of ['pack-release.js', 'pack-sdk.js', 'release.js'])
  test(`${script} refuses a file or two directories as its destination`, (t) => {
    const cwd = directoryFor(t);
    writeFileSync(join(cwd, 'notes.txt'), '');
    const run = (...args: readonly string[]) =>
      spawnSync(process.execPath, [join(scripts, script), ...args], { cwd, encoding: 'utf8' });
    const file = run('notes.txt');
    const two = run('my', 'packages');
    t.deepEqual([file.status, two.status], [2, 2]);
    t.regex(file.stderr, /notes\.txt is not a directory\nusage: /);
    t.regex(two.stderr, /^give one directory\nusage: /);
  });

/** Runs a function of a script in a checkout with these installed packages. @returns the manifest of the first package afterwards */
function prepared(t: ExecutionContext, script: string, call: string, packages: Record<string, object>) {
  const root = directoryFor(t);
  const manifestOf = (installed: string): string => join(root, 'node_modules', installed, 'package.json');
  for (const [installed, manifest] of Object.entries(packages)) {
    mkdirSync(join(root, 'node_modules', installed), { recursive: true });
    writeFileSync(manifestOf(installed), JSON.stringify(manifest));
  }
  cpSync(scripts, join(root, 'scripts'), {
    recursive: true,
    filter: (path) => path !== join(scripts, 'site'),
  });
  writeFileSync(join(root, 'package.json'), '{ "type": "module" }');
  const program = `(await import('./scripts/${script}')).${call}`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', program], { cwd: root });
  const [first = ''] = Object.keys(packages);
  return JSON.parse(readFileSync(manifestOf(first), 'utf8')) as Record<string, unknown>;
}

test('rocksdb is bundled with its licences, also if an earlier release has prepared the package', (t) => {
  const rocksdb = { files: ['*.js', 'prebuilds'] };
  const { files } = prepared(t, 'rocksdb-package.js', 'compileOnlyOnRequest()', { rocksdb });
  t.deepEqual(files, ['*.js', 'prebuilds', 'deps/**/LICENSE*', 'deps/**/COPYING']);
});

const withKoffi = {
  koffi: { optionalDependencies: { '@koromix/here': '1', '@koromix/elsewhere': '1' } },
  '@koromix/here': {},
};

test('a packed koffi needs only the binaries that are bundled with it', (t) => {
  const manifest = prepared(t, 'koffi-package.js', "forgetAbsentBinaries('.')", withKoffi);
  t.deepEqual(manifest, { optionalDependencies: { '@koromix/here': '1' } });
});

test("a build leaves koffi's binaries for all platforms in the checkout's list", (t) => {
  t.deepEqual(prepared(t, 'koffi-package.js', 'removeInstallScript()', withKoffi), withKoffi.koffi);
});
