/** Runs `taactl` as an unprivileged user, so that tests can make a file unreadable with mode 0. Root could read the file anyway. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { resultOf, type Ran } from './run.js';

const program = join(import.meta.dirname, '../../../cmd/taactl.js');
const id = 61_234;
const account = process.getuid?.() === 0 ? { uid: id, gid: id } : {};

export function asOrdinary(...args: readonly string[]): Ran {
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
    ...account,
    encoding: 'utf8',
    env: { PATH: process.env['PATH'], HOME: '/nonexistent', TAACTL_COLUMNS: '1000' },
  });
  return resultOf(status ?? -1, stdout, stderr);
}

/** Declares a test that needs such an account. It is skipped where the program lies in a directory that is closed to others. */
export function ordinaryTest(title: string, body: (t: ExecutionContext) => Promise<void>): void {
  if (asOrdinary('--version').code === 0) test(title, body);
  else test.skip(`${title} (this clone is closed to other accounts)`, body);
}

/** It is the account's from now on, as a copy that somebody made for an auditor. */
export function giveAway(path: string): void {
  if ('uid' in account) spawnSync('chown', ['-R', `${id}:${id}`, path]);
}
