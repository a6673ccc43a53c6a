/** Tests the one-byte patch that the build applies to the prebuilt RocksDB binary from npm. */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { linkSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';
import {
  CHANGED_OFFSET,
  originalBinary,
  PREBUILT,
  rocksdbPackage,
  withBinaries,
} from '../../support/node/store/rocksdb-binaries.js';

const script = (name: string): string => join(findPackageRoot(), 'scripts', name);
const load = createRequire(import.meta.url);
const { preferOwnSymbols } = load(script('rocksdb-package.js')) as {
  preferOwnSymbols: (folder: string) => string | null;
};
const { npmComponents } = load(script('pack/sbom.js')) as {
  npmComponents: (folder: string) => { pedigree?: { notes: string } }[];
};

function packageWith(t: ExecutionContext, binary: Uint8Array): { folder: string; file: string } {
  const folder = directoryFor(t);
  withBinaries(folder, {
    [PREBUILT]: binary,
    'package.json': readFileSync(join(rocksdbPackage, 'package.json')),
  });
  return { folder, file: join(folder, PREBUILT) };
}

test('the binary of RocksDB gets one other byte, and says so at its end', (t) => {
  const original = originalBinary();
  const { folder, file } = packageWith(t, original);
  t.is(preferOwnSymbols(folder), null);
  const changed = readFileSync(file);
  t.is(changed[CHANGED_OFFSET], 16);
  t.is(original.filter((byte, offset) => byte !== changed[offset]).length, 1);
  t.regex(changed.subarray(original.length).toString(), /changed this file/);
});

test('the binary of RocksDB is replaced once, and its link in a package store keeps the original', (t) => {
  const { folder, file } = packageWith(t, originalBinary());
  const stored = join(folder, 'stored');
  linkSync(file, stored);
  preferOwnSymbols(folder);
  const { ino } = statSync(file);
  t.is(preferOwnSymbols(folder), null);
  t.is(statSync(file).ino, ino);
  t.true(readFileSync(stored).equals(originalBinary()));
});

test('an unknown binary of RocksDB stays as it is', (t) => {
  const unknown = originalBinary().fill(1, 100, 101);
  const { folder, file } = packageWith(t, unknown);
  t.regex(preferOwnSymbols(folder) ?? '', /is not the binary that package-lock\.json names/);
  t.true(readFileSync(file).equals(unknown));
});

test('a binary of RocksDB that cannot be written stays whole, and the cause is named', (t) => {
  const { folder, file } = packageWith(t, originalBinary());
  const program = 'console.log(require(process.argv[1]).preferOwnSymbols(process.argv[2]))';
  // A limit on the size of files stops root too, which permissions do not.
  const limited = 'ulimit -f 100 && exec "$0" --eval "$@"';
  const said = execFileSync(
    'sh',
    ['-c', limited, process.execPath, program, script('rocksdb-package.js'), folder],
    { encoding: 'utf8' },
  );
  t.regex(said, /cannot be replaced \(EFBIG\)/);
  t.true(readFileSync(file).equals(originalBinary()));
  t.deepEqual(readdirSync(dirname(file)), ['node.napi.glibc.node']);
});

test('the SBOM names both hashes of a changed binary of RocksDB, and no change of another binary', (t) => {
  const { folder, file } = packageWith(t, originalBinary());
  const hash = (): string => createHash('sha256').update(readFileSync(file)).digest('hex');
  const before = hash();
  t.is(npmComponents(folder)[0]?.pedigree, undefined);
  preferOwnSymbols(folder);
  t.regex(npmComponents(folder)[0]?.pedigree?.notes ?? '', new RegExp(`${before}.*${hash()}`));
});
