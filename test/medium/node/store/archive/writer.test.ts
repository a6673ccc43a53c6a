/** Tests which destination directories the export of an archive refuses, and which files a later export keeps from an earlier one. */

import { existsSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { FORMAT_FILE } from '#node/store/archive/layout.js';
import { ArchiveWriter } from '#node/store/archive/writer.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { systemError, withReplacedFs } from '../../../../support/replaced-fs.js';
import { Archive } from '#node/store/archive/reader.js';

test('an archive is written only into a directory that is new, empty, or an archive of a known format', async (t) => {
  const directory = directoryFor(t);
  const withFile = (folder: string, name: string, contents: string): string => {
    mkdirSync(join(directory, folder));
    writeFileSync(join(directory, folder, name), contents);
    return join(directory, folder);
  };
  const letters = withFile('letters', 'letter', '');
  const places = [
    [join(directory, 'not-mounted/archive'), 'DIRECTORY_UNUSABLE'],
    [join(letters, 'letter'), 'DIRECTORY_UNUSABLE'],
    [letters, 'DIRECTORY_UNUSABLE'],
    [withFile('newer', FORMAT_FILE, 'taa-archive 99\n'), 'ARCHIVE_NEWER_VERSION'],
  ] as const;
  const write = (path: string) => ArchiveWriter.withWriter(path, () => Promise.resolve());
  for (const [path, code] of places) await t.throwsAsync(write(path), { code }, path);
  await t.notThrowsAsync(write(withFile('opened-on-a-mac', '.DS_Store', '')));
});

test('an export that fills its volume says so', async (t) => {
  const fill = () => Promise.reject(systemError('ENOSPC'));
  await t.throwsAsync(ArchiveWriter.withWriter(directoryFor(t), fill), { code: 'ARCHIVE_NO_ROOM' });
});

test('a later export keeps the old checksums of an evidence record, so that its damage or loss stays visible', async (t) => {
  const path = directoryFor(t);
  const exportAt = (size: number) =>
    ArchiveWriter.withWriter(path, async (writer) => {
      await writer.begin(Buffer.from('a genesis'));
      await writer.putListed(`exports/${size}/checkpoint`, Buffer.from('a checkpoint'));
      await writer.finish(size, Buffer.from(`checkpoint ${size}`), new Set());
    });
  await exportAt(1);
  await exportAt(2);
  t.false(existsSync(join(path, 'exports/1')));
  await ArchiveWriter.withWriter(path, (writer) => writer.putEvidenceRecord(2, Buffer.from('a record')));
  writeFileSync(join(path, 'exports/2/checkpoint'), 'a damaged checkpoint');
  rmSync(join(path, 'exports/2/evidence.ers'));
  await exportAt(3);
  const archive = new Archive(path);
  t.not(archive.optional('exports/2/checkpoint'), null);
  t.is(archive.unaltered('exports/2/checkpoint'), null);
  t.true(archive.hasEvidenceRecord(2));
  t.false(archive.isUnfinished);

  const list = readFileSync(join(path, 'SHA256SUMS'), 'latin1');
  writeFileSync(join(path, 'SHA256SUMS'), list.slice(list.indexOf('\n') + 1));
  t.is(new Archive(path).checksums, null, 'a list that has lost a line is damaged');
});

test.serial(
  'a file of an archive that has no contents is named with the reason, unless that is a missing permission',
  (t) => {
    const path = directoryFor(t);
    mkdirSync(join(path, 'folder'));
    for (const name of ['huge', 'small']) writeFileSync(join(path, name), '');
    truncateSync(join(path, 'huge'), 2 ** 40);
    const archive = new Archive(path);
    t.deepEqual(
      ['folder', 'huge', 'small/file'].map((file) => archive.read(file)),
      ['is not a file', 'is larger than any file of an archive', 'is missing'],
    );
    const readWith = (code: string) =>
      withReplacedFs(
        'readFileSync',
        () => {
          throw systemError(code);
        },
        () => archive.read('small'),
      );
    t.is(readWith('EIO'), 'cannot be read from the disk');
    t.throws(() => readWith('EACCES'), { code: 'EACCES' });
  },
);
