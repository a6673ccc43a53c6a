/** Tests that an off-site backup ends even if the restic repository stays locked, damaged or silent. A script stands in for restic. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { resticCommands, type CommandOptions } from '#node/runtime/backup/restic/commands.js';
import { directoryFor } from '../../../../../support/directory-for.js';
import { skipPauses } from '../../../../../support/skipped-pauses.js';

/** @param script what every command but `unlock` does */
function resticThat(t: ExecutionContext, script: string, options: Partial<CommandOptions> = {}) {
  const folder = directoryFor(t);
  const program = `#!/bin/sh\necho "$1" >>commands\n[ "$1" = unlock ] && exit 0\n${script}\n`;
  writeFileSync(join(folder, 'restic'), program, { mode: 0o700 });
  const environment = { PATH: `${folder}:/usr/bin:/bin` };
  const journal: string[] = [];
  return {
    restic: resticCommands(folder, { environment, ...options }, (line) => journal.push(line)),
    journal,
    commands: () => readFileSync(join(folder, 'commands'), 'utf8').trim().split('\n'),
  };
}

test.serial('the commands of one run together wait only so long for a lock that stays', async (t) => {
  const locked = 'echo "repository is already locked by PID 7" >&2; exit 1';
  const { restic, commands } = resticThat(t, locked, { lockWait: { pauseMs: 60_000, pauses: 2 } });
  const pauses = skipPauses(t);
  await t.throwsAsync(restic('backup'), { code: 'OFFSITE_FAILED' });
  await t.throwsAsync(restic('check'), { code: 'OFFSITE_FAILED' });
  t.deepEqual(pauses, [60_000, 60_000]);
  t.deepEqual(commands(), ['backup', 'unlock', 'backup', 'unlock', 'backup', 'unlock', 'check', 'unlock']);
});

test.serial('wrong data in a repository count as damage after the second reading', async (t) => {
  const { restic, commands } = resticThat(t, 'echo "ciphertext verification failed" >&2; exit 1');
  await t.throwsAsync(restic('check'), { code: 'OFFSITE_DAMAGED' });
  t.deepEqual(commands(), ['check', 'check']);
});

test.serial('a restic that hangs for good is ended', async (t) => {
  const { restic } = resticThat(t, 'exec sleep 600', { stallMs: 30 });
  await t.throwsAsync(restic('backup'), { code: 'OFFSITE_FAILED', message: /without progress/ });
});

test.serial('a command that has got over a lock or a cut transfer by itself is not repeated', async (t) => {
  for (const remark of ['repository is already locked by PID 7', 'ciphertext verification failed']) {
    const { restic, commands } = resticThat(t, `echo "${remark}" >&2`, {
      lockWait: { pauseMs: 0, pauses: 0 },
    });
    await restic('backup');
    t.deepEqual(commands(), ['backup'], remark);
  }
});

test.serial('the journal gets the errors of restic without the password of the storage', async (t) => {
  const error = 'Fatal: rest:https://taad:secret@127.0.0.1/tokyo refuses';
  const { restic, journal } = resticThat(t, `echo "${error}" >&2; exit 1`);
  await t.throwsAsync(restic('backup'), { code: 'OFFSITE_FAILED' });
  t.deepEqual(journal, ['restic backup: Fatal: rest:https://127.0.0.1/tokyo refuses']);
});
