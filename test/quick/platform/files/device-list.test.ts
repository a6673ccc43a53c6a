/** Tests reading lists of devices as people, Windows and Japanese Excel write them. */

import test from 'ava';
import { readDeviceList } from '#platform/files/device-list.js';

const devices = ['tsa-1', 'tsa-2', 'tsa-10', 'name', 'd-00ff'];
const read = (list: string): string[] => readDeviceList(list, (name) => devices.find((one) => one === name));

const lists: Readonly<Record<string, string>> = {
  'one name on each line': 'tsa-1\ntsa-2\n',
  'Notepad, with a byte order mark and empty lines': '\ufefftsa-1\r\n\r\n  tsa-2  \r\n\r\n',
  'one line with commas': 'tsa-1, tsa-2,',
  'one line with semicolons': 'tsa-1; tsa-2',
  'one line with blanks': 'tsa-1 tsa-2',
  'a Japanese input method': 'ＴＳＡ－１、tsaー2\u3000',
  'a word processor': '• TSA–1\n• TSA‑2',
  bullets: '- tsa-1\n* tsa-2',
  numbers: '1. tsa-1\n2) tsa-2',
  comments: '# checked, tsa-10 is not\ntsa-1 # by phone, tsa-10 later\ntsa-2\ntsa-1',
  'a sheet with a title above it':
    'Checked on Monday,,\n#,Device,Contact\n1,tsa-1,"Sales, Tokyo"\n2,tsa-2,tsa-10\n,,\n',
  'a sheet with semicolons': 'Note;Device name\na, b;tsa-1\n;tsa-2',
  'cells that were pasted': 'device\tnote\ntsa-1\tfine\ntsa-2\t',
  'Japanese Excel': '機器,備考\r\ntsa-1,\r\ntsa-2,\r\n',
};

for (const [how, list] of Object.entries(lists))
  test(`a list of devices is read: ${how}`, (t) => t.deepEqual(read(list), ['tsa-1', 'tsa-2']));

test('a device that is called like a column is a device, and ids count as names do', (t) => {
  t.deepEqual(read('name\nD-00FF'), ['name', 'd-00ff']);
});

const refused: readonly (readonly [how: string, list: string, line: number, message: RegExp])[] = [
  ['the beginning of a name', 'tsa-1\ntsa-', 2, /no device "tsa-"/],
  ['a remark beside a name', 'tsa-1\n\ntsa-2 not yet', 3, /no device "not"/],
  ['a row that says no', 'device,release\ntsa-1,yes\ntsa-2,No', 3, /says "No", but every row/],
  ['a row with a cross', '機器,解除\ntsa-1,○\ntsa-2,×', 3, /says "×"/],
  ['a device above the titles', 'tsa-1\ndevice\ntsa-2', 1, /above the column titles/],
  ['nothing but titles', 'device,note\n', 1, /names no device/],
];

for (const [how, list, line, message] of refused)
  test(`a list of devices is refused for ${how}`, (t) => {
    t.like(
      t.throws(() => read(list), { message }),
      { line },
    );
  });
