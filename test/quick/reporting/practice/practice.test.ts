/** Tests the TAA policy: which defects keep its text from being published, how the text is rendered, and how two versions are compared. */

import test from 'ava';
import { differenceOf } from '#reporting/practice/difference.js';
import { englishDraft } from '#reporting/practice/draft-en.js';
import { japaneseDraft } from '#reporting/practice/draft-ja.js';
import { items } from '#reporting/practice/items.js';
import { pageOf } from '#reporting/practice/page.js';
import { faultsOf, readSource, variablesUsedBy } from '#reporting/practice/source.js';
import { findOutdatedVariables, variableNames } from '#reporting/practice/terms.js';
import { decodeVersion, encodeVersion, isComplete, nextVersion } from '#reporting/practice/version.js';
import { said, terms, written } from '../../../support/reporting/practice/samples.js';

const [{ source: japanese }, { source: english }] = written;
const problems = (text: string): string[] => faultsOf(readSource(text)).map(({ problem }) => problem);
const first = nextVersion(null, said, written, terms);
const pageWith = (source: string): string =>
  pageOf(nextVersion(null, said, [{ language: 'en', source }], terms));

test('a draft lacks only what the operator knows, and both languages state the same values', (t) => {
  for (const draft of [japaneseDraft, englishDraft]) {
    t.deepEqual([...new Set(problems(draft))], ['something is still to be filled in']);
    t.deepEqual([...variablesUsedBy(readSource(draft))].sort(), [...variableNames].sort());
  }
  t.is(problems(japaneseDraft).length, problems(englishDraft).length);
  t.deepEqual([problems(japanese), problems(english)], [[], []]);
});

test('each of the fourteen items is reported if it is absent or empty', (t) => {
  t.is(items.length, 14);
  for (const { id } of items) {
    const section = new RegExp(`(## ${id} .*\\n)[^]*?(?=\\n## )`);
    t.regex(problems(english.replace(section, '')).join(), new RegExp(`^${id} is missing`));
    t.deepEqual(problems(english.replace(section, '$1\n')), [`${id} says nothing`]);
  }
});

for (const [what, from, to, problem] of [
  ['a limit that was typed', '±{limit}', '±500 ms', /^D1.4 must state \{limit\}/],
  ['a value that does not exist', '{lease}', '{leese}', /^there is no \{leese\}; the values are/],
  ['a single brace', '{lease}', '{lease', /^a single "\{"/],
  ['full-width braces', '{lease}', '｛lease｝', /full-width/],
  ['an item that stands twice', '## D1.14', '## D1.6 again\nx\n## D1.14', /^D1.6 stands twice/],
  ['an item that does not exist', '## D1.14', '## D1.15 more\nx\n## D1.14', /^there is no item D1.15/],
  ['Shift JIS', 'Japan.', '\ufffd\ufffd', /not in UTF-8/],
  ['no title', /^# .*/, '', /^the title is missing/],
] as const)
  test(`a TAA policy is refused for ${what}`, (t) => {
    t.regex(problems(english.replace(from, to)).join('\n'), problem);
  });

test('headings as input methods and other editors write them are the same items', (t) => {
  const typed = japanese
    .replace('## D1.1 ', '＃＃Ｄ１．１　')
    .replace('## D1.2 ', '##d1.2. ')
    .replace('## D1.3 ', '  # D1-03 ')
    .replace('{limit}', '{ Limit }')
    .replaceAll('\n', '\r\n');
  t.deepEqual(problems(typed), []);
});

test('the values in force stand in the text, in the words of its language', (t) => {
  const [ja = '', en = ''] = first.texts.map(({ text }) => text);
  for (const words of [
    '±500 ms 未満',
    '| 時刻監査の間隔 | 1 分 |',
    '7 日前までに',
    '91 日前までに',
    '拠点：osaka、tokyo',
  ])
    t.true(ja.includes(words), words);
  for (const words of ['at most ±50 ms', 'certificate | 1 day |', 'Lease | 3 minutes', 'Sites: osaka, tokyo'])
    t.true(en.includes(words), words);
  t.notRegex(ja + en, /[{}]/);
});

test('a version is outdated by the values that it states, and by no others', (t) => {
  const changed = { ...terms, limit: 1n, lease: 1n, sites: ['osaka', 'tokyo'] };
  t.deepEqual(findOutdatedVariables(first.stated, terms), []);
  t.deepEqual(findOutdatedVariables(first.stated, changed), ['limit', 'lease']);
  const silent = nextVersion(
    null,
    said,
    [{ language: 'en', source: english.replace('{lease}', 'a while') }],
    terms,
  );
  t.deepEqual(findOutdatedVariables(silent.stated, changed), ['limit']);
});

test('a policy version round-trips, and another document is not read as one', (t) => {
  const second = nextVersion(first, { ...said, summary: 'a new limit' }, written, terms);
  const registered = { ...second, page: new Uint8Array(32), before: new Uint8Array(32).fill(1) };
  const read = decodeVersion(encodeVersion(registered));
  t.deepEqual({ ...read, stated: null }, { ...registered, stated: null });
  t.deepEqual(Object.fromEntries(read?.stated ?? []), Object.fromEntries(registered.stated));
  t.deepEqual([second.number, second.earlier], [2, [{ number: 1, from: said.from, summary: '' }]]);
  t.is(decodeVersion(new TextEncoder().encode('%PDF-1.7')), null);
  t.deepEqual([second, { ...second, texts: [] }].map(isComplete), [true, false]);
  t.false(isComplete(nextVersion(null, said, [{ language: 'en', source: englishDraft }], terms)));
});

test('the difference of two versions lists the removed and added lines of each section', (t) => {
  const source = `${english.replace('(2) Address: Example\n', '')}\n## Annex\n\nNew.\n`;
  const [newer] = nextVersion(first, said, [{ language: 'en', source }], {
    ...terms,
    limit: 250_000_000n,
  }).texts;
  const passes = '| Limit of the difference from UTC(NICT) | less than';
  t.deepEqual(differenceOf(first.texts[1]?.text ?? '', newer?.text ?? ''), [
    { heading: 'D1.1 Chapter 2. The operator', lines: [{ mark: '-', text: '(2) Address: Example' }] },
    {
      heading: 'D1.4 Chapter 5. Distribution policy',
      lines: [
        { mark: '-', text: `${passes} ±500 ms |` },
        { mark: '+', text: `${passes} ±250 ms |` },
      ],
    },
    { heading: 'Annex', lines: ['Annex', 'New.'].map((text) => ({ mark: '+', text })) },
  ]);
});

test('text on the page of a TAA policy is escaped', (t) => {
  const hostile = '<script>"&\' {{x}}';
  const page = pageOf(
    nextVersion(
      first,
      { ...said, summary: hostile },
      [{ language: 'en', source: `${english.replaceAll('Example', hostile)}\n## <script>\n### <script>\n` }],
      { ...terms, sourceName: '<script>' },
    ),
  );
  t.false(page.includes('<script'));
  t.true(page.includes('</span> Name: &lt;script&gt;&quot;&amp;&#39; {x}</li>'));
  t.true(page.includes('<a href="version-1.html">1</a></td><td>2027-01-01</td>'));
});

test('lines make paragraphs and lists as in the file', (t) => {
  const page = pageWith(`${english}\none\ntwo\n\n- a\n  b\n・c\n\n### Part\n-5 ms\n`);
  t.true(page.includes('<p>one two</p>\n<ul><li>a b</li>\n<li>c</li></ul>\n<h3>Part</h3>\n<p>-5 ms</p>'));
});
