import test from 'ava';
import { parse } from 'yaml';
import { printDocument, printStreamed } from '../../../cmd/shared/output/output.js';
import { renderFields } from '../../../cmd/shared/output/table.js';
import { csvOf } from '#base/csv.js';
import { safeLines, safeText } from '#base/safe-text.js';
import { h, textOf } from '#console/view/html.js';
import { formatLogLine } from '#platform/program/logger.js';
import { fill, parseTemplate } from '#reporting/notices/template.js';

const NAME = 'Mirai\u202e KK\r\nverdict\u2028pass\u2066\u009b';
const SHOWN = 'Mirai KK verdict pass\ufffd';

test('safe text is one line in its stored order, and ordinary names stay as they are', (t) => {
  t.is(safeText(NAME), SHOWN);
  t.is(safeText('a\tb\u001b[2J\ud800'), 'a b\ufffd[2J\ufffd');
  t.is(safeLines('a\r\n\tb\rc\u2029\u202ed\0'), 'a\n\tb\nc\nd\ufffd');
  for (const name of ['株式会社𠮷田　東京', '葛\u{e0100}飾', 'שרת\u200f1', 'Société', '👩\u200d💻'])
    t.is(safeText(name), name);
});

test('terminal, CSV, e-mail and console all show the safe text', (t) => {
  t.is(renderFields([['name', NAME]]), `name  ${SHOWN}\n`);
  t.is(csvOf([[NAME]]), `\ufeff${SHOWN}\r\n`);
  t.deepEqual(
    fill(parseTemplate('deviceStopped', '{subscriber}\nDear {subscriber},'), { subscriber: NAME }),
    {
      subject: SHOWN,
      text: `Dear ${SHOWN},\n`,
    },
  );
  const cell = h('td', { title: 'a\u202eb' }, 'c\u202ed');
  t.deepEqual([cell.attributes['title'], textOf(cell)], ['ab', 'cd']);
  let streamed = '';
  printStreamed({ write: (text) => (streamed += text) }, 'table', null, () => 'a\u202eb\n');
  t.is(streamed, 'ab\n');
});

test('JSON, YAML and the journal escape unsafe characters and lose none', (t) => {
  const value = { name: NAME, plain: 'a\u202eb', lines: 'a\n\u202eb', ['key\u202e']: 1 };
  for (const format of ['json', 'yaml'] as const) {
    let printed = '';
    printDocument({ write: (text) => (printed += text) }, format, value, () => '');
    t.regex(printed, /^[\n -~]+$/);
    t.deepEqual(parse(printed), value);
  }
  const line = formatLogLine(new Date(0), value, { node: null, isJournald: false });
  t.regex(line, /^[ -~]+\n$/);
  t.like(JSON.parse(line), value);
});

test('no CSV cell begins a formula, in full width or behind blanks and controls', (t) => {
  t.is(
    csvOf([['＝1+1', '＋A1', '－A1', '＠SUM(A1)', '\t=1', '\u202e=1', '　=1', '-0.5', 'a=b']]),
    "\ufeff'＝1+1,'＋A1,'－A1,'＠SUM(A1),' =1,'=1,'　=1,-0.5,a=b\r\n",
  );
});
