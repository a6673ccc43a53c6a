/** Free text, as editors and mail programs save it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { fileKinds } from '#platform/files/named-file.js';
import { readWrittenText } from '#platform/files/written-text.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';

function saved(t: ExecutionContext, text: string, encoding: BufferEncoding): string {
  const file = join(directoryFor(t), 'notice.txt');
  writeFileSync(file, text, encoding);
  return file;
}

test('free text reads the same in UTF-8, UTF-16 and Shift_JIS', (t) => {
  for (const [text, encoding] of [
    ['\ufeffa\rお知らせ', 'utf8'],
    ['\ufeffa\r\nお知らせ', 'utf16le'],
    ['610d0a82a8926d82e782b9', 'hex'],
  ] as const)
    t.is(readWrittenText(saved(t, text, encoding), fileKinds.document), 'a\nお知らせ');
});

test('a notice text that would reach subscribers as garbage is refused with the cause', async (t) => {
  for (const [text, encoding, cause] of [
    ['610aa4aac3cea4e9a4bb', 'hex', /line 2: .*Shift_JIS/],
    ['a\n\x1b$B$*CN$i$;\x1b(B', 'latin1', /line 2: .*ISO-2022-JP/],
    ['a\nSociété', 'latin1', /line 2: .*Windows-1252/],
    ['お知らせ\na', 'utf16le', /byte order mark/],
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
    t.not(code, 0);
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
