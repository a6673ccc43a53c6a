/**
 * Reads the configuration of the host's chronyd in the same order as chronyd: included files are read in place, so that, of two conflicting
 * directives, the one that chronyd obeys wins here too. An include that cannot be followed is an error, because it could set any slew rate.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedText } from '../named-file.js';
import { readLanes } from '../read-lane.js';
import { DEFAULT_MAX_SLEW_PPM, parseChronyConf, type ChronyLine, type LeapSecondMode } from './directives.js';

/** chrony's own limit for nested includes. */
const MAX_DEPTH = 10;
const MAX_FILES = 256;
/** A set such as [0-9], which means the same in a glob pattern and in a regular expression. */
const PLAIN_SET = /\[[\w-]+\]/g;
const WILDCARD = /[*?[\\]/;

/** Where Debian and Ubuntu keep the configuration, and where RHEL and SUSE do. */
export const CHRONY_FILES = ['/etc/chrony/chrony.conf', '/etc/chrony.conf'] as const;

export const findChronyFile = (exists: (file: string) => boolean = existsSync): string | undefined =>
  CHRONY_FILES.find((file) => exists(file));

/** SUSE's own file, which its chronyd reads only if the host has no /etc/chrony.conf. */
const VENDOR_FILE = '/usr/etc/chrony.conf';

/** The usual places, in groups of which chronyd reads the first file that exists. */
export const CHRONY_PLACES: readonly (readonly string[])[] = [
  [CHRONY_FILES[0]],
  [CHRONY_FILES[1], VENDOR_FILE],
];

/** Every file that this host's chronyd may read. Nothing shows for which distribution that chronyd was built. */
export const findChronyFiles = (): readonly string[] =>
  CHRONY_PLACES.map((group) => group.find(mayExist)).filter((file) => file !== undefined);

function mayExist(file: string): boolean {
  try {
    return statSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    // A closed folder of chrony hides a file. `node --permission` hides the whole host, as a container does.
    return (error as NodeJS.ErrnoException).code !== 'ERR_ACCESS_DENIED';
  }
}

/** How chronyd may move the host's clock. */
export interface ClockAdjustments {
  /** The fastest slew, parts per million. */
  readonly maxSlewPpm: number;
  /** The largest error that chronyd slews at its start, instead of stepping the clock. */
  readonly stepThresholdS: number;
  readonly atLeapSecond: LeapSecondMode;
}

type MissingFolder = 'refuse' | 'ignore';

/** An `include` or `confdir` that chronyd may accept, but whose files this reader cannot list. */
export class UnclearIncludeError extends Error {}

/** How the files are reached. */
export interface ChronyFileAccess {
  readonly readText: (file: string) => string | Promise<string>;
  readonly list: (folder: string) => readonly string[] | Promise<readonly string[]>;
}

const readAtOnce: ChronyFileAccess = {
  readText: (file) => readNamedText(file, fileKinds.configuration),
  list: (folder) => readdirSync(folder),
};

/** For a thread that must go on while a file hangs. See ../read-lane.ts. */
export const readInBackground: ChronyFileAccess = {
  readText: async (file) => textOf(await readLanes.otherFiles.read(file, fileKinds.configuration)),
  list: (folder) => readLanes.otherFiles.run(folder, () => readdir(folder)),
};

/**
 * @param missingConfdir chronyd ignores a `confdir` that does not exist. But it may see a folder that this process, in a container, does not
 * @throws Error if a part of the configuration cannot be read or followed
 */
export async function readClockAdjustments(
  configuration: string,
  access = readAtOnce,
  missingConfdir: MissingFolder = 'refuse',
): Promise<ClockAdjustments> {
  let files = 0;
  let maxSlewPpm = DEFAULT_MAX_SLEW_PPM;
  let stepThresholdS = Infinity;
  let atLeapSecond: LeapSecondMode = 'system';
  const read = async (path: string, depth: number): Promise<void> => {
    files++;
    if (depth > MAX_DEPTH || files > MAX_FILES) throw new Error(`${configuration} includes too many files`);
    for (const line of parseChronyConf(await access.readText(path))) {
      if (line.kind === 'maxslewrate') maxSlewPpm = line.ppm;
      else if (line.kind === 'makestep') stepThresholdS = line.thresholdS;
      else if (line.kind === 'leapsecmode') atLeapSecond = line.mode;
      else
        for (const more of await listIncludedFiles(line, access, missingConfdir)) await read(more, depth + 1);
    }
  };
  await read(configuration, 0);
  return { maxSlewPpm, stepThresholdS, atLeapSecond };
}

async function listIncludedFiles(
  line: Extract<ChronyLine, { kind: 'include' | 'confdir' }>,
  access: ChronyFileAccess,
  missingConfdir: MissingFolder,
): Promise<readonly string[]> {
  if (line.kind === 'confdir') return listConfFiles(line.folders, access, missingConfdir);
  const { pattern } = line;
  if (!WILDCARD.test(pattern)) return [pattern];
  return listMatchingFiles(dirname(pattern), basename(pattern), access, 'refuse');
}

/** Lists the `*.conf` files by name. If several folders have a file of the same name, only the first counts. */
async function listConfFiles(
  folders: readonly string[],
  access: ChronyFileAccess,
  missing: MissingFolder,
): Promise<readonly string[]> {
  const found = new Map<string, string>();
  for (const folder of folders)
    for (const path of await listMatchingFiles(folder, '*.conf', access, missing))
      if (!found.has(basename(path))) found.set(basename(path), path);
  return [...found.keys()].sort().flatMap((name) => found.get(name) ?? []);
}

/** Null for an escape, and for a set that is not plain or has a reversed range, such as [9-0]. */
function expressionOfGlob(pattern: string): RegExp | null {
  if (/[[\\]/.test(pattern.replaceAll(PLAIN_SET, ''))) return null;
  const literal = pattern.replace(/[.+^${}()|]/g, '\\$&');
  const hidden = pattern.startsWith('.') ? '' : '(?!\\.)';
  try {
    return new RegExp(`^${hidden}${literal.replaceAll('*', '.*').replaceAll('?', '.')}$`, 's');
  } catch {
    return null;
  }
}

async function listMatchingFiles(
  folder: string,
  pattern: string,
  access: ChronyFileAccess,
  missing: MissingFolder,
): Promise<readonly string[]> {
  const expression = expressionOfGlob(pattern);
  // Wildcards in folder names and escapes are not supported, because nobody uses them. Relative paths are refused, because they depend on
  // where chronyd was started.
  if (!isAbsolute(folder) || WILDCARD.test(folder) || expression === null)
    throw new UnclearIncludeError(`which files are meant by ${join(folder, pattern)} cannot be told`);
  try {
    return (await access.list(folder))
      .filter((name) => expression.test(name))
      .sort()
      .map((name) => join(folder, name));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT' && code !== 'ENOTDIR') throw error;
    if (missing === 'ignore') return [];
    throw new Error(
      `${folder} is included, but does not exist here (in a container, mount it; otherwise create it, or remove the line)`,
      { cause: error },
    );
  }
}
