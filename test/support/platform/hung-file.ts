/** A file on a mount that hangs, imitated by a named pipe whose writer stays silent. */

import { execFileSync } from 'node:child_process';
import { closeSync, linkSync, openSync, renameSync } from 'node:fs';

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
