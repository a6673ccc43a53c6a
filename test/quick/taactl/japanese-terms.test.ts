/** The manual and the programs use the Japanese forms that the glossary fixes. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';

const GLOSSARY = join('docs', 'reference', 'glossary.md');

test('no page and no message uses a Japanese form that the glossary replaces', (t) => {
  const [, table = ''] = readFileSync(GLOSSARY, 'utf8').split('| Write | In place of |\n| --- | --- |\n');
  const forms = [...table.matchAll(/^\|.+\| (.+) \|$/gm)].flatMap(([, cell = '']) => cell.split('、'));
  t.true(forms.includes('規格値'));
  const files = ['docs', 'src', 'cmd']
    .flatMap((top) => readdirSync(top, { recursive: true, encoding: 'utf8' }).map((name) => join(top, name)))
    .filter((file) => /\.(md|ts|js|html)$/.test(file) && file !== GLOSSARY);
  const found = files.flatMap((file) => {
    const text = readFileSync(file, 'utf8');
    return forms.filter((form) => text.includes(form)).map((form) => `${file}: ${form}`);
  });
  t.deepEqual(found, []);
});
