/** Imitates a file on a mount that hangs or is slow, by a named pipe. */

import { execFileSync } from 'node:child_process';
import { closeSync, linkSync, openSync, renameSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';

const SLOW_STEPS = 15;

/**
 * Makes every read of `file` hang. The path never ceases to exist.
 * @returns a function that puts the file back, and ends the reads that hang with an empty result. It may be called again
 */
export function hangFile(file: string): () => void {
  linkSync(file, `${file}.kept`);
  execFileSync('mkfifo', [`${file}.pipe`]);
  const writer = openSync(`${file}.pipe`, 'r+');
  renameSync(`${file}.pipe`, file);
  let isHanging = true;
  return () => {
    if (!isHanging) return;
    isHanging = false;
    try {
      renameSync(`${file}.kept`, file);
    } finally {
      closeSync(writer);
    }
  };
}

/**
 * Puts a pipe in the place of `file` that gives one reader a text of at least 15 characters in 15 steps of 100 ms, as a slow mount would.
 * @returns resolves when the reader has got the whole text
 */
export async function slowFile(file: string, contents: string): Promise<void> {
  rmSync(file, { force: true });
  execFileSync('mkfifo', [file]);
  const writer = await open(file, 'w');
  const stepLength = Math.ceil(contents.length / SLOW_STEPS);
  for (let step = 0; step < SLOW_STEPS; step++) {
    await writer.write(contents.slice(step * stepLength, (step + 1) * stepLength));
    await delay(100);
  }
  await writer.close();
}
