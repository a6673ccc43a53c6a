/** Tests reading a file whose path a user gives: the file may have any size, be a link or a pipe, and come from any editor. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { textOf } from '#base/unicode.js';
import { readNamedFile, readNamedText, type FileKind } from '#platform/files/named-file.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-named-'));
test.after.always(() => rmSync(directory, { recursive: true }));
const named = (name: string, content: string | Uint8Array = ''): string => {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
};
const receipt: FileKind = { name: 'a receipt', most: 100_000 };

test('a file of 600 MB is refused without being read', (t) => {
  const file = named('disk.img');
  truncateSync(file, 600_000_000);
  const before = process.memoryUsage.rss();
  t.throws(() => readNamedFile(file, receipt), {
    code: 'FILE_TOO_LARGE',
    message: /disk\.img has 600 MB, and a receipt has at most 100 kB; name another file$/,
  });
  t.true(process.memoryUsage.rss() - before < 50_000_000);
});

test('a file of exactly the limit is read, and one byte more is refused', (t) => {
  t.is(readNamedFile(named('full', Buffer.alloc(100_000)), receipt).length, 100_000);
  t.throws(() => readNamedFile(named('over', Buffer.alloc(100_001)), receipt), {
    message: /has 101 kB, and a receipt has at most 100 kB/,
  });
});

test('a limit that is no round number is given in bytes, so that one byte more does not seem to fit', (t) => {
  const evidence: FileKind = { name: 'an evidence file', most: 64 * 2 ** 20 };
  const file = named('large.evidence');
  truncateSync(file, evidence.most + 1);
  t.throws(() => readNamedFile(file, evidence), {
    message: /has 67,108,865 bytes, and an evidence file has at most 67,108,864 bytes;/,
  });
  t.throws(() => readNamedFile('/dev/zero', { name: 'a note', most: 65_536 }), {
    message: /has more than 65,536 bytes, and a note has at most 65,536 bytes;/,
  });
});

test('a file without a size is read up to the limit', (t) => {
  t.throws(() => readNamedFile('/dev/zero', receipt), { message: /has more than 100 kB/ });
  const module = new URL('../../../../src/platform/files/named-file.js', import.meta.url).href;
  const script = `console.log((await import('${module}')).readNamedText(process.argv[1], { name: 'a text', most: 100 }))`;
  const ran = spawnSync(
    'bash',
    ['-c', '"$1" --input-type=module -e "$2" <(echo from a pipe)', 'bash', process.execPath, script],
    { encoding: 'utf8' },
  );
  t.is(ran.stdout, 'from a pipe\n\n', ran.stderr);
});

test('an unreadable file is reported with its name and the remedy', (t) => {
  const says = (path: string, code: string, message: RegExp) =>
    t.throws(() => readNamedFile(path, receipt), { code, message });
  says(join(directory, 'absent'), 'ENOENT', /absent does not exist; correct the path$/);
  says(directory, 'EISDIR', /is a directory; name a file$/);
  says(join(named('file'), 'below'), 'ENOTDIR', /has a file where a directory should be; correct the path$/);
  symlinkSync('moved-away', join(directory, 'broken'));
  says(join(directory, 'broken'), 'ENOENT', /is a symbolic link to moved-away, which does not exist/);
  symlinkSync('ring', join(directory, 'ring'));
  says(join(directory, 'ring'), 'ELOOP', /leads back to itself/);
  mkdirSync(join(directory, 'real'));
  named('real/receipt', 'bytes');
  symlinkSync('real', join(directory, '..data'));
  symlinkSync('..data/receipt', join(directory, 'receipt'));
  t.is(readNamedText(join(directory, 'receipt'), receipt), 'bytes');
});

test('a text is the same in every encoding that editors and PowerShell write', (t) => {
  const text = 'node: tokyo # 東京\r\n';
  const little = Buffer.from(text, 'utf16le');
  const big = Buffer.from(text, 'utf16le').swap16();
  const saved = [
    Buffer.from(text),
    Buffer.concat([Buffer.from('efbbbf', 'hex'), Buffer.from(text)]),
    Buffer.concat([Buffer.from('fffe', 'hex'), little]),
    Buffer.concat([Buffer.from('feff', 'hex'), big]),
    little,
    big,
  ];
  for (const bytes of saved) t.is(textOf(bytes), text);
  t.is(textOf(new Uint8Array(0)), '');
});
