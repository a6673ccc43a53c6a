/**
 * Tests the detection of backup folders that lie on the node's own disk, such as a subvolume or a loop file. The mounts are real, and exist
 * only in a namespace of the test.
 */

import { execFileSync, spawnSync } from 'node:child_process';
import test from 'ava';
import { directoryFor } from '../../../../support/directory-for.js';
import { needs } from '../../../../support/needs.js';

const canMount = spawnSync('unshare', ['--mount', 'mkfs.btrfs', '--version']).status === 0;
const withBtrfs = canMount ? test : needs('root and btrfs-progs', test.skip);

/** A loop device whose file was deleted stands for a disk. A unit has neither the disks in /dev, nor the same table of mounts. */
const MOUNTS = `
  for disk in own other; do
    truncate --size=200M image && mkfs.btrfs --quiet image >/dev/null && mkdir $disk && mount -o loop image $disk && rm image
    btrfs --quiet subvolume create $disk/subvolume
    truncate --size=8M $disk/image && mkfs.ext4 -q $disk/image && mkdir $disk-loop && mount -o loop $disk/image $disk-loop
  done
  mkdir bound memory && mount --bind own/subvolume bound && mount -t ramfs none memory
  "$@"
  mount -t tmpfs none /dev && "$@"`;

withBtrfs('a subvolume or a loop file belongs to the disk that holds it', (t) => {
  const own = ['own/subvolume', 'bound', 'own-loop', 'memory'];
  const all = [...own, 'other', 'other/subvolume', 'other-loop'];
  const program = `
    import { isOnOwnDisk } from '${import.meta.resolve('#node/runtime/backup/volumes.js')}';
    console.log(${JSON.stringify(all)}.filter((path) => isOnOwnDisk(path + '/osaka', ['own'])).join());`;
  const node = [process.execPath, '--input-type=module', '--eval', program];
  t.is(
    execFileSync('unshare', ['--mount', 'bash', '-ec', MOUNTS, 'bash', ...node], {
      cwd: directoryFor(t),
      encoding: 'utf8',
    }),
    `${own.join()}\n`.repeat(2),
  );
});
