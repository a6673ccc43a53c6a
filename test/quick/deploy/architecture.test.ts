/** Tests that the folders, files and identifiers which the architecture document names exist in the code, because newcomers start there. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import test from 'ava';

const read = (path: string): string => readFileSync(path, 'utf8');
const sections = read('docs/internals/architecture.md').split(/^## /m);
const section = (title: string): string => sections.find((text) => text.startsWith(title)) ?? '';

const entries = [
  ...section('The entries').matchAll(/^\| \[`([a-z-]+)`]\(\.\.\/\.\.\/src\/\1\/README\.md\) \|/gm),
].map(([, name = '']) => name);

const withOneScreen = entries.filter((name) => name !== 'raft');

/** The entries that an entry names in imports of values and types, in dynamic imports, and as workers. */
function importsOf(entry: string): string[] {
  return readdirSync(join('src', entry), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.[jt]s$/.test(file))
    .map((file) => posix.join('src', entry, file))
    .flatMap((file) =>
      [...read(file).matchAll(/(?:from |import[ (]|new URL\()'([.#][^']+\.js)'/g)].map(([, path = '']) =>
        path.startsWith('#') ? path.replace('#', 'src/') : posix.join(posix.dirname(file), path),
      ),
    )
    .flatMap((path) => /^src\/([^/]+)/.exec(path)?.[1] ?? []);
}

test('the table of the entries links the README of every folder of src once', (t) => {
  t.deepEqual(entries.toSorted(), readdirSync('src').sort());
});

test('each entry imports only from the rows below its own', (t) => {
  t.true(importsOf('node').includes('raft'));
  for (const [row, entry] of entries.entries())
    t.deepEqual(
      importsOf(entry).filter((other) => entries.indexOf(other) < row),
      [],
      entry,
    );
});

test('the table of features names folders that exist', (t) => {
  const cells = (read('docs/internals/design.md').split('## Features')[1] ?? '')
    .split('\n')
    .slice(6)
    .map((row) => row.split('|')[2])
    .join();
  const folders = [...cells.matchAll(/`([^`]+)`/g)].map(([, folder = '']) => folder);
  t.true(folders.includes('node/core/sessions'));
  t.deepEqual(
    folders.filter((folder) => !existsSync(join('src', folder))),
    [],
  );
});

for (const subject of ['audit', 'token'])
  test(`each step of one ${subject} links the file that declares the class or function of that step`, (t) => {
    const path = section(`The path of one ${subject}`);
    const steps = [...path.matchAll(/\[`(\w+)`]\(\.\.\/\.\.\/(src\/[^)]+)\)/g)];
    t.is(steps.length, path.match(/^\d+\. /gm)?.length ?? -1);
    for (const [, name = '', file = ''] of steps)
      t.regex(read(file), new RegExp(`^export (class|const|(async )?function) ${name}\\b`, 'm'), file);
  });

test('the README of each entry fits one screen, and names three to five files to read first', (t) => {
  for (const entry of withOneScreen) {
    const text = read(`src/${entry}/README.md`);
    const files = /^## Read first\n([^#]*)/m.exec(text)?.[1]?.match(/^- `/gm) ?? [];
    t.true(text.split('\n').length <= 45 && files.length >= 3 && files.length <= 5, entry);
  }
});

test('the READMEs of the entries and the page on design name files and folders that exist', (t) => {
  for (const page of [
    'docs/internals/design.md',
    ...withOneScreen.map((entry) => `src/${entry}/README.md`),
  ]) {
    const paths = [...read(page).matchAll(/`((?:src|test)\/[\w./-]+|[\w/-]+\.ts)`/g)].map(
      ([, path = '']) => path,
    );
    const folders = ['.', 'src', posix.dirname(page), posix.join(posix.dirname(page), 'core')];
    t.deepEqual(
      paths.filter((path) => !folders.some((folder) => existsSync(join(folder, path)))),
      [],
      page,
    );
  }
});
