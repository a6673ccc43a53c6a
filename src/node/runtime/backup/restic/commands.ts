/** The restic commands of an off-site backup. Each command waits for the repository locks of other runs, and fails with a cause and a remedy. */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '#base/thrown.js';
import { BackupError } from '../source.js';
import { LOCK_REMEDY, namesWrongData, remedyFor, resticCause, withoutSecrets } from './messages.js';
import { runRestic, type ResticResult } from './process.js';

const MINUTE_MS = 60_000;
/** Twice as long as restic repeats a request that fails. */
const STALL_MS = 30 * MINUTE_MS;
/** Six hours leave a large prune time to finish, and the run time to end before its unit's limit. */
const LOCK_WAIT = { pauseMs: MINUTE_MS, pauses: 360 };
/** What restic says of another process's lock, with the holder's process, host and user. */
const LOCKED = /repository is already locked.*/;

export const NEW_REPOSITORY =
  'move /etc/taad-offsite.env away, and give taad up a new RESTIC_REPOSITORY with --offsite (docs/guides/backup.md)';

export interface CommandOptions {
  readonly environment: NodeJS.ProcessEnv;
  /** How long all commands together wait for locks. restic itself can wait only from version 0.16 on. */
  readonly lockWait?: typeof LOCK_WAIT;
  /** How long a command may go without progress. */
  readonly stallMs?: number;
}

/** @returns the standard output @throws BackupError */
export type Restic = (command: string, ...args: readonly string[]) => Promise<string>;

/** @param say gets all of restic's error output, for the journal */
export function resticCommands(
  cwd: string,
  { environment, lockWait = LOCK_WAIT, stallMs = STALL_MS }: CommandOptions,
  say: (line: string) => void,
): Restic {
  let pausesLeft = lockWait.pauses;

  const attempt = (command: string, args: readonly string[]): Promise<ResticResult> =>
    // Only without --quiet does a prune count the files that it has deleted.
    runRestic([command, ...(command === 'prune' ? [] : ['--quiet']), ...args], {
      cwd,
      environment: command === 'key' ? { ...environment, TZ: 'UTC' } : environment,
      stallMs,
      onErrorLine: (line) => say(`restic ${command}: ${withoutSecrets(line.trim())}`),
    }).catch((error: unknown) => {
      throw new BackupError('OFFSITE_FAILED', `restic cannot be started (${messageOf(error)}); install it`);
    });

  async function attemptUnlocked(command: string, args: readonly string[]): Promise<ResticResult> {
    for (let isFirst = true; ; isFirst = false) {
      const result = await attempt(command, args);
      const lock = result.end === 0 ? undefined : LOCKED.exec(result.stderr)?.[0];
      if (lock === undefined) return result;
      // The holder may have been killed. This also fails if the lock is one that this run could not delete.
      await restic('unlock');
      if (pausesLeft === 0)
        throw new BackupError(
          'OFFSITE_FAILED',
          `restic ${command} has waited in vain for a lock (${withoutSecrets(lock)}); see journalctl -u taad-offsite. Once that process has ended, run systemctl start taad-offsite`,
        );
      if (isFirst) say(`restic ${command} waits: ${withoutSecrets(lock)}`);
      pausesLeft -= 1;
      await sleep(lockWait.pauseMs);
    }
  }

  const restic: Restic = async (command, ...args) => {
    let result = await attemptUnlocked(command, args);
    // A transfer that was cut short looks like wrong data, but only once.
    if (isDamage(result)) result = await attemptUnlocked(command, args);
    if (result.end === 0) return result.stdout;
    throw failureOf(command, result, stallMs);
  };
  return restic;
}

const isDamage = ({ end, stderr }: ResticResult): boolean =>
  typeof end === 'number' && end !== 0 && namesWrongData(stderr);

function failureOf(command: string, result: ResticResult, stallMs: number): BackupError {
  const { end, stderr } = result;
  const named = resticCause(stderr);
  if (end === 'stalled')
    return new BackupError(
      'OFFSITE_FAILED',
      `restic ${command} was ended after ${Math.round(stallMs / MINUTE_MS)} minutes without progress${named && ` (${named})`}; check the storage and the network`,
    );
  const cause = named || `it ended with ${typeof end === 'number' ? `exit code ${end}` : end}`;
  if (isDamage(result))
    return new BackupError(
      'OFFSITE_DAMAGED',
      `restic ${command} has twice found wrong or missing data (${cause}), so a restore may fail; check the storage. ` +
        `If the next run fails too, ${NEW_REPOSITORY}. Keep the old repository until the new one has a good run`,
    );
  const keepsLock = command === 'unlock' && /remove|\(40[35]\)/i.test(cause) && !/config/.test(cause);
  return new BackupError(
    'OFFSITE_FAILED',
    `restic ${command} failed (${cause}); ${keepsLock ? LOCK_REMEDY : remedyFor(cause)}`,
  );
}
