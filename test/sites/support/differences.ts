/** Makes the test machines differ from a fresh container, and from the machines that they replace, as a real operator's machines would. */

import { join } from 'node:path';
import { CACHE, rootFileSystem } from './artifacts.js';
import { STATE, type Machine } from './machine.js';
import { bash, run } from './shell.js';

const MEDIA = join(CACHE, 'media');

/** systemd-nspawn sets the zone of the host at each boot. */
export const moveToJapan = (machine: Machine): Promise<string> =>
  machine.run('sudo ln -sf /usr/share/zoneinfo/Asia/Tokyo /etc/localtime');

/** Uses up the next uids, as other packages would. */
export const addSystemAccounts = (machine: Machine, count: number): Promise<string> =>
  machine.run(`for n in $(seq ${count}); do sudo adduser --quiet --system --group other$n; done`);

/** As after mkfs.ext4: an empty directory of root with `lost+found`, which can be neither renamed nor removed. */
export const mountFreshVolume = (machine: Machine, path: string): Promise<string> =>
  machine.run(`
    sudo install -d -m 0755 /srv/volume && sudo install -d -m 0700 /srv/volume/lost+found
    sudo mount --bind /srv/volume ${path}`);

/** Reboots the machine with a stick of exFAT as the medium for its safe. The host mounts the stick, so that it outlives the machine. */
export async function plugInExfat(machine: Machine): Promise<void> {
  const script = `
    mkdir -p "$1" && truncate --size=16M "$1.img" && mkfs.exfat "$1.img" >/dev/null
    device=$(losetup --find --show "$1.img")
    mount.exfat-fuse "$device" "$1" </dev/null &>/dev/null
    losetup --detach "$device" # takes effect at the unmount
    rmdir "$2" && ln -s "$1" "$2"`;
  await machine.cutPower();
  await run(bash(script, join(MEDIA, machine.name), join(STATE, `${machine.name}.safe`)));
  await machine.boot(await rootFileSystem());
}

/** Also those of a test that was killed. */
export const unplugMedia = (): Promise<string> =>
  run(bash('for each in "$1"/*/; do ! mountpoint -q "$each" || umount "$each"; done; rm -rf "$1"', MEDIA));

/** Types the passphrase from paper into an editor on Windows, with a space and an empty line too many. */
export async function retype(machine: Machine, file: string): Promise<void> {
  await machine.write(file, `${(await machine.run(`cat ${file}`)).trim()} \r\n\r\n`);
}
