/** Tests the steps around the compilation of RocksDB. A stub replaces npm and the compiler; the part `rocksdb` of .ci/nightly runs the real ones. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const lockOf = (integrity: string): string =>
  JSON.stringify({
    packages: { 'node_modules/rocksdb': { integrity }, 'node_modules/napi-macros': { integrity: 'macros' } },
  });

const NPM = `#!/bin/sh
echo "$1" >> "$CHECKOUT/npm-calls"
if [ "$1" = install ]; then mkdir -p node_modules/rocksdb && echo "$FETCHED" > node_modules/.package-lock.json
else mkdir -p build/Release && echo compiled > build/Release/leveldown.node; fi
`;

/** A checkout whose lock file names the sources "locked". */
function checkout(t: ExecutionContext) {
  const root = directoryFor(t);
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  for (const script of [
    'build-rocksdb.js',
    'command-line.js',
    'rocksdb-binary.js',
    'rocksdb-package.js',
    'pack/installed-manifest.js',
  ])
    cpSync(join(findPackageRoot(), 'scripts', script), join(root, 'scripts', script));
  write('package.json', '{ "type": "module" }');
  write('package-lock.json', lockOf('locked'));
  for (const name of ['rocksdb', 'napi-macros'])
    write(`node_modules/${name}/package.json`, '{ "version": "1.0.0" }');
  // It loads, as the package does with a prebuilt binary.
  write('node_modules/rocksdb/index.js', '');
  for (const tool of ['c++', 'make', 'python3', 'strip']) write(`bin/${tool}`, '#!/bin/sh\n');
  write('bin/npm', NPM);
  write(
    'compile.js',
    `import { addCompiledRocksdb } from './scripts/rocksdb-binary.js';
     addCompiledRocksdb(process.argv[2], { nodeFolder: '.', jobs: 1 });`,
  );
  const env = {
    PATH: `${join(root, 'bin')}:${process.env['PATH']}`,
    CHECKOUT: root,
    TAA_ROCKSDB_CACHE: join(root, 'cache'),
  };
  return {
    compile: (into: string, fetched: string) =>
      spawnSync(process.execPath, ['compile.js', into], {
        cwd: root,
        encoding: 'utf8',
        env: { ...env, FETCHED: lockOf(fetched) },
      }),
    buildRocksdb: () =>
      spawnSync(process.execPath, ['scripts/build-rocksdb.js'], {
        cwd: root,
        encoding: 'utf8',
        env: { ...env, FETCHED: lockOf('locked') },
      }),
    hasBinary: (folder: string) => existsSync(join(root, folder, 'build', 'Release', 'leveldown.node')),
    npmCalls: () => readFileSync(join(root, 'npm-calls'), 'utf8').trim().split('\n'),
  };
}

test('other sources than the lock file names are not compiled', (t) => {
  const { compile, hasBinary, npmCalls } = checkout(t);
  t.regex(compile('first', 'replaced').stderr, /other sources of rocksdb than package-lock.json names/);
  t.deepEqual([npmCalls(), hasBinary('first')], [['install'], false]);
});

test('the locked sources are compiled once for all packages', (t) => {
  const { compile, hasBinary, npmCalls } = checkout(t);
  for (const folder of ['first', 'second'])
    t.deepEqual([compile(folder, 'locked').status, hasBinary(folder)], [0, true]);
  t.deepEqual(npmCalls(), ['install', 'exec']);
});

test('build-rocksdb compiles although a prebuilt binary loads, and only once', (t) => {
  const { buildRocksdb, hasBinary } = checkout(t);
  t.is(buildRocksdb().status, 0);
  t.true(hasBinary('node_modules/rocksdb'));
  t.regex(buildRocksdb().stdout, /nothing to do/);
});
