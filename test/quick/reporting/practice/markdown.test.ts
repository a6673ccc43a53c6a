/** Tests which Markdown in a TAA policy is rendered on the policy's web page, and which is refused. */

import test from 'ava';
import { markupFaultsOf, renderMarkdown } from '#reporting/practice/markdown.js';
import { isRepetition, pageOf } from '#reporting/practice/page.js';
import { readSource } from '#reporting/practice/source.js';

const render = (text: string): string =>
  renderMarkdown(readSource(text).sections[0]?.lines ?? [])
    .join('')
    .replace(/\n|<\/?(span|div|thead)[^>]*>/g, '');

for (const [what, text, html] of [
  ['the numbers of a list', 'Do:\n3. a\n   b\n\n5. c', '<p>Do:</p><ol><li>3. a b</li><li>5. c</li></ol>'],
  ['a list that Markdown counts', '1. a\n1. b', '<ol><li>1. a</li><li>2. b</li></ol>'],
  [
    'nested lists',
    '1. a\n\t- b\n\n   c\n2. d\n\ne',
    '<ol><li>1. a<ul><li>b</li></ul><p>c</p></li><li>2. d</li></ol><p>e</p>',
  ],
  [
    'Japanese numbers',
    '１．甲\n　（１）乙\n　②丙',
    '<ol><li>１． 甲<ol><li>（１） 乙</li><li>② 丙</li></ol></li></ol>',
  ],
  [
    'clauses, but no clause for a wrapped number',
    '1.1 At most\n1.5 ms.\n1.2 b',
    '<p>1.1 At most 1.5 ms.</p><p>1.2 b</p>',
  ],
  [
    'a table',
    'x\na | b\n--|:-:\n| \\| | <i> |\ny',
    '<p>x</p><table><tr><th>a</th><th>b</th></tr><tr><td>|</td><td>&lt;i&gt;</td></tr></table><p>y</p>',
  ],
  [
    'a table without a header',
    '｜甲｜｜\n｜-｜乙｜',
    '<table><tr><td>甲</td><td></td></tr><tr><td>-</td><td>乙</td></tr></table>',
  ],
  [
    'emphasis and code',
    '**<a>** *b* `*<c>*` 2*3*4',
    '<p><strong>&lt;a&gt;</strong> <em>b</em> <code>*&lt;c&gt;*</code> 2*3*4</p>',
  ],
  [
    'links to the web only',
    '[<a>](https://a.example/") [b](javascript:b)',
    '<p><a href="https://a.example/&quot;">&lt;a&gt;</a> [b](javascript:b)</p>',
  ],
  [
    'an address and a telephone number apart',
    '東京都本町1-2-3\n03-0000-0000\nsupport@example.jp',
    '<p>東京都本町1-2-3 03-0000-0000 support@example.jp</p>',
  ],
  [
    'wrapped Japanese without a space',
    '時刻を\n**配信**\nし、\n𠮷田が\nTSA',
    '<p>時刻を<strong>配信</strong>し、𠮷田が TSA</p>',
  ],
  ['both kinds of line break', '甲  \n乙\\\nc\\\\\nd  ', '<p>甲<br>乙<br>c\\ d</p>'],
  ['a line break in the item of a list', '- a  \n  b', '<ul><li>a<br>b</li></ul>'],
  ['a quotation and a rule', '> a\n> b\n- - -', '<blockquote>a<br>b</blockquote><hr>'],
] as const)
  test(`the page of a policy shows ${what}`, (t) => {
    t.is(render(text), html);
  });

test('Markdown that the page of a policy cannot show is refused with its line', (t) => {
  const source = readSource('[a](https://a.example)\n```sh\n![a](a.png)\n[a](a.pdf)\n<!-- ask -->\n===');
  t.deepEqual(
    markupFaultsOf(source).map(({ line }) => line),
    [2, 3, 4, 5, 6],
  );
});

test('the same text can be published again if its stored page shows that text wrongly', (t) => {
  const text = '# 規程\n## 連絡先\n本町1-2-3  \n03-0000-0000';
  const texts = [{ language: 'ja', source: text, text }] as const;
  const version = { number: 1, from: 20_000, summary: '', url: '', texts, stated: new Map(), earlier: [] };
  const page = pageOf(version);
  t.true(isRepetition(version, version, Buffer.from(page)));
  t.false(isRepetition(version, version, Buffer.from(page.replace('1-2-3<br>03', '1-2-303'))));
});
