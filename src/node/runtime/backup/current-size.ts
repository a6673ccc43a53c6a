/**
 * Lets `taad backup` ask the running node for the current size of the log. The command has no key and no connection, so it asks through a
 * file in the data directory, and the node answers by renaming that file. The name is random, so an answer is never older than its
 * question.
 */

import { randomBytes } from 'node:crypto';
import { rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { LogBackend } from '#rpc/backend.js';
import { listDirectory } from '../../store/backup/files.js';
import { backupWorkDirectoryOf } from '../../store/index.js';

const QUESTION = /^size-[0-9a-f]{16}$/;
/** The node looks each second, and gives up five seconds after it has lost its quorum. */
const TIMEOUT_MS = 7_000;
const POLL_MS = 50;

/**
 * The caller holds the lock of the backup.
 * @returns the size of a checkpoint that covers every acknowledged order; null if the node is stopped, or cannot prove that
 */
export async function askCurrentSize(dataDirectory: string): Promise<number | null> {
  const directory = backupWorkDirectoryOf(dataDirectory);
  const question = `size-${randomBytes(8).toString('hex')}`;
  const named = async (start: string): Promise<string[]> =>
    (await listDirectory(directory)).filter((name) => name.startsWith(start));
  await writeFile(join(directory, question), '');
  try {
    for (const end = performance.now() + TIMEOUT_MS; performance.now() < end;) {
      await delay(POLL_MS);
      const [answer] = await named(`${question}.`);
      if (answer !== undefined) return Number(answer.slice(question.length + 1)) || null;
    }
    return null;
  } finally {
    // Also those of a run that was killed.
    for (const name of await named('size-')) await rm(join(directory, name), { force: true });
  }
}

export type CurrentLog = Pick<LogBackend, 'freshness' | 'checkpoint'>;

/** During an election, a question stays for the next call. @param names of the files in the directory */
export async function answerCurrentSize(
  directory: string,
  names: readonly string[],
  log: CurrentLog,
): Promise<void> {
  for (const name of names.filter((each) => QUESTION.test(each))) {
    const freshness = await log.freshness(true);
    if (freshness !== 'current' && freshness.isWorthRetrying) return;
    const size =
      freshness === 'current' ? (await log.checkpoint(0, new AbortController().signal)).size : 'unknown';
    await rename(join(directory, name), join(directory, `${name}.${size}`));
  }
}
