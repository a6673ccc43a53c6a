/**
 * Tests which backup directories count as being on the node's own disks, and so would be lost with the machine. The host is simulated.
 * test/slow/node/runtime/backup/own-disk.test.ts has real mounts.
 */

import fs, { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { lastBackupsFile } from '#node/runtime/backup/last-runs.js';
import { isOnOwnDisk, rememberMount, requireMounted } from '#node/runtime/backup/volumes.js';
import { layoutOf } from '#node/store/directory-files.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';
import { replaceFs } from '../../../../support/replaced-fs.js';

/** By statfs(2). The code treats all other file systems alike. */
const MAGICS: Readonly<Record<string, number>> = { nfs: 0x6969, cifs: 0xff534d42, ramfs: 0x858458f6 };

/** Each has a device number of its own. Only ext4 has that number in /sys. */
const MOUNTS = [
  ['/', '/dev/sda1', 'ext4', true],
  ['/partition', '/dev/sda2', 'ext4', true],
  ['/usb', '/dev/sdb1', 'ext4', false],
  ['/memory', 'none', 'ramfs', true],
  ['/home', 'nas:/home', 'nfs', false],
  ['/backup', '//nas/backup', 'cifs', false],
  ['/data', 'tank/data', 'zfs', true],
  ['/same-pool', 'tank/offsite', 'zfs', true],
  ['/other-pool', 'usb/offsite', 'zfs', false],
  ['/documents', '/dev/sdc', 'btrfs', true],
  ['/same-btrfs', '/dev/sdd', 'btrfs', true],
  ['/other-btrfs', '/dev/sde', 'btrfs', false],
  ['/encrypted', '/dev/mapper/vault', 'btrfs', true],
  ['/own-image', '/dev/loop0', 'ext4', true],
  ['/usb-image', '/dev/loop1', 'ext4', false],
  ['/nas-image', '/dev/loop2', 'ext4', false],
  ['/own-btrfs-image', '/dev/loop3', 'btrfs', true],
  ['/var', '/dev/fuse', 'fuse', true],
  ['/cloud', '/dev/fuse', 'fuse', false],
  ['/tmp', 'overlay', 'overlay', true],
  ['/volume', 'overlay', 'overlay', false],
] as const;

const NODE_DIRECTORIES = ['/data', '/documents', '/backup', '/not-made-yet'];

/** The files of the host, in the sandbox of a unit, whose /dev has no disks. */
function layOutHost(root: string): void {
  const write = (path: string, text = ''): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  };
  const link = (path: string, target: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    symlinkSync(join(root, target), join(root, path));
  };
  for (const name of ['sda1', 'sda2', 'sda3', 'sdb1']) {
    const device = `/sys/devices/${name.slice(0, -1)}/${name}`;
    write(`${device}/partition`);
    link(`/sys/class/block/${name}`, device);
  }
  for (const name of ['sdc', 'sdd', 'sde', 'dm-0', 'loop0', 'loop1', 'loop2', 'loop3']) {
    write(`/sys/devices/${name}/size`);
    link(`/sys/class/block/${name}`, `/sys/devices/${name}`);
  }
  write('/sys/devices/dm-0/dm/name', 'vault\n');
  link('/sys/devices/dm-0/slaves/sda3', '/sys/devices/sda/sda3');
  for (const member of ['one/devices/sdc', 'one/devices/sdd', 'two/devices/sde'])
    write(`/sys/fs/btrfs/${member}`);
  for (const [number, image] of ['/image', '/usb/image', '/backup/image', '/partition/image'].entries()) {
    write(image);
    write(`/sys/devices/loop${number}/loop/backing_file`, `${image}\n`);
  }
  for (const [minor, [point, source, type]] of MOUNTS.entries()) {
    mkdirSync(join(root, point), { recursive: true });
    if (type === 'ext4') link(`/sys/dev/block/0:${minor}`, source.replace('/dev', '/sys/class/block'));
  }
  link('/link-to-usb', '/usb');
  write('/proc/self/mounts', MOUNTS.map(([point, source, type]) => `${source} ${point} ${type}\n`).join(''));
}

/** While `work` runs, which must be synchronous, every path is one of the imitated host. */
function onImitatedHost<T>(t: ExecutionContext, work: () => T): T {
  const root = realpathSync(directoryFor(t));
  layOutHost(root);
  const real = { ...fs };
  const resolved = (path: string): string => real.realpathSync(join(root, path)).slice(root.length) || '/';
  const mountAt = (path: string): number =>
    MOUNTS.findLastIndex(([point]) => join(resolved(path), '/').startsWith(join(point, '/')));
  const restorers = [
    replaceFs(t, fs, 'existsSync', (path: string) => path !== '' && real.existsSync(join(root, path))),
    replaceFs(t, fs, 'readdirSync', (path: string) => real.readdirSync(join(root, path))),
    replaceFs(t, fs, 'readFileSync', (path: string) => real.readFileSync(join(root, path), 'utf8')),
    replaceFs(t, fs, 'realpathSync', resolved),
    replaceFs(t, fs, 'statSync', (path: string) => ({ dev: BigInt(mountAt(path)) })),
    replaceFs(t, fs, 'statfsSync', (path: string) => ({
      type: MAGICS[MOUNTS[mountAt(path)]?.[2] ?? ''] ?? 0,
    })),
  ];
  try {
    return work();
  } finally {
    for (const restore of restorers) restore();
  }
}

test.serial(
  'a directory is on the own disk through partitions, pools and images, but never on a server',
  (t) => {
    const expected = {
      ...Object.fromEntries(MOUNTS.map(([point, , , isOwn]) => [point, isOwn])),
      '/link-to-usb': false,
    };
    const found = onImitatedHost(t, () =>
      Object.keys(expected).map((point) => [point, isOnOwnDisk(join(point, 'tokyo'), NODE_DIRECTORIES)]),
    );
    t.deepEqual(Object.fromEntries(found), expected);
  },
);

test.serial('a damaged list of mounts stops no backup, and guards again after the next one', async (t) => {
  const data = directoryFor(t);
  writeFileSync(layoutOf(data).identity, '');
  mkdirSync(lastBackupsFile(data, ''));
  const directory = join(data, 'volume/backup');
  const volume = mountedAt(t, dirname(directory));
  for (const text of ['{"cut sho', 'null', JSON.stringify({ [directory]: 7 })]) {
    writeFileSync(lastBackupsFile(data, 'mounts'), text);
    volume.mount();
    t.notThrows(() => requireMounted(data, directory), text);
    await rememberMount(data, directory);
    volume.unmount();
    t.throws(() => requireMounted(data, directory), { code: 'BACKUP_NOT_MOUNTED' }, text);
  }
});
