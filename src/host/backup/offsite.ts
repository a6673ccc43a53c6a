/**
 * `taad offsite`: copies a backup into a restic repository, and removes old snapshots with their data, so that erasures reach it. restic
 * takes the repository, its password and the credentials of its storage from the environment. This program reads no configuration, so that
 * its unit, which has a network, can be kept away from the node's keys.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { nodeVerifier } from '../../base/crypto.js';
import { safeText } from '../../base/safe-text.js';
import { messageOf } from '../../base/thrown.js';
import { isSystemEntry, listDirectory } from '../../store/backup/files.js';
import { layoutOf, readGenesis, readIdentity, requireComplete } from '../../store/directory-files.js';
import { requireOwnership, withLock } from '../../store/directory-lock.js';
import { Backup } from '../../store/index.js';
import { DAY_S, taiNs, type TaiNs } from '../../time/types.js';
import { verifyGenesis } from '../../verify/genesis.js';
import { formatUpTo, type BackupOutput } from './index.js';
import { withOutcome } from './last-runs.js';
import { openVerifiedBackup } from './restore.js';
import { BackupError } from './source.js';

/** Daily runs read the whole repository once in this many days. */
const CHECK_PERIOD_DAYS = 30;
/** Copies of keys belong into a safe, and the lock holds no data. */
const LEFT_OUT = ['keys', 'lock'];
/** How many characters of restic's error output are kept. */
const MAX_ERROR_TEXT = 65_536;

export interface OffsiteOptions {
  readonly dataDirectory: string;
  readonly from: string;
  /** Snapshots that are this much older than the newest one are removed. */
  readonly keepDays: number;
  readonly environment: NodeJS.ProcessEnv;
}

/** @throws StoreError, BackupError */
export async function copyOffsite(options: OffsiteOptions, output: Pick<BackupOutput, 'say'>): Promise<void> {
  const layout = layoutOf(options.dataDirectory);
  await requireComplete(layout, 'Correct --data-dir');
  await requireOwnership(layout);
  const identity = await readIdentity(layout);
  const path = resolve(options.from);
  await withOutcome(options.dataDirectory, 'offsite', async () => {
    const genesisBytes = await readGenesis(layout, identity);
    // The lock must not be created in a directory that holds no backup.
    await Backup.open(path);
    return withLock(join(path, 'lock'), `${path} is being written or copied`, async (): Promise<TaiNs> => {
      const { genesis } = verifyGenesis(genesisBytes, nodeVerifier);
      const { state } = await openVerifiedBackup(path, genesisBytes, genesis);
      const names = (await listDirectory(path)).filter(
        (name) => !LEFT_OUT.includes(name) && !isSystemEntry(name),
      );
      for (const args of resticCommands(identity, names, options.keepDays))
        await restic(args, path, options.environment);
      output.say(`the repository holds ${state.image.size} records ${formatUpTo(state)}`);
      output.say(`snapshots older than ${options.keepDays} days were removed, with their data`);
      return taiNs(state.image.appliedTime);
    });
  });
}

function resticCommands(
  { clusterId, nodeId }: { readonly clusterId: string; readonly nodeId: string },
  names: readonly string[],
  keepDays: number,
): readonly (readonly string[])[] {
  const tag = ['--tag', `taa:${clusterId}`];
  const part = (Math.floor(Date.now() / 1000 / DAY_S) % CHECK_PERIOD_DAYS) + 1;
  return [
    // It removes only the locks of processes that have ended, such as a run that was killed.
    ['unlock'],
    ['backup', ...tag, '--host', nodeId, '--', ...names],
    ['check', `--read-data-subset=${part}/${CHECK_PERIOD_DAYS}`],
    // Grouped by host and path, as is the default, the last snapshots of a replaced node would stay for ever.
    ['forget', ...tag, '--group-by', '', '--keep-within', `${keepDays}d`],
    // Apart from `forget`, which would not repeat an interrupted prune. By default 5 % of unused data may stay, and erased data with it.
    ['prune', '--max-unused', '0'],
  ];
}

/** restic's message without the user names, passwords and query strings of URLs, because every member of staff can read the status. */
export function resticCause(errorText: string): string {
  const lines = errorText.split('\n').filter((line) => line.trim() !== '');
  const cause = lines.find((line) => line.startsWith('Fatal:')) ?? lines.at(-1) ?? '';
  return safeText(cause.replace(/:\/\/\S*@/g, '://').replace(/\?[^\s"]+/g, '')).slice(0, 500);
}

async function restic(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv): Promise<void> {
  const child = spawn('restic', ['--quiet', ...args], { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] });
  let errorText = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    errorText = (errorText + text).slice(-MAX_ERROR_TEXT);
  });
  const [code, signal] = (await once(child, 'close').catch((error: unknown) => {
    throw new BackupError('OFFSITE_FAILED', `restic cannot be started (${messageOf(error)}); install it`);
  })) as [number | null, string | null];
  if (code === 0) return;
  const cause = resticCause(errorText) || `it ended with ${signal ?? `exit code ${code}`}`;
  throw new BackupError(
    'OFFSITE_FAILED',
    `restic ${args[0]} failed (${cause}); check RESTIC_REPOSITORY, its password and its storage, and that restic init was run`,
  );
}
