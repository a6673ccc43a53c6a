/** Tests how tables are fitted into a width, and the plain numbers that JSON output adds beside 64-bit integers. */

import test from 'ava';
import { withPlainNumbers } from '../../../cmd/shared/output/plain-numbers.js';
import { renderFitted } from '../../../cmd/shared/output/layout.js';
import { fitLines } from '../../../cmd/shared/output/prose.js';
import {
  renderFields,
  renderTable,
  widthOf,
  withMaxWidth,
  type TableColumn,
} from '../../../cmd/shared/output/table.js';
import { taactl } from '../../support/taactl/run.js';

type Row = readonly string[];
const column = (i: number, more: Partial<TableColumn<Row>> = {}): TableColumn<Row> => ({
  title: `c${i}`,
  value: (row) => row[i] ?? '',
  ...more,
});
const within = (
  width: number,
  columns: readonly TableColumn<Row>[],
  ...rows: readonly Row[]
): readonly string[] =>
  withMaxWidth(width, () => renderTable(columns, rows))
    .trimEnd()
    .split('\n');

test('a narrow table drops detail columns from the right, and names them', (t) => {
  const columns = [column(0), column(1, { detail: true }), column(2, { detail: true }), column(3)];
  const row = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(10));
  t.is(within(46, columns, row).length, 2);
  t.deepEqual(within(45, columns, row).slice(1), ['aaaaaaaaaa  bbbbbbbbbb  dddddddddd', '(-o wide: c2)']);
});

test('a long cell wraps onto further lines, and loses nothing', (t) => {
  for (const text of [
    '時刻認証業務の運用規程'.repeat(12),
    'the link is down '.repeat(20),
    'か\u3099🕐'.repeat(70),
  ]) {
    const lines = within(60, [column(0), column(1)], ['tokyo', text]).slice(1);
    t.true(lines.length > 1 && lines.every((line) => widthOf(line) <= 60), lines.join('\n'));
    t.is(
      lines.map((line) => line.slice('tokyo  '.length).replaceAll(' ', '')).join(''),
      text.replaceAll(' ', ''),
    );
  }
});

test('times stay whole: a column that is no detail goes below its row instead', (t) => {
  const time = '2026-12-31T23:59:60.123456789Z';
  const lines = within(
    100,
    [0, 1, 2, 3].map((i) => column(i)),
    [time, time, time, 'x'.repeat(20)],
  );
  t.deepEqual(lines.slice(1), [`${time}  ${time}  ${'x'.repeat(20)}`, `  c2: ${time}`]);
});

test('no width costs a table a cell that is no detail', (t) => {
  const row = ['17', 'subscriber s-0001', 'interrupted', '2027-01-02T03:04', '2027-01-05T06:07', '点検'];
  const columns = row.map((_, i) => column(i));
  for (let width = 40; width <= 100; width++) {
    const lines = within(width, columns, row);
    t.true(
      row.every((cell) => lines.some((line) => line.includes(cell))),
      lines.join('\n'),
    );
    t.true(lines.every((line) => widthOf(line) <= width));
  }
});

test('short forms keep a row on one line', (t) => {
  const columns = [column(0, { short: () => 'tsa-1' }), column(1)];
  t.deepEqual(within(40, columns, ['taa://taa.example/client/tsa-1', '時'.repeat(16)]).slice(1), [
    `tsa-1  ${'時'.repeat(16)}`,
  ]);
});

test('a command keeps to 100 columns, unless it is asked for more', async (t) => {
  const widest = async (columns: string, ...flags: readonly string[]): Promise<number> => {
    const { out } = await taactl(['register', 'kinds', ...flags], { TAACTL_COLUMNS: columns });
    return Math.max(...out.split('\n').map(widthOf));
  };
  t.true((await widest('')) <= 100);
  t.true((await widest('70')) <= 70);
  t.true((await widest('', '-o', 'wide')) > 100);
});

test('a hash that is wider than its column stays whole, and inside the width', (t) => {
  const hash = 'ab'.repeat(32);
  const table = within(80, [column(0), column(1), column(2)], ['a'.repeat(20), hash, 'last']);
  const fields = renderFields([['the hash of the genesis', hash]], 80).split('\n');
  for (const lines of [table, fields]) {
    t.true(lines.some((line) => line.trim() === hash));
    t.true(lines.every((line) => line.length <= 80));
  }
});

test('sentences fit a terminal, TAACTL_COLUMNS wins, and a pipe gets whole lines', (t) => {
  const widest = (terminal: object, TAACTL_COLUMNS = ''): number => {
    const session = { stdout: { ...terminal, write: () => 0 }, environment: { TAACTL_COLUMNS } };
    const text = renderFitted(session, 'table', () => '時'.repeat(200));
    return Math.max(...text.split('\n').map(widthOf));
  };
  t.is(widest({ isTTY: true, columns: 72 }), 72);
  t.is(widest({ isTTY: true, columns: 160 }), 160);
  t.is(widest({ isTTY: true, columns: 72 }, '50'), 50);
  t.is(widest({ isTTY: true, columns: 0 }), 400);
  t.is(widest({}), 400);
});

test('a command at the end of wrapped advice can be pasted into a shell', (t) => {
  t.deepEqual(
    fitLines("Lift the stop: taactl client release tsa-1 --reason 'the clock is right'", 40).split('\n'),
    ['Lift the stop:', '  taactl client release tsa-1 \\', "    --reason 'the clock is right'"],
  );
  t.notRegex(fitLines('It ends. taactl expiry lists all that ends soon with the next step.', 40), /\\/);
});

test('a command in a Japanese sentence stays on one line, and the sentence gets no backslash', (t) => {
  t.deepEqual(
    fitLines('理由がなくなったら解除する：taactl client release tsa-1 --reason TEXT', 48).split('\n'),
    ['理由がなくなったら解除する：', '  taactl client release tsa-1 --reason TEXT'],
  );
  t.deepEqual(
    fitLines('  taactl status で停止しているノードを調べ、taactl node list で確認します。', 48).split('\n'),
    ['  taactl status で停止しているノードを調べ、', '  taactl node list で確認します。'],
  );
});

test('an emoji takes two columns', (t) => {
  t.deepEqual(['✅', '🇯🇵', '©'].map(widthOf), [2, 2, 1]);
});

test('plain numbers stand beside the exact strings, and what people wrote stays text', (t) => {
  const given = {
    subscriber: '123',
    version: '0.1.0',
    nodes: [{ term: '4', lowNs: '-1500000', ageNs: null }],
  };
  t.deepEqual(withPlainNumbers(given), {
    ...given,
    nodes: [
      { term: '4', termNumber: 4, lowNs: '-1500000', lowSeconds: -0.0015, ageNs: null, ageSeconds: null },
    ],
  });
  const taken = { limitNs: '5', limitSeconds: 'as released' };
  t.deepEqual(withPlainNumbers(taken), taken);
});

test('a numbered step keeps its command fit to be pasted, also with a comma in a quoted reason', (t) => {
  const step = "1. Release the devices: taactl recovery release --all --reason 'staff, keys and stops'";
  t.deepEqual(fitLines(step, 44).split('\n'), [
    '1. Release the devices:',
    '   taactl recovery release --all \\',
    "     --reason 'staff, keys and stops'",
  ]);
});
