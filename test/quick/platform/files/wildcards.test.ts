/** Tests paths as they arrive on Windows: with unexpanded wildcards, and on drives that give files no ids. */

import fs, { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { documentFiles } from '../../../../cmd/taactl/commands/check/document-files.js';
import { expandWildcards } from '#platform/files/wildcards.js';
import { directoryFor } from '../../../support/directory-for.js';
import { withReplacedFs } from '../../../support/replaced-fs.js';

function folderWith(t: ExecutionContext, ...names: readonly string[]): string {
  const folder = directoryFor(t);
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), '');
  }
  return folder;
}

const systemError = (code: string): Error => Object.assign(new Error(code), { code });

test('a wildcard stands for the files that Windows would mean, or for itself if there is none', (t) => {
  const decomposed = 'ガス.pdf'.normalize('NFD');
  const long = 'x'.repeat(200);
  const names = [
    '4月/a.pdf',
    '4月/B.PDF',
    '4月/a.pdf.tsr',
    '4月/README',
    '5月/(1)+.pdf',
    `5月/${decomposed}`,
  ];
  const folder = folderWith(t, ...names, 'what?', 'whatx', long);
  for (const [pattern, ...expected] of [
    ['4月/*.pdf', '4月/B.PDF', '4月/a.pdf'],
    ['4月/*.*', '4月/B.PDF', '4月/README', '4月/a.pdf', '4月/a.pdf.tsr'],
    ['4月/a*d*r', '4月/a.pdf.tsr'],
    ['?月', '4月', '5月'],
    ['*/?.pdf', '4月/B.PDF', '4月/a.pdf'],
    ['*/README', '4月/README'],
    ['5月/(?)+.*', '5月/(1)+.pdf'],
    ['5月/ガ?.pdf', `5月/${decomposed}`],
    ['what?', 'what?'],
    ['*.doc', '*.doc'],
    ['6月/*', '6月/*'],
    [`${'*x'.repeat(20)}*y`, `${'*x'.repeat(20)}*y`],
  ] as const)
    t.deepEqual(
      expandWildcards([join(folder, pattern)]).map((path) => relative(folder, path)),
      expected,
      pattern,
    );
});

test.serial('a folder that cannot be searched for a wildcard is not left out', (t) => {
  const folder = folderWith(t, 'open/a.pdf', 'closed/b.pdf');
  const { readdirSync } = fs;
  const refusing = (path: string): readonly string[] => {
    if (path.endsWith('closed')) throw systemError('EACCES');
    return readdirSync(path);
  };
  t.deepEqual(
    withReplacedFs('readdirSync', refusing, () => expandWildcards([join(folder, '*', '*.pdf')])),
    [join(folder, 'closed'), join(folder, 'open/a.pdf')],
  );
});

test('the documents of a wildcard bring their tokens, and a wildcard without a match says so', async (t) => {
  const folder = folderWith(t, 'a.txt', 'a.txt.tsr', 'b.doc');
  const asked = documentFiles([join(folder, '*.txt'), join(folder, '*.pdf')]).files.filter(
    ({ isNeighbour }) => !isNeighbour,
  );
  t.deepEqual(
    asked.map(({ name }) => relative(folder, name)),
    ['a.txt', '*.pdf', 'a.txt.tsr'],
  );
  await t.throwsAsync(async () => asked[1]?.open(), { message: 'no file matches this pattern' });
});

test.serial('on a drive without file ids or real paths, every document is found once', (t) => {
  const names = ['4月/a.pdf', '5月/b.pdf', '5月/old/c.pdf'];
  const folder = folderWith(t, ...names);
  symlinkSync(folder, join(folder, '5月/loop'));
  const { statSync, realpathSync } = fs;
  const withoutId = (path: string, options?: fs.StatOptions): unknown =>
    Object.assign(statSync(path, options) ?? {}, { ino: 0 });
  const found = (): readonly string[] =>
    withReplacedFs('statSync', withoutId, () =>
      documentFiles([folder]).files.map(({ name }) => relative(folder, name)),
    );
  t.deepEqual(found(), names);
  const native = (): never => {
    throw systemError('EISDIR');
  };
  const onVirtualDrive = Object.assign((path: string) => realpathSync(path), { native });
  t.deepEqual(withReplacedFs('realpathSync', onVirtualDrive, found), names);
});
