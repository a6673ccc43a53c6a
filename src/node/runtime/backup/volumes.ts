/**
 * Finds out to which volume a backup would be written. A mount point is an ordinary directory while nothing is mounted there, so a copy would
 * succeed on the wrong volume. This file compares device numbers. The table of mounts is of no use, because in the sandbox of a systemd unit
 * it lists every writable directory.
 */

import { existsSync, readdirSync, readFileSync, realpathSync, statfsSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { deviceNumberOf } from '../monitors/volume.js';
import { lastBackupsFile, writeLastBackupsFile } from './last-runs.js';
import { BackupError } from './source.js';

const BLOCK_DEVICES = '/sys/class/block';
const BTRFS = '/sys/fs/btrfs';
/** It stands for a disk. */
const MEMORY = 'memory';
const SYSTEM_DIRECTORIES = ['/', '/home', '/tmp', '/var'];
/** tmpfs and ramfs, by statfs(2). */
const MEMORY_MAGICS = [0x01021994, 0x858458f6];
/** NFS, SMB in its two forms, and Ceph. */
const NETWORK_MAGICS = [0x6969, 0xff534d42, 0xfe534d42, 0x00c36400];

/** The directory, or else the one in which it would be created. */
const nearestExisting = (path: string): string =>
  existsSync(path) ? realpathSync(path) : nearestExisting(dirname(resolve(path)));

const namesIn = (directory: string): readonly string[] =>
  existsSync(directory) ? readdirSync(directory) : [];
const textIn = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8').trim() : '');

/** The whole disks beneath a block device in /sys, through partitions, logical volumes, encryption and RAID. */
export function disksBeneath(link: string): readonly string[] {
  const device = realpathSync(link);
  if (existsSync(join(device, 'partition'))) return disksBeneath(dirname(device));
  const slaves = join(device, 'slaves');
  const beneath = namesIn(slaves);
  return beneath.length === 0 ? [device] : beneath.flatMap((name) => disksBeneath(join(slaves, name)));
}

/** The mount that holds a directory. @param table as in /proc/self/mounts, where a later line covers the earlier ones */
export function mountOf(
  directory: string,
  table: string,
): { readonly source: string; readonly type: string } {
  const unescaped = (field: string): string =>
    field.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
  const [source = '', , type = ''] =
    table
      .split('\n')
      .map((line) => line.split(' ').map(unescaped))
      .filter(([, point]) => point !== undefined && join(directory, sep).startsWith(join(point, sep)))
      .toSorted(([, a = ''], [, b = '']) => a.length - b.length)
      .at(-1) ?? [];
  return { source, type };
}

/** The devices in /sys of a mount's source, with the others of the same Btrfs. A unit's sandbox has no such devices in /dev. */
function devicesOf(source: string): readonly string[] {
  const wanted = basename(existsSync(source) ? realpathSync(source) : source);
  const name = namesIn(BLOCK_DEVICES).find(
    (each) => each === wanted || textIn(join(BLOCK_DEVICES, each, 'dm/name')) === wanted,
  );
  if (name === undefined) return [];
  const pools = namesIn(BTRFS).map((id) => namesIn(join(BTRFS, id, 'devices')));
  return (pools.find((pool) => pool.includes(name)) ?? [name]).map((each) => join(BLOCK_DEVICES, each));
}

/** Each subvolume of Btrfs and each dataset of ZFS has a number of its own and no block device, so there the mount's source decides. */
function disksOf(path: string): readonly string[] {
  if (MEMORY_MAGICS.includes(statfsSync(path).type)) return [MEMORY];
  const numbered = join('/sys/dev/block', deviceNumberOf(path));
  if (existsSync(numbered)) return disksBeneath(numbered).flatMap(withBackingDisks);
  const { source, type } = mountOf(realpathSync(path), textIn('/proc/self/mounts'));
  if (type === 'zfs') return [`zfs:${source.replace(/\/.*/, '')}`];
  if (!source.startsWith('/dev/') || source === '/dev/fuse') return [numbered];
  return [source, ...devicesOf(source).flatMap(disksBeneath).flatMap(withBackingDisks)];
}

/** A loop device is lost with the disk that holds its file. */
function withBackingDisks(disk: string): readonly string[] {
  const file = textIn(join(disk, 'loop/backing_file'));
  const isElsewhere = !existsSync(file) || NETWORK_MAGICS.includes(statfsSync(file).type);
  return isElsewhere ? [disk] : [disk, ...disksOf(file)];
}

/** Whether the directory is, or would be, in memory or on a disk of the system or of one of the node's directories. */
export function isOnOwnDisk(path: string, nodeDirectories: readonly string[]): boolean {
  const directory = nearestExisting(path);
  const { type } = statfsSync(directory);
  // A server outlives this machine, also if it holds /home or the local backup.
  if (NETWORK_MAGICS.includes(type)) return false;
  const own = [...SYSTEM_DIRECTORIES, ...nodeDirectories].filter((each) => existsSync(each)).flatMap(disksOf);
  return disksOf(directory).some((disk) => disk === MEMORY || own.includes(disk));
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
  const known = knownMounts(dataDirectory);
  const mountPoint = mountPointOf(directory);
  if (mountPoint === (known[directory] ?? sep)) return;
  const mounts = { ...known, [directory]: mountPoint };
  await writeLastBackupsFile(dataDirectory, MOUNTS, bytesOf(`${JSON.stringify(mounts)}\n`));
}
