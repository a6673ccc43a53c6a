import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'ava';
import { directoryOf } from '#node/runtime/backup/offsite-access.js';
import {
  disksBeneath,
  isOnOwnDisk,
  mountOf,
  rememberMount,
  requireMounted,
} from '#node/runtime/backup/volumes.js';
import { layoutOf } from '#node/store/directory-files.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';
import { needs } from '../../../../support/needs.js';

const linuxTest = existsSync('/dev/shm') ? test : needs('Linux', test.skip);

test('a partition or a logical volume belongs to the disks beneath it', (t) => {
  const sys = directoryFor(t, 'taa-sys-');
  for (const partition of ['sda/sda1', 'sda/sda2', 'sdb/sdb1']) {
    mkdirSync(join(sys, partition), { recursive: true });
    writeFileSync(join(sys, partition, 'partition'), '');
  }
  for (const [device, parts] of [
    ['md0', ['sda/sda2', 'sdb/sdb1']],
    ['dm-0', ['md0']],
  ] as const) {
    mkdirSync(join(sys, device, 'slaves'), { recursive: true });
    for (const part of parts) symlinkSync(join(sys, part), join(sys, device, 'slaves', basename(part)));
  }
  const disks = (device: string): readonly string[] =>
    disksBeneath(join(sys, device)).map((disk) => basename(disk));
  t.deepEqual(['sda/sda1', 'sdb', 'dm-0'].map(disks), [['sda'], ['sdb'], ['sda', 'sdb']]);
});

linuxTest('a directory that does not exist yet, or that is in memory, is lost with the machine', (t) => {
  const data = directoryFor(t, 'taa-volumes-');
  t.true(isOnOwnDisk(join(data, 'mnt/nas/osaka'), [data]));
  t.true(isOnOwnDisk('/dev/shm/osaka', []));
  t.false(isOnOwnDisk('/proc/osaka', [data]), 'another file system stands for another device');
});

linuxTest('a directory is refused only while the volume on which it was is not mounted', async (t) => {
  const data = directoryFor(t, 'taa-volumes-');
  writeFileSync(layoutOf(data).identity, '');
  const directory = join(data, 'mnt/backup');
  const other = join(data, 'other');
  await rememberMount(data, directory);
  const volume = mountedAt(t, join(data, 'mnt'));
  t.notThrows(() => requireMounted(data, directory), 'a volume may be added');
  await rememberMount(data, directory);
  await rememberMount(data, other);
  volume.unmount();
  t.throws(() => requireMounted(data, directory), { code: 'BACKUP_NOT_MOUNTED', message: /at \/dev\/shm,/ });
  t.notThrows(() => requireMounted(data, other));
  volume.mount();
  t.notThrows(() => requireMounted(data, directory));
});

test('only a repository without the prefix of a storage is a directory', (t) => {
  const addresses = [
    '/mnt/a:b',
    'local:/mnt/a',
    '../a',
    'sftp:nas:/a',
    's3:https://host/a',
    'rclone:nas:a',
    '',
  ];
  t.deepEqual(addresses.map(directoryOf), ['/mnt/a:b', '/mnt/a', '../a', null, null, null, null]);
});

test('a directory belongs to the deepest and latest mount above it', (t) => {
  const table = [
    '/dev/sda1 / btrfs',
    'systemd-1 /mnt/my\\040nas autofs',
    'tank/taa /mnt/my\\040nas zfs',
    '/dev/sdb /mnt ext4',
    '',
  ].join('\n');
  t.deepEqual(
    ['/var', '/mnt/my nas/osaka', '/mnt/my nas2'].map((directory) => mountOf(directory, table).source),
    ['/dev/sda1', 'tank/taa', '/dev/sdb'],
  );
});
