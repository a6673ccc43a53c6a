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
  t.is(await namesAfter('a.txt=1 a.tsr=x', 'a.txt=2 a.tsr=x'), 'a (2).tsr, a (2).txt, a.tsr, a.txt');
});

test('a folder that is given again adds only what differs', async (t) => {
  t.is(
    await namesAfter('f/a.txt=1 f/a.tsr=x f/a.txt.proof=old', 'f/a.txt=1 f/a.tsr=x f/a.txt.proof=new'),
    'f/a (2).txt.proof, f/a.tsr, f/a.txt, f/a.txt.proof',
  );
});
