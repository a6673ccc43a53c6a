/** An off-site run ends against a repository that never gets better. A script stands in for restic. */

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
  return {
    restic: resticCommands(folder, { environment, ...options }, () => undefined),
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
