/** Tests that the build refuses JavaScript features in the web pages that Node has but users' browsers may lack. */

import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, resolve } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { directoryFor } from '../../support/directory-for.js';

const { checkForBrowsers, PAGES_PROJECT } = createRequire(import.meta.url)(resolve('scripts/pages.js')) as {
  checkForBrowsers: (project: string) => string[];
  PAGES_PROJECT: string;
};

/** The errors of a page that imports a module with this code. */
function errorsOf(t: ExecutionContext, code: string): string[] {
  const folder = directoryFor(t, 'page-', resolve('dist'));
  writeFileSync(join(folder, 'imported.ts'), `${code}\nexport {};\n`);
  writeFileSync(join(folder, 'page.ts'), "import './imported.js';\n");
  const project = join(folder, 'tsconfig.json');
  writeFileSync(project, JSON.stringify({ extends: PAGES_PROJECT, include: ['page.ts'] }));
  return checkForBrowsers(project);
}

test('a page may use ES2023', (t) => {
  t.deepEqual(errorsOf(t, 'document.title = [2, 1].toSorted().with(0, 3).join();'), []);
});

for (const code of [
  'Map.groupBy([1], String);',
  'new Map<number, number>().getOrInsertComputed(1, Number);',
  'new Set().union(new Set());',
  '[1].values().map(String);',
  "RegExp.escape('a');",
  'Promise.withResolvers();',
  '/[a--b]/v.test("a");',
  '{ using lock = { [Symbol.dispose]() {} }; }',
  "Buffer.from('a');",
])
  test(`the build refuses a page that imports ${code}`, (t) => {
    t.regex(errorsOf(t, code).join('\n'), /imported\.ts\(1,\d+\): error/);
  });
