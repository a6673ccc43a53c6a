/** Private copies of a database that another process may be working on. Its tables never change once written, so links do for most. */

import { copyFile, link, mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, StoreError } from '../errors.js';

const numberIn = (name: string, pattern: RegExp): number => Number(pattern.exec(name)?.[1] ?? NaN);

/**
 * Which of the files of a database may be linked into a copy that is then opened. A table that is still being written has a number that
 * the engine on the copy takes for free: it would write its own table there, through the link, into the original. Such numbers are above
 * that of the oldest write-ahead file.
 */
export function linkable(names: readonly string[]): (name: string) => boolean {
  const writeAhead = names.map((name) => numberIn(name, /^(\d+)\.log$/)).filter(Number.isFinite);
  const oldest = Math.min(...writeAhead);
  return (name) => numberIn(name, /^(\d+)\.(?:ldb|sst)$/) < oldest;
}

/**
 * A copy as a crash at one moment would have left the database, on the same volume. An engine gives up a file only after its manifest
 * says so: if that is the same afterwards as it was before, nothing is missing.
 * @throws StoreError STORAGE_MOVED_ON if it is not
 */
export async function copyOfMoment(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true, mode: 0o700 });
  try {
    const before = await manifestOf(from);
    const names = (await readdir(from)).filter((name) => !/^(LOCK|LOG)/.test(name));
    const mayLink = linkable(names);
    for (const name of names) await (mayLink(name) ? link : copyFile)(join(from, name), join(to, name));
    if ((await manifestOf(from)) !== before) throw movedOn(from);
  } catch (error) {
    throw codeOf(error) === 'ENOENT' ? movedOn(from, error) : error;
  }
}

/** It only grows, until another one takes its place. */
async function manifestOf(database: string): Promise<string> {
  const name = (await readFile(join(database, 'CURRENT'), 'latin1')).trim();
  return `${name} ${(await stat(join(database, name))).size}`;
}

const movedOn = (database: string, cause?: unknown): StoreError =>
  new StoreError(
    'STORAGE_MOVED_ON',
    `files of ${database} are missing, or were exchanged while they were read`,
    'Try again while the node runs',
    cause,
  );
