/** Tests that tables and dates, however people and spreadsheets write them, give the same result or a message that names the cause. */

import test from 'ava';
import { dayText, readDay } from '#platform/files/written-day.js';
import { readTable, TableError } from '#platform/files/written-table.js';
import { WrittenValueError } from '#platform/files/written-value.js';

const sheet = 'kind,title,site\nflood-protection,"Plan, 2nd ""floor""\nand cellar",tokyo\ntraining,訓練,\n';
const rows = [
  { line: 1, cells: ['kind', 'title', 'site'] },
  { line: 2, cells: ['flood-protection', 'Plan, 2nd "floor"\nand cellar', 'tokyo'] },
  { line: 4, cells: ['training', '訓練', ''] },
];

const saved: readonly (readonly [string, string])[] = [
  ['as it is', sheet],
  ['with a byte order mark', `\ufeff${sheet}`],
  ['with spaces around the cells', sheet.replace('kind,title,site', ' kind , title , site ')],
  ['without the last line end', sheet.trimEnd()],
];
for (const [how, file] of saved) {
  test(`a table saved ${how} gives the same rows`, (t) => {
    t.deepEqual(readTable(file), rows);
  });
}

test('semicolons, tabs, the line ends of Windows, and empty rows change nothing but the lines', (t) => {
  const cells = [
    ['kind', 'title'],
    ['training', 'a, b'],
    ['finding', 'c'],
  ];
  for (const separator of [';', '\t']) {
    const text = `Register of 2027\r\n\r\n${cells.map((row) => row.join(separator)).join('\r\n')}\r\n${separator}\r\n`;
    const found = readTable(text);
    t.deepEqual(found.map(({ cells: each }) => each).slice(1), cells, separator);
    t.deepEqual(
      found.map(({ line }) => line),
      [1, 3, 4, 5],
    );
  }
});

test('a table with an open quote is refused with its line', (t) => {
  const error = t.throws(() => readTable('kind,title\ntraining,"a\n'), {
    instanceOf: TableError,
    code: 'TABLE_INVALID',
  });
  t.regex(error.message, /quotes .* do not match/);
  t.is(error.line, 2);
});

test('a day is the same however it is written', (t) => {
  const forms = [
    '2027-03-31',
    '2027/3/31',
    '2027.03.31',
    '31 Mar 2027',
    '2027年3月31日',
    '令和9年3月31日',
    'R9.3.31',
  ];
  for (const text of [...forms, '２０２７／３／３１', '2027-03-31 00:00:00'])
    t.is(dayText(readDay(text)), '2027-03-31', text);
  t.is(dayText(readDay('平成元年1月8日')), '1989-01-08');
  for (const text of ['3/4/2027', '2027-02-30', 'next week', '2027年13月1日'])
    t.throws(() => readDay(text), { instanceOf: WrittenValueError, code: 'VALUE_INVALID' }, text);
});

test('a weekday, a time of day or a zone beside a day never moves it', (t) => {
  const forms = [
    ...[
      '2026/4/1(水)',
      '2026/4/1（水）9:30',
      '令和8年4月1日(水)',
      '2026年4月1日 水曜日',
      '2026年4月1日㈬',
      '2026年4月1日 午後3時30分',
    ],
    ...[
      '令和八年四月一日',
      '二〇二六年四月一日',
      '㋿8年4月1日',
      'R08/04/01',
      'Ｒ８．４．１',
      '２０２６－０４－０１',
      '2026−4−1',
      '2026ー4ー1',
    ],
    ...[
      '1-Apr-26',
      '01-APR-2026',
      '1st April 2026',
      'Wednesday, April 1, 2026',
      '20260401',
      "'2026-04-01",
      '\u200e2026/\u200e04/\u200e01',
    ],
    ...[
      '1 Apr 2026 JST',
      '2026-04-01 (JST)',
      '2026-04-01T00:30:00+09:00',
      '2026-04-01T23:30:00.000-0500',
      '2026/4/1 12:00:00 AM',
    ],
    ...[
      'Wed Apr  1 00:30:00 JST 2026',
      'Apr  1 23:30:00 2026 GMT',
      'Wed, 01 Apr 2026 00:30:00 +0900',
      '20260401T003000Z',
    ],
  ];
  for (const text of forms) t.is(dayText(readDay(text)), '2026-04-01', text);
  for (const [text, day] of [
    ['2027/4/1(木)', '2027-04-01'],
    ['令和十年十二月三十一日', '2028-12-31'],
    ['2028年2月末日', '2028-02-29'],
    ['2026年4月5日(日)', '2026-04-05'],
    ['2026年4月5日日曜日', '2026-04-05'],
    ['Sat 3 OCT 2026', '2026-10-03'],
    ['3 SEPT 2026', '2026-09-03'],
  ] as const)
    t.is(dayText(readDay(text)), day, text);
});

test('an ambiguous or invalid day is refused with the reason', (t) => {
  for (const [text, message] of [
    ['2026/4/1 ～ 2027/3/31', /names a period/],
    ['2026-04-01 to 2027-03-31', /names a period/],
    ['2026-04-01 09:00 - 2027-03-31 17:00', /names a period/],
    ['令和8年4月1日から令和9年3月31日まで', /names a period/],
    ['2026-04-01 or later', /more than a date, a weekday and a time of day/],
    ['2026-04-01-05', /is not a day/],
    ['2026-04-01 25:00', /is not a day/],
    ['1 Junk 2026', /does not exist/],
    ['R0.4.1', /does not exist/],
    ['2027/4/1(水)', /wrong weekday: 2027-04-01 is a Thursday/],
    ['Thu, 1 Apr 2026', /is a Wednesday/],
    ['46113', /spreadsheet's number for a day, 2026-04-01 or 2030-04-02.*format the cell as a date/],
    ['2027年4月', /names a month/],
    ['令和9年度', /names a year/],
    ['4月1日', /lacks the year/],
    ['31-Dec-99', /year of two digits/],
    ['8.4.1', /is not a day/],
    ['26/4/1', /is not a day/],
    ['4/1/2026', /could be two dates/],
    ['1'.repeat(100_000), /too long/],
  ] as const)
    t.throws(() => readDay(text), { instanceOf: WrittenValueError, message }, text.slice(0, 50));
});
