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

test('free text reads the same in each encoding, and a reading that is not Unicode is shown', (t) => {
  for (const [text, encoding, named] of [
    ['\ufeffa\rお知らせ', 'utf8', null],
    ['\ufeffa\r\nお知らせ', 'utf16le', null],
    ['a\r\nお知らせ', 'utf16le', null],
    ['610d0a82a8926d82e782b9', 'hex', 'Shift_JIS'],
    ['a\n\x1b$B$*CN$i$;\x1b(B', 'latin1', 'ISO-2022-JP'],
  ] as const) {
    const file = saved(t, text, encoding);
    const warnings: string[] = [];
    t.is(
      readWrittenText(file, fileKinds.document, (warning) => warnings.push(warning)),
      'a\nお知らせ',
    );
    const shown = `${file} is read as ${named}. If line 2 is garbled here, save the file in UTF-8: お知らせ`;
    t.deepEqual(warnings, named === null ? [] : [shown]);
  }
});

test('UTF-8 with the colour codes of a terminal is not taken for Shift_JIS', (t) => {
  const text = '\x1b[32mSociété\x1b[0m';
  t.is(
    readWrittenText(saved(t, text, 'utf8'), fileKinds.document, (warning) => t.fail(warning)),
    text,
  );
});

test('a refusal names the line of the damaged byte, and not the first line in Japanese', (t) => {
  const inUtf8 = (text: string): string => Buffer.from(text).toString('latin1');
  for (const bytes of [
    `${inUtf8('\ufefftitle\n時刻監査\n')}Caf\xe9s\n`,
    `${inUtf8('title\nお知らせ\n')}Caf\xe9\n`,
    'title\n\x82\xa8\x92\x6d\x82\xe7\x82\xb9\n\x82\n',
  ])
    t.throws(() => readWrittenText(saved(t, bytes, 'latin1'), fileKinds.document, () => undefined), {
      message: /at line 3:/,
    });
});

test('each command that signs a written text names its encoding before it asks any node', async (t) => {
  const directory = directoryFor(t);
  const inShiftJis = (name: string, before: string): string => {
    writeFileSync(join(directory, name), `${before}\xfb\xfc\x8b\xb4\n`, 'latin1');
    return join(directory, name);
  };
  inShiftJis('policy.ja.md', '# ');
  const key = saved(t, 'any key', 'utf8');
  for (const command of [
    ['notice', 'text', 'set', 'reportMade', 'ja', inShiftJis('notice.txt', 'a\n')],
    ['register', 'import', inShiftJis('list.csv', 'kind,title\ntraining,')],
    ['register', 'import', inShiftJis('list.yaml', '- kind: training\n  title: ')],
    ['practice', 'publish', directory],
  ])
    t.regex(
      (await taactl(command, { TAACTL_KEY: key })).err,
      /is read as Shift_JIS\..*髙橋/,
      command.join(' '),
    );
});

test('a notice text that would reach subscribers as garbage is refused with the cause', async (t) => {
  for (const [text, encoding, cause] of [
    ['a\nSociété', 'latin1', /line 2: .*not in UTF-8/],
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
