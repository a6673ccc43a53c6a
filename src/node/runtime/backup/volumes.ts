/**
 * On which volume a copy would land. A mount point is an ordinary directory while nothing is mounted there, so a copy succeeds all the
 * same. Only device numbers tell the difference: in the sandbox of a unit, the table of mounts lists every writable directory.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { deviceNumberOf } from '../monitors/volume.js';
import { lastBackupsFile, writeLastBackupsFile } from './last-runs.js';
import { BackupError } from './source.js';

const SYSTEM_DIRECTORIES = ['/', '/home', '/tmp', '/var'];
/** statfs(2) */
const TMPFS_MAGIC = 0x01021994;
/** NFS, SMB in its two forms, and Ceph. */
const NETWORK_MAGICS = [0x6969, 0xff534d42, 0xfe534d42, 0x00c36400];

/** The directory, or else the one in which it would be created. */
const nearestExisting = (path: string): string =>
  existsSync(path) ? realpathSync(path) : nearestExisting(dirname(resolve(path)));

/** The whole disks beneath a block device in /sys, through partitions, logical volumes, encryption and RAID. */
export function disksBeneath(link: string): readonly string[] {
  const device = realpathSync(link);
  if (existsSync(join(device, 'partition'))) return disksBeneath(dirname(device));
  const slaves = join(device, 'slaves');
  const beneath = existsSync(slaves) ? readdirSync(slaves) : [];
  return beneath.length === 0 ? [device] : beneath.flatMap((name) => disksBeneath(join(slaves, name)));
}

/** Btrfs, ZFS and overlays have no block device, so their number stands for their disk. */
function disksOf(directory: string): readonly string[] {
  const device = join('/sys/dev/block', deviceNumberOf(directory));
  return existsSync(device) ? disksBeneath(device) : [device];
}

/** Whether the directory is, or would be, in memory or on a disk of the system or of one of the node's directories. */
export function isOnOwnDisk(path: string, nodeDirectories: readonly string[]): boolean {
  const directory = nearestExisting(path);
  const { type } = statfsSync(directory);
  // A server outlives this machine, also if it holds /home or the local backup.
  if (NETWORK_MAGICS.includes(type)) return false;
  const own = [...SYSTEM_DIRECTORIES, ...nodeDirectories].filter((each) => existsSync(each)).flatMap(disksOf);
  return type === TMPFS_MAGIC || disksOf(directory).some((disk) => own.includes(disk));
}

function mountPointOf(path: string): string {
  const directory = nearestExisting(path);
  const parent = dirname(directory);
  return parent !== directory && statSync(parent).dev === statSync(directory).dev
    ? mountPointOf(parent)
    : directory;
}

const MOUNTS = 'mounts';

/** A damaged file holds nothing, because no backup may fail for the sake of this check. */
function knownMounts(dataDirectory: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(readFileSync(lastBackupsFile(dataDirectory, MOUNTS), 'utf8')) as object) };
  } catch {
    return {};
  }
}

/** @throws BackupError if `rememberMount` has seen the directory on a volume that is not mounted now */
export function requireMounted(dataDirectory: string, directory: string): void {
  const before = knownMounts(dataDirectory)[directory];
  if (typeof before !== 'string' || join(mountPointOf(directory), sep).startsWith(join(before, sep))) return;
  throw new BackupError(
    'BACKUP_NOT_MOUNTED',
    `${directory} was on the volume at ${before}, which is not mounted, so nothing was written; mount the volume, and add it to /etc/fstab. ` +
      `If the volume is gone for good, remove ${lastBackupsFile(dataDirectory, MOUNTS)}`,
  );
}

export async function rememberMount(dataDirectory: string, directory: string): Promise<void> {
  const [known, mountPoint] = [knownMounts(dataDirectory), mountPointOf(directory)];
  if (mountPoint === (known[directory] ?? sep)) return;
  const mounts = { ...known, [directory]: mountPoint };
  await writeLastBackupsFile(dataDirectory, MOUNTS, bytesOf(`${JSON.stringify(mounts)}\n`));
}
