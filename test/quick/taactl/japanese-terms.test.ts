/** Tests that the manual and the programs use the Japanese forms that the glossary fixes. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';

const GLOSSARY = join('docs', 'reference', 'glossary.md');

/** The forms that one column of a table of the glossary lists. */
function formsUnder(heading: string): string[] {
  const tables = readFileSync(GLOSSARY, 'utf8').split('\n\n');
  const table = tables.find((block) => block.includes(`| ${heading} |`)) ?? '';
  const [headings = [], , ...rows] = table
    .split('\n')
    .map((line) => line.split('|').map((cell) => cell.trim()));
  const column = headings.indexOf(heading);
  return rows.flatMap((cells) => cells[column]?.split('、') ?? []);
}

const japaneseLines = ['docs', 'src', 'cmd']
  .flatMap((top) => readdirSync(top, { recursive: true, encoding: 'utf8' }).map((name) => join(top, name)))
  .filter((file) => /\.(md|ts|js|html)$/.test(file) && file !== GLOSSARY)
  .flatMap((file) =>
    readFileSync(file, 'utf8')
      .split('\n')
      .flatMap((text, index) => (/[ぁ-ヿ一-鿿]/.test(text) ? [{ place: `${file}:${index + 1}`, text }] : [])),
  );

test('no page and no message uses a Japanese form that the glossary replaces', (t) => {
  const forms = formsUnder('In place of');
  t.true(forms.includes('規格値'));
  // A right form may contain a wrong one, as 基準時刻源 contains 基準時刻.
  const longer = formsUnder('Write').filter((right) => forms.some((form) => right.includes(form)));
  const found = japaneseLines.flatMap(({ place, text }) => {
    const rest = longer.reduce((line, right) => line.replaceAll(right, ' '), text);
    return forms.filter((form) => rest.includes(form)).map((form) => `${place}: ${form}`);
  });
  t.deepEqual(found, []);
});

test('every page and message says which audit it means, in a form that the glossary lists', (t) => {
  const forms = formsUnder('Forms with 監査');
  t.true(forms.includes('業務監査'));
  const listed = new RegExp(forms.join('|'), 'g');
  const found = japaneseLines.filter(({ text }) => text.replace(listed, '').includes('監査'));
  t.deepEqual(
    found.map(({ place }) => place),
    [],
  );
});
