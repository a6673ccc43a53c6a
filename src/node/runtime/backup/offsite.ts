/**
 * `taad offsite`: copies a backup into a restic repository, and removes old snapshots with their data, so that erasures reach the
 * repository. restic takes the repository, its password and the credentials of its storage from the environment. This program reads no
 * configuration, so that its systemd unit, which has network access, can be kept away from the node's keys.
 */

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { safeText } from '#base/safe-text.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import {
  backupDamaged,
  isSystemEntry,
  listDirectory,
  MEND_BACKUP,
  readFileIfPresent,
} from '../../store/backup/files.js';
import { layoutOf, readGenesis, readIdentity, requireComplete } from '../../store/directory-files.js';
import { requireOwnership, withLock } from '../../store/directory-lock.js';
import { Backup } from '../../store/index.js';
import { DAY_S, HOUR_MS, taiNs } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { formatUpTo, type BackupOutput } from './index.js';
import { lastBackupsFile, withOutcome, type GoodRun } from './last-runs.js';
import { directoryOf, hashAccess, noteUsedAccess, readAccess, repositoryOf } from './offsite-access.js';
import { NEW_REPOSITORY, resticCommands, type CommandOptions, type Restic } from './restic/commands.js';
import { askHostKey, publicKeysIn } from './restic/host-key.js';
import { DELETION_REMEDY } from './restic/messages.js';
import { openVerifiedBackup } from './restore.js';
import { BackupError } from './source.js';
import { isOnOwnDisk, rememberMount, requireMounted } from './volumes.js';

/** Daily runs read the whole repository once in this many days. */
const CHECK_PERIOD_DAYS = 30;
/** A daily prune from elsewhere may run just before this program, and may be late once. */
const PRUNE_GRACE_DAYS = 2;
/** Daily runs are at most 27 hours apart. */
const SHARED_WITHIN_DAYS = 2;
const DAY_MS = DAY_S * 1000;
/** Copies of keys belong into a safe, and the lock holds no data. */
const LEFT_OUT = ['keys', 'lock'];

export const isKeepDays = (text: string): boolean => /^[1-9]\d{0,3}$/.test(text);

/** An entry of `restic key list --json`. */
export interface ResticKey {
  readonly current: boolean;
  readonly userName: string;
  readonly hostName: string;
  readonly created: string;
}

export interface OffsiteOptions extends CommandOptions {
  readonly dataDirectory: string;
  readonly from: string;
  /** Snapshots that are this much older than the newest one are removed. */
  readonly keepDays: number;
  /** The storage lets this node delete nothing, and another machine removes the snapshots. */
  readonly appendOnly?: boolean | undefined;
  /** POSIX milliseconds; by default those of the system clock. */
  readonly nowMs?: number;
}

interface Snapshot {
  readonly id: string;
  readonly time: string;
  /** The name of the node that made it. */
  readonly hostname: string;
}

/** @throws StoreError, BackupError */
export async function copyOffsite(options: OffsiteOptions, output: Pick<BackupOutput, 'say'>): Promise<void> {
  const { dataDirectory } = options;
  const layout = layoutOf(dataDirectory);
  await requireComplete(layout, 'Correct --data-dir');
  await requireOwnership(layout);
  const identity = await readIdentity(layout);
  const path = resolve(options.from);
  await withOutcome(dataDirectory, 'offsite', async () => {
    const genesisBytes = await readGenesis(layout, identity);
    // Beneath the mount point there may be an old backup, which would become the newest snapshot.
    requireMounted(dataDirectory, path);
    // The lock must not be created in a directory that holds no backup.
    await Backup.open(path);
    return withLock(join(path, 'lock'), `${path} is being written or copied`, async (): Promise<GoodRun> => {
      const { genesis, hash } = verifyGenesis(genesisBytes, nodeVerifier);
      const { backup, state } = await openVerifiedBackup(path, genesisBytes, genesis);
      const [damaged] = backup.damaged;
      if (damaged !== undefined) throw backupDamaged(path, damaged.name, damaged.problem, MEND_BACKUP);
      const access = await readAccess(options.environment, dataDirectory);
      const hashes = await hashAccess(access, hexOf(hash), identity.nodeId);
      const named = directoryOf(repositoryOf(access));
      const directory = named === null ? null : resolve(path, named);
      if (directory !== null) await requireRepository(dataDirectory, directory);
      const restic = resticCommands(path, options, output.say);
      // It removes only the locks of processes that have ended, such as a run that was killed.
      await restic('unlock');
      const hostKey = await askHostKey(repositoryOf(access), options.environment);
      // Only now, so that a mistyped password sends nobody to the safe.
      await noteUsedAccess(dataDirectory, {
        ...hashes,
        usedMs: Date.now(),
        keyMadeMs: await keyMadeMs(restic),
        hostKey: publicKeysIn(access.ssh).find((known) => known === hostKey),
      });
      const names = (await listDirectory(path)).filter(
        (name) => !LEFT_OUT.includes(name) && !isSystemEntry(name),
      );
      const tag = `taa:${identity.clusterId}`;
      const snapshots = await addSnapshot(restic, tag, identity.nodeId, names);
      await checkDueParts(restic, options);
      output.say(`the repository holds ${state.snapshot.size} records ${formatUpTo(state)}`);
      output.say(
        options.appendOnly === true
          ? requirePruned(snapshots, tag, options)
          : await prune(restic, tag, options),
      );
      // Last, because a copy on this disk still helps against a mistake, and erasures must reach it.
      if (directory !== null && isOnOwnDisk(directory, [dataDirectory, path])) throw onOwnDisk(directory);
      return { until: taiNs(state.snapshot.appliedTime), sharing: sharingOf(snapshots, identity.nodeId) };
    });
  });
}

const onOwnDisk = (directory: string): BackupError =>
  new BackupError(
    'OFFSITE_ON_OWN_DISK',
    `${directory} was written, but is on a disk of this machine, so it is no off-site backup; move the directory aside, mount the storage, and move the directory back. Or ${NEW_REPOSITORY}`,
  );

async function requireRepository(dataDirectory: string, directory: string): Promise<void> {
  requireMounted(dataDirectory, directory);
  if (!existsSync(join(directory, 'config')))
    throw new BackupError(
      'OFFSITE_FAILED',
      `the repository ${directory} does not exist, or this account may not enter it; mount its storage. If the repository is lost, ${NEW_REPOSITORY}`,
    );
  await rememberMount(dataDirectory, directory);
}

/** `restic key passwd` makes a new key. restic prints the time without a zone, which `resticCommands` sets to UTC for this command. */
async function keyMadeMs(restic: Restic): Promise<number> {
  const keys = JSON.parse(await restic('key', 'list', '--json')) as readonly ResticKey[];
  return Date.parse(`${keys.find(({ current }) => current)?.created.replace(' ', 'T')}Z`) || 0;
}

const listSnapshots = async (restic: Restic, tag: string): Promise<readonly Snapshot[]> =>
  (JSON.parse(await restic('snapshots', '--json', '--tag', tag)) as readonly Snapshot[] | null) ?? [];

/** @returns the cluster's snapshots, with the new one */
async function addSnapshot(
  restic: Restic,
  tag: string,
  node: string,
  names: readonly string[],
): Promise<readonly Snapshot[]> {
  const earlier = await restic('list', 'snapshots', '--no-lock');
  await restic('backup', '--tag', tag, '--host', node, '--', ...names);
  const snapshots = await listSnapshots(restic, tag);
  if (snapshots.some(({ id, hostname }) => hostname === node && !earlier.includes(id))) return snapshots;
  throw new BackupError(
    'OFFSITE_FAILED',
    'the repository does not list the snapshot that restic has just sent; check the storage',
  );
}

/** A node that this one has replaced wrote only before it. */
function sharingOf(snapshots: readonly Snapshot[], node: string): string | undefined {
  const own = snapshots.flatMap(({ hostname, time }) => (hostname === node ? Date.parse(time) : []));
  const since = Math.max(Math.min(...own), Math.max(...own) - SHARED_WITHIN_DAYS * DAY_MS);
  const other = snapshots.find(({ hostname, time }) => hostname !== node && Date.parse(time) > since);
  return (
    other &&
    `${safeText(other.hostname)} writes to the off-site repository of ${node} too, so one loss or one stolen node destroys both backups; at one of the sites, ${NEW_REPOSITORY}`
  );
}

/**
 * Each day has its part of the repository. A part stays due until it has passed, so neither a day without a run nor the check of the next
 * part can hide damage.
 */
async function checkDueParts(
  restic: Restic,
  { dataDirectory, nowMs = Date.now() }: OffsiteOptions,
): Promise<void> {
  const file = lastBackupsFile(dataDirectory, 'offsite.unchecked');
  const noteDue = (day: number): Promise<void> => writeFileAtomically(file, Buffer.from(`${day}\n`));
  const today = Math.floor(nowMs / DAY_MS);
  const stored = await readFileIfPresent(file);
  const due = stored === null ? today : Number(Buffer.from(stored).toString());
  // If the file is damaged, or the clock was set back, all parts are due.
  const isRecent = Number.isInteger(due) && due > today - CHECK_PERIOD_DAYS && due <= today + 1;
  for (let day = isRecent ? Math.min(due, today) : today - CHECK_PERIOD_DAYS + 1; day <= today; day++) {
    await noteDue(day);
    await restic('check', `--read-data-subset=${(day % CHECK_PERIOD_DAYS) + 1}/${CHECK_PERIOD_DAYS}`);
  }
  await noteDue(today + 1);
}

async function prune(restic: Restic, tag: string, { keepDays }: OffsiteOptions): Promise<string> {
  // Grouped by host and path, as is the default, the last snapshots of a replaced node would stay for ever.
  await restic('forget', '--tag', tag, '--group-by', '', '--keep-within', `${keepDays}d`);
  // Apart from `forget`, which would not repeat an interrupted prune. By default 5 % of unused data may stay, and erased data with it.
  await restic('prune', '--max-unused', '0');
  // Where the storage denies a deletion, both commands may still exit with 0.
  const ageMs = oldestAgeMs(await listSnapshots(restic, tag));
  // restic counts calendar days, of which one has 25 hours where summer time ends.
  if (ageMs > keepDays * DAY_MS + HOUR_MS)
    throw notPruned(`a snapshot is still there after ${Math.floor(ageMs / DAY_MS)} days`, DELETION_REMEDY);
  const plan = await restic('prune', '--max-unused', '0', '--dry-run');
  const unused = /^total prune:.*\/ (.+)/m.exec(plan)?.[1];
  const removed = `snapshots older than ${keepDays} days were removed`;
  if (unused === undefined) return `${removed}; this restic does not say whether their data is gone`;
  if (unused === '0 B') return `${removed}, with their data`;
  throw notPruned(`${safeText(unused)} of removed snapshots are still there`, DELETION_REMEDY);
}

/** Like restic, it counts from the newest snapshot that is not dated in the future. */
function oldestAgeMs(snapshots: readonly Snapshot[]): number {
  const times = snapshots.map(({ time }) => Date.parse(time)).filter((time) => time <= Date.now());
  return Math.max(0, Math.max(...times) - Math.min(...times));
}

const notPruned = (what: string, remedy: string): BackupError =>
  new BackupError(
    'OFFSITE_NOT_PRUNED',
    `the backup is stored, but ${what}, so erasures do not reach the repository; ${remedy}`,
  );

/** Nobody else would notice that the other machine has stopped, and that erased data stays. */
function requirePruned(snapshots: readonly Snapshot[], tag: string, { keepDays }: OffsiteOptions): string {
  const days = Math.floor(oldestAgeMs(snapshots) / DAY_MS);
  if (days <= keepDays + PRUNE_GRACE_DAYS)
    return `nothing was removed; the oldest snapshot is ${days} days old`;
  throw notPruned(
    `a snapshot is ${days} days old`,
    'on the machine that may delete there, run ' +
      `restic forget --tag ${tag} --group-by '' --keep-within ${keepDays}d && restic prune --max-unused 0`,
  );
}
