/** Detects whether a directory lies on an encrypted volume, as far as Linux shows that in /sys. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { VolumeEncryption } from '#state-machine/members/node-report.js';

/** The device mapper also gives the prefix CRYPT- to dm-verity and dm-integrity, which encrypt nothing. */
const ENCRYPTING = /^CRYPT-(LUKS|PLAIN|BITLK|TCRYPT|LOOPAES)/;

/** A logical volume or a RAID is encrypted if all devices beneath it are. */
function isEncrypted(device: string): boolean {
  const uuid = join(device, 'dm', 'uuid');
  const slaves = join(device, 'slaves');
  if (existsSync(uuid) && ENCRYPTING.test(readFileSync(uuid, 'latin1'))) return true;
  const beneath = existsSync(slaves) ? readdirSync(slaves) : [];
  return beneath.length > 0 && beneath.every((name) => isEncrypted(join(slaves, name)));
}

/** The `major:minor` of the device with this path, by the encoding of dev_t on Linux. */
export function deviceNumberOf(path: string): string {
  const { dev } = statSync(path, { bigint: true });
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & 0xffff_f000n);
  return `${major}:${(dev & 0xffn) | ((dev >> 12n) & 0xffff_ff00n)}`;
}

export function volumeEncryption(directory: string, devices = '/sys/dev/block'): VolumeEncryption {
  const device = join(devices, deviceNumberOf(directory));
  // Btrfs, ZFS, overlays and network file systems have no block device of their own.
  if (!existsSync(device)) return 'unknown';
  return isEncrypted(device) ? 'encrypted' : 'notEncrypted';
}
