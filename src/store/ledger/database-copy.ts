/** Makes private copies of a database that another process may be using. Tables never change once written, so most can be hard-linked. */

import { copyFile, link, mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, StoreError } from '../errors.js';

const numberIn = (name: string, pattern: RegExp): number => Number(pattern.exec(name)?.[1] ?? NaN);

/**
 * Which database files may be hard-linked into a copy that will be opened. A table that is still being written must not be: the copy's
 * engine considers its number free, and would overwrite the original through the link. Such numbers are above that of the oldest
 * write-ahead file.
 */
export function linkable(names: readonly string[]): (name: string) => boolean {
  const writeAhead = names.map((name) => numberIn(name, /^(\d+)\.log$/)).filter(Number.isFinite);
  const oldest = Math.min(...writeAhead);
  return (name) => numberIn(name, /^(\d+)\.(?:ldb|sst)$/) < oldest;
}

/**
 * Copies a database, on the same volume, as a crash at one instant would have left it. An engine deletes a file only after updating its
 * manifest, so nothing is missing if the manifest is unchanged afterwards.
 * @throws StoreError STORAGE_MOVED_ON if the manifest has changed
 */
export async function copyConsistently(from: string, to: string): Promise<void> {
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

/** Name and size identify a manifest's state, because it only grows until it is replaced. */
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
