/**
 * Tests that the TypeScript types of `taa/sdk` and `taa/verify` resolve in a user's project. With `skipLibCheck`, an import that cannot
 * be followed silently gives `any`.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const root = findPackageRoot();

const program = `
import * as sdk from 'taa/sdk';
import * as verify from 'taa/verify';
type Untyped<Module> = { [Name in keyof Module]: 0 extends 1 & Module[Name] ? Name : never }[keyof Module];
export const none = (name: Untyped<typeof sdk> | Untyped<typeof verify>): never => name;
// @ts-expect-error A time is a bigint.
export const time = (client: sdk.TsaClient): string => client.now().best;
`;

test('every export of the libraries has its type under node10, nodenext and bundler', (t) => {
  // A run of single tests writes no declarations.
  t.is(spawnSync(process.execPath, [join(root, 'scripts', 'build.js')]).status, 0);
  const project = directoryFor(t);
  const installed = join(project, 'node_modules', 'taa');
  const filter = (path: string): boolean => !/\.(js|map|ttf)$/.test(path);
  for (const part of ['package.json', 'dist/src'])
    cpSync(join(root, part), join(installed, part), { recursive: true, filter });
  symlinkSync(join(root, 'node_modules'), join(installed, 'node_modules'));
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(project, 'program.ts'), program);
  for (const [resolution, module] of Object.entries({
    node10: 'commonjs',
    nodenext: 'nodenext',
    bundler: 'esnext',
  })) {
    // Version 7 of the compiler has no node10.
    const tsc = [join(root, 'node_modules', 'typescript', 'bin', 'tsc'), '--ignoreDeprecations', '6.0'];
    const options = ['--noEmit', '--strict', '--skipLibCheck', '--lib', 'es2022'];
    const chosen = ['--moduleResolution', resolution, '--module', module, 'program.ts'];
    const { status, stdout } = spawnSync(process.execPath, [...tsc, ...options, ...chosen], {
      cwd: project,
      encoding: 'utf8',
    });
    t.deepEqual([status, stdout], [0, ''], resolution);
  }
});
