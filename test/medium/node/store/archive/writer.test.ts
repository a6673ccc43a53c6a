/** The directories into which no archive is written. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { FORMAT_FILE } from '#node/store/archive/layout.js';
import { ArchiveWriter } from '#node/store/archive/writer.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { systemError } from '../../../../support/replaced-fs.js';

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
