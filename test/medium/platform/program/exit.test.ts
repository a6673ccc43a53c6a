/** Tests how a process exits while it reads a file in the background, also if that read hangs. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { directoryFor } from '../../../support/directory-for.js';
import { hangFile } from '../../../support/platform/hung-file.js';

const urlOf = (path: string): string => new URL(`../../../../src/platform/${path}`, import.meta.url).href;

/** @returns the exit code or the signal of a process that has a handler for SIGTERM, as the services have */
async function endOf(t: ExecutionContext, code: number, fileState: 'sound' | 'hung'): Promise<unknown> {
  const file = join(directoryFor(t), 'ca.crt');
  writeFileSync(file, '');
  if (fileState === 'hung') t.teardown(hangFile(file));
  const program = `
    import { readLanes } from '${urlOf('files/read-lane.js')}';
    import { exitProcess } from '${urlOf('program/exit.js')}';
    process.on('SIGTERM', () => undefined);
    readLanes.otherFiles.read(process.argv[1], { name: 'a file', most: 1 });
    setImmediate(() => exitProcess(${code}));`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program, file], { stdio: 'ignore' });
  t.teardown(() => child.kill('SIGKILL'));
  await once(child, 'exit');
  return child.signalCode ?? child.exitCode;
}

test('a process exits with its code after an ordinary read, and ends by a signal while a read hangs', async (t) => {
  const ends = await Promise.all([endOf(t, 70, 'sound'), endOf(t, 0, 'hung'), endOf(t, 70, 'hung')]);
  t.deepEqual(ends, [70, 'SIGTERM', 'SIGKILL']);
});
