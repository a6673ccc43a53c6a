/**
 * Tests that the text replacements with which slow tests plant bugs still match the compiled code, so that a stale replacement is noticed
 * without running the slow tests.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import test from 'ava';
import { altered, alteredTexts, type Alteration } from '../../support/cluster/builds/altered-build.js';

const writesAlterations = (text: string): boolean =>
  /\bfind[:,]/.test(text) && /\breplace(?:[:,]| \})/.test(text);

const sources = (): readonly string[] =>
  ['test', 'bench']
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${name.replaceAll('\\', '/')}`,
      ),
    )
    .filter((file) => file.endsWith('.ts') && !/\/(altered-build|alterations\.test)\.ts$/.test(file))
    .filter((file) => /\/(fixes|mutants)\.ts$/.test(file) || writesAlterations(readFileSync(file, 'utf8')));

/** Finds the alterations in what a module exports. Those of one `alterations` belong together, and may build on each other. */
function groupsIn(value: unknown): readonly (readonly Alteration[])[] {
  if (typeof value !== 'object' || value === null) return [];
  if ('alterations' in value) return [value.alterations as readonly Alteration[]];
  if ('file' in value && 'find' in value) return [[value as Alteration]];
  return Object.values(value).flatMap(groupsIn);
}

test('every mutant, missing fix and planted bug still fits the compiled program', async (t) => {
  const files = sources();
  t.true(files.includes('test/support/simulation/mutants.ts'));
  for (const file of files) {
    const compiled = pathToFileURL(resolve('dist', file.replace(/ts$/, 'js'))).href;
    const groups = file.startsWith('test/support/') ? groupsIn({ ...(await import(compiled)) }) : [];
    t.not(groups.length, 0, `${file} alters the build: export its alterations from a file in test/support`);
    for (const group of groups) t.notThrows(() => alteredTexts(group), `adapt this alteration of ${file}`);
  }
});

test('an alteration whose place is gone or ambiguous is an error', (t) => {
  const gone = { file: 'a.js', find: 'x', replace: 'y' };
  t.throws(() => altered('', gone), { message: /0 times/ });
  t.throws(() => altered('x x', gone), { message: /2 times/ });
});
