/** Implements the installer's `Machine` interface (./machine.ts) on the real host, for a command that was started with sudo. */

import { execFile } from 'node:child_process';
import { existsSync, lchownSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { findChronyFile } from '#platform/files/chrony/configuration.js';
import { withLock } from '#node/store/directory-lock.js';
import { SiteError } from './errors.js';
import { ACCOUNT, giveDirectory, SITE_PATHS, type Machine, type SiteOutput } from './machine.js';
import { startNodeAccount } from './node-account/client.js';

const attempt: Machine['attempt'] = (program, ...args) =>
  new Promise((resolve) => {
    execFile(program, args, { cwd: '/', maxBuffer: 2 ** 26 }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, stdout, stderr: stderr || (error?.message ?? '') }),
    ).stdin?.end();
  });

/** @throws SiteError, and whatever `work` throws */
export async function onThisMachine<T>(
  options: SiteOutput & { readonly isDryRun: boolean },
  work: (machine: Machine) => Promise<T>,
): Promise<T> {
  if (process.getuid?.() !== 0)
    throw new SiteError('SITE_NOT_PREPARED', 'this command needs root; run it with sudo');
  const account = await attempt('getent', 'passwd', ACCOUNT);
  if (!account.isOk)
    throw new SiteError(
      'SITE_NOT_PREPARED',
      `this machine has no account ${ACCOUNT}; install the package, or follow "Without the package" in docs/guides/operator.md`,
    );
  // Secrets get their mode when they are written. The node must be able to read chrony.conf, whatever the operator's umask.
  process.umask(0o022);
  const { asNode, stop } = startNodeAccount();
  const paths = { ...SITE_PATHS, chrony: findChronyFile() ?? SITE_PATHS.chrony };
  const uptimeMs = (): number => Number(process.hrtime.bigint() / 1_000_000n);
  const machine: Machine = { ...options, paths, asNode, attempt, uptimeMs, sleep };
  try {
    if (options.isDryRun) return await work(machine);
    // Those of a replaced node have been moved away.
    for (const path of [paths.node, paths.data]) if (!existsSync(path)) await giveDirectory(machine, path);
    return await withLock(join(paths.state, 'lock'), 'another command is setting this site up', () =>
      work(machine),
    );
  } finally {
    stop();
  }
}

/** Gives a file to the person who ran sudo. */
export function giveToOperator(path: string): void {
  const { SUDO_UID: user, SUDO_GID: group } = process.env;
  try {
    if (user !== undefined && group !== undefined) lchownSync(path, Number(user), Number(group));
  } catch {
    // The file systems of most USB sticks have no owners.
  }
}
