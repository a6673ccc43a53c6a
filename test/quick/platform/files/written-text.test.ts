/** Tests the decoding of free text in the encodings in which editors and mail programs save it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { decodeWrittenText, EncodingUnknownError } from '#platform/files/written-text.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';

function saved(t: ExecutionContext, text: string, encoding: BufferEncoding): string {
  const file = join(directoryFor(t), 'notice.txt');
  writeFileSync(file, text, encoding);
  return file;
}

/** @param bytes one character for each byte */
const decode = (bytes: string, encoding?: string): string =>
  decodeWrittenText('a.txt', Buffer.from(bytes, 'latin1'), encoding);
const inUtf8 = (text: string): string => Buffer.from(text).toString('latin1');
const inUtf16 = (text: string): string => Buffer.from(text, 'utf16le').toString('latin1');

test('Unicode needs no encoding, and ignores one that is named', (t) => {
  const bigEndian = Buffer.from('\ufeffa\nお知らせ', 'utf16le').swap16().toString('latin1');
  const files = [
    inUtf8('a\nお知らせ'),
    inUtf8('\ufeffa\rお知らせ'),
    inUtf16('\ufeffa\r\nお知らせ'),
    inUtf16('a\r\nお知らせ'),
    bigEndian,
  ];
  for (const bytes of files)
    for (const encoding of [undefined, 'shift_jis', 'windows-1252'])
      t.is(decode(bytes, encoding), 'a\nお知らせ');
});

const others = [
  ['shift_jis', '\x82\xa8\x92\x6d\x82\xe7\x82\xb9', 'お知らせ'],
  // Characters that only the Shift_JIS of Windows has, and a second byte that is a backslash.
  ['windows-31j', '\xfb\xfc\x8b\xb4\x87\x40\x95\x5c\xb1', '髙橋①表ｱ'],
  // The first line is valid UTF-8 by chance.
  ['sjis', '\x82\xa8\n\xc5\xb6\xc6\xbc', 'お\nﾅｶﾆｼ'],
  ['euc-jp', '\xa4\xaa\xc3\xce\xa4\xe9\xa4\xbb', 'お知らせ'],
  ['iso-2022-jp', '\x1b$B$*CN$i$;\x1b(B', 'お知らせ'],
  ['windows-1252', 'The TSA\x92s clock, \xb1500 ms, 5 \x80', 'The TSA’s clock, ±500 ms, 5 €'],
  ['utf-8', inUtf8('\x1b[32mお知らせ\x1b[0m'), '\x1b[32mお知らせ\x1b[0m'],
] as const;

for (const [encoding, bytes, text] of others)
  test(`a text that is not Unicode is read only as its named encoding: ${encoding}`, (t) => {
    t.throws(() => decode(`a\r\n${bytes}`), {
      instanceOf: EncodingUnknownError,
      message: /not Unicode at line 2\b.*--encoding/,
    });
    t.is(decode(`a\r\n${bytes}`, encoding), `a\n${text}`);
  });

test('damaged Unicode is refused with its line, whichever encoding is named', (t) => {
  for (const bytes of [
    `${inUtf8('\ufefftitle\nname\n')}Caf\xe9s\n`,
    `${inUtf8('title\nお知らせ\n')}${inUtf8('研修の記録').slice(0, -1)}\n`,
    inUtf8('title\nname\na\ufffdb\n'),
    'title\nname\na\0b\n',
    // A row in UTF-8 among rows in Shift_JIS.
    `title\n${inUtf8('訓練')}\n\x82\xa8\x92\x6d\n`,
  ])
    for (const encoding of [undefined, 'utf-8', 'shift_jis', 'windows-1252']) {
      const error = t.throws(() => decode(bytes, encoding), {
        code: 'FILE_NOT_TEXT',
        message: /damaged.* at line 3/,
      });
      t.false(error instanceof EncodingUnknownError);
    }
});

test('bytes that the named encoding lacks are refused with their line', (t) => {
  for (const [bytes, encoding] of [
    ['\x82\xa8\n\x82\n', 'shift_jis'],
    ['a\n\x85\x40', 'shift_jis'],
    ['\x82\xa8\nb\0c', 'shift_jis'],
    ['a\n\x1b$B$*CN$i$;\x1b(B', 'shift_jis'],
    ['a\n\x82\xa8\x81\x42', 'windows-1252'],
    ['a\nCaf\xe9', 'utf-8'],
  ] as const)
    t.throws(() => decode(bytes, encoding), {
      message: new RegExp(`damaged at line 2, or is not in ${encoding}`),
    });
});

test('a workbook or a formatted document is refused, whichever encoding is named', (t) => {
  for (const bytes of ['PK\x03\x04', '\xd0\xcf\x11\xe0', '%PDF-1.7\n', '{\\rtf1'])
    t.throws(() => decode(bytes, 'windows-1252'), {
      message: /formatted document or a workbook; save .* CSV/,
    });
});

test('a notice text that would reach subscribers as garbage is refused with the cause', async (t) => {
  for (const [text, encoding, cause] of [
    ['a\nSociété', 'latin1', /not Unicode at line 2/],
    ['お知らせ\na', 'utf16le', /not Unicode at line 1/],
    ['a\n\x1b[32mb', 'utf8', /line 2, which has an escape character; .*colour codes/],
    ['PK\x03\x04\na', 'latin1', /formatted document/],
    ['a\n｛month｝', 'utf8', /line 2: .*full-width/],
  ] as const) {
    const { code, err } = await taactl([
      'notice',
      'text',
      'set',
      'reportMade',
      'ja',
      saved(t, text, encoding),
    ]);
    t.regex(err.replace(/\s+/g, ' '), cause);
    t.is(code, 2);
  }
});

test('a note for a report that is not in UTF-8 is refused', async (t) => {
  const { err } = await taactl([
    'report',
    'note',
    '2026-11',
    '--subscriber',
    'acme',
    '--text',
    '\ufffd\ufffdm',
  ]);
  t.regex(err, /--text is not in UTF-8/);
});
