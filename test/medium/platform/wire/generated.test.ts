/** Tests that the files generated from proto/ and from tables are up to date, and that the published interfaces have no breaking change. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../../support/directory-for.js';
import { stalePages } from '../../../support/generated-pages.js';
import { breakingChanges, outlineOf } from '../../../support/platform/wire/proto-outline.js';
import type { Outline } from '../../../support/platform/wire/proto-outline.js';

const root = findPackageRoot();
const published = JSON.parse(readFileSync(join(root, 'test/fixtures/proto-outline.json'), 'utf8')) as Outline;

test('the types in src/platform/wire/gen are what npm run generate makes of proto/', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'taa-gen-'));
  t.teardown(() => {
    rmSync(folder, { recursive: true, force: true });
  });
  const result = spawnSync(process.execPath, [join(root, 'scripts/generate.js'), folder], {
    encoding: 'utf8',
  });
  t.is(result.status, 0, result.stderr);
  const files = (of: string): string[] =>
    readdirSync(of, { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.ts'))
      .sort();
  const checkedIn = join(root, 'src/platform/wire/gen');
  t.deepEqual(files(checkedIn), files(folder));
  for (const name of files(folder)) {
    t.is(readFileSync(join(checkedIn, name), 'utf8'), readFileSync(join(folder, name), 'utf8'), name);
  }
});

test('npm run generate refuses a directory that holds files, and a file, and deletes neither', (t) => {
  const folder = directoryFor(t);
  const notes = join(folder, 'notes.md');
  writeFileSync(notes, 'a day of work');
  for (const target of [folder, notes]) {
    const { status, stderr } = spawnSync(process.execPath, [join(root, 'scripts/generate.js'), target], {
      encoding: 'utf8',
    });
    t.is(status, 2);
    t.regex(stderr, /exists, and is not an empty directory/);
    t.is(readFileSync(notes, 'utf8'), 'a day of work');
  }
});

test('the pages of the libraries are current (npm run generate writes them)', async (t) => {
  t.deepEqual(await stalePages('api.js', 'libraryPages'), [], 'Run npm run generate, and commit these pages');
});

test('proto/ is compatible with the published outline, which lists all of it', (t) => {
  t.deepEqual(breakingChanges(published, outlineOf()), []);
  t.deepEqual(
    outlineOf(),
    published,
    'npm run generate adds what is new to test/fixtures/proto-outline.json',
  );
});

const without = (outline: Outline, name: string): Outline =>
  Object.fromEntries(Object.entries(outline).filter(([key]) => key !== name));

for (const [what, change, expected] of [
  [
    'a field that is taken away',
    (outline: Outline) => without(outline, 'field taa.v1.Hello.software'),
    /Hello\.software is gone/,
  ],
  [
    'a field with another type',
    (outline: Outline) => ({ ...outline, 'field taa.v1.Hello.software': '2 TYPE_BYTES LABEL_OPTIONAL' }),
    /Hello\.software was 2 TYPE_STRING LABEL_OPTIONAL and is 2 TYPE_BYTES/,
  ],
  [
    'a number that is used again under another name',
    (outline: Outline) => ({
      ...without(outline, 'field taa.v1.Hello.software'),
      'field taa.v1.Hello.agent': '2 TYPE_STRING LABEL_OPTIONAL',
    }),
    /Hello\.agent takes the number of field taa\.v1\.Hello\.software/,
  ],
  [
    'an enum value with another number',
    (outline: Outline) => ({ ...outline, 'enum taa.v1.Verdict.VERDICT_PASS': '9' }),
    /VERDICT_PASS was 1 and is 9/,
  ],
  [
    'a method that streams where it did not',
    (outline: Outline) => ({
      ...outline,
      'method /taa.v1.TimeService/GetTime': 'stream GetTimeRequest → GetTimeResponse',
    }),
    /GetTime was GetTimeRequest → GetTimeResponse and is stream/,
  ],
] as const) {
  test(`a breaking change is seen: ${what}`, (t) => {
    t.regex(breakingChanges(published, change(published)).join('\n'), expected);
  });
}

test('an addition breaks nothing', (t) => {
  const added = { ...published, 'field taa.v1.Hello.locale': '99 TYPE_STRING LABEL_OPTIONAL' };
  t.deepEqual(breakingChanges(published, added), []);
});

test('every export of taa/sdk and taa/verify has a doc comment', async (t) => {
  const { exportsOf } = (await import(join(root, 'scripts/reference/api.js'))) as {
    readonly exportsOf: (library: string) => readonly { readonly name: string; readonly comment: string }[];
  };
  const all = ['sdk', 'verify'].flatMap((library) => exportsOf(library));
  t.true(all.length > 150);
  t.deepEqual(
    all.filter(({ comment }) => comment === '').map(({ name }) => name),
    [],
  );
});
