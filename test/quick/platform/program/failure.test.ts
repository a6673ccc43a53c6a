import fs from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { writeNewFile } from '#platform/files/new-file.js';
import { operatorMessage } from '#platform/program/failure.js';
import { directoryFor } from '../../../support/directory-for.js';
import { replaceFs, systemError } from '../../../support/replaced-fs.js';

test.serial('a write to a full disk is told with the file and the remedy', async (t) => {
  const file = join(directoryFor(t), 'report.html');
  const diskFull = (): Error => Object.assign(systemError('ENOSPC'), { syscall: 'write' });
  replaceFs(t, fs.promises, 'rename', () => Promise.reject(diskFull()));
  replaceFs(t, fs, 'fsyncSync', () => {
    throw diskFull();
  });
  const errors = [
    await t.throwsAsync(writeFileAtomically(file, Uint8Array.of(1))),
    t.throws(() => writeNewFile(file, 'a', 0o600)),
  ];
  for (const error of errors)
    t.is(
      operatorMessage(error),
      `ENOSPC: ${file} could not be written, because its disk is full; free space there, or write to another disk`,
    );
});
