import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { bytesSource } from '#verifier/documents/source.js';
import { readGivenFile, type PageFile } from '#verifier/pages/given-files.js';
import { withFiles } from '#verifier/pages/same-names.js';

/** @param choices each is a list of `name=contents` @returns the names under which the page keeps the files */
async function namesAfter(...choices: readonly string[]): Promise<string> {
  let files: readonly PageFile[] = [];
  for (const choice of choices) {
    const added = choice.split(' ').map((file) => {
      const [name = '', contents = ''] = file.split('=');
      return readGivenFile({ name, open: () => Promise.resolve(bytesSource(bytesOf(contents))) });
    });
    files = await withFiles(files, await Promise.all(added));
  }
  return files.map(({ name }) => name).join(', ');
}

test('a file that is given again counts once, also after it was numbered', async (t) => {
  t.is(await namesAfter('a.txt=1 a.tsr=x', 'a.txt=1 a.tsr=x'), 'a.tsr, a.txt');
  t.is(await namesAfter('a.txt=1', 'a.txt=2', 'a.txt=2', 'a.txt=1'), 'a (2).txt, a.txt');
});

test('each further file of a name gets the next number, also within one choice', async (t) => {
  t.is(await namesAfter('a.txt=1 a.txt=2', 'a.txt=3'), 'a (2).txt, a (3).txt, a.txt');
  t.is(await namesAfter('a.txt=1 a.txt=1'), 'a.txt');
});

test('the stamp of a numbered document gets its number, so that it is compared with no other document', async (t) => {
  t.is(await namesAfter('a.txt=1', 'a.txt=2 a.txt.tsr=x'), 'a (2).txt, a (2).txt.tsr, a.txt');
  t.is(await namesAfter('a.txt=1 a.tsr=x', 'a.txt=2 a.tsr=x'), 'a (2).txt, a.tsr, a.txt');
});

test('a folder that is given again adds only what differs', async (t) => {
  t.is(
    await namesAfter('f/a.txt=1 f/a.tsr=x f/a.txt.proof=old', 'f/a.txt=1 f/a.tsr=x f/a.txt.proof=new'),
    'f/a (2).txt.proof, f/a.tsr, f/a.txt, f/a.txt.proof',
  );
});

test('each of many files of one name is opened at most twice, and keeps its place in the numbering', async (t) => {
  const count = 100;
  let opened = 0;
  const namesakes = Array.from({ length: count }, (_, n): PageFile => {
    const open = () => {
      opened++;
      return Promise.resolve(bytesSource(bytesOf(`invoice ${n}`)));
    };
    return { name: 'a.txt', kind: 'document', bytes: new Uint8Array(0), open };
  });
  const files = await withFiles([], namesakes);
  t.true(opened <= 2 * count, `${opened} times`);
  t.is(files.length, count);
  t.is(files.find(({ name }) => name === `a (${count}).txt`)?.open, namesakes.at(-1)?.open);
});

test('a receipt counts once under whatever name, and another receipt stays', async (t) => {
  const receipt = (name: string, contents: string): PageFile => {
    const bytes = bytesOf(contents);
    return { name, kind: 'receipt', bytes, open: () => Promise.resolve(bytesSource(bytes)) };
  };
  const files = await withFiles([receipt('a', '1')], [receipt('b', '1'), receipt('c', '2')]);
  t.deepEqual(
    files.map(({ name }) => name),
    ['a', 'c'],
  );
});
