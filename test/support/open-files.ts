/** Shows which files this process has left open. Only Linux lists them. */

import { readdirSync, readlinkSync, realpathSync } from 'node:fs';
import test from 'ava';
import { needs } from './needs.js';

export const linuxTest = process.platform === 'linux' ? test.serial : needs('Linux', test.serial.skip);

/** One path for each descriptor of the directory, or of anything in it. Other tests of the process do not disturb the list. */
export function openFilesIn(directory: string): readonly string[] {
  const root = realpathSync(directory);
  return readdirSync('/proc/self/fd')
    .map(targetOf)
    .filter((path) => path === root || path.startsWith(`${root}/`));
}

function targetOf(descriptor: string): string {
  try {
    return readlinkSync(`/proc/self/fd/${descriptor}`);
  } catch {
    // The listing itself had a descriptor, which is closed by now.
    return '';
  }
}
