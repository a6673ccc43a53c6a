/**
 * Runs the bundled taactl (scripts/join-programs.js) with V8's code cache from the last run, because compiling takes half of a short command's
 * time. The cache is saved after the command. Node's built-in compile cache is no substitute: it is saved before a module runs, when hardly
 * any function is compiled.
 */

import {
  closeSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { homedir, userInfo } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

const SUM_BYTES = 4;

/**
 * The path of the cache; null if caching is off or there is no folder for it.
 * @param command the first word of the command line, because each command compiles different code
 * @param shell the login shell of the account
 */
export function cacheFile(
  environment: NodeJS.ProcessEnv,
  command: string,
  shell = loginShell(),
): string | null {
  const folder = cacheFolder(environment, shell);
  const name = /^[a-z]+$/.test(command) ? command : 'any';
  return environment['NODE_DISABLE_COMPILE_CACHE'] === undefined && folder !== null
    ? join(folder, name)
    : null;
}

export function cacheFolder(environment: NodeJS.ProcessEnv, shell = loginShell()): string | null {
  // The home of a service account is its service's data. Code that the service can write must not run outside its sandbox, under sudo.
  return /\/(nologin|false)$/.test(shell) ? null : folderIn(environment);
}

/**
 * For files that are verified whenever they are read. A service account may keep them too, and so may a volume that another user owns.
 * Null if the home is missing, or if root would leave its files in another user's folder, as under sudo.
 */
export function dataCacheFolder(environment: NodeJS.ProcessEnv, user = process.geteuid?.()): string | null {
  const folder = folderIn(environment);
  // Windows has neither HOME nor owners by number.
  if (process.platform === 'win32') return folder ?? join(homedir(), '.cache', 'taactl');
  if (folder === null) return null;
  try {
    // A folder that the user has named is made with all its levels, whereas a missing home is never made.
    const owner = isAbsolute(environment['XDG_CACHE_HOME'] ?? '')
      ? ownerOfNearest(dirname(folder))
      : ownerAround(folder);
    return user === 0 && owner !== 0 ? null : folder;
  } catch {
    return null;
  }
}

function folderIn(environment: NodeJS.ProcessEnv): string | null {
  const { XDG_CACHE_HOME: caches = '', HOME: home = '' } = environment;
  const folder = isAbsolute(caches) ? caches : join(home, '.cache');
  return isAbsolute(folder) ? join(folder, 'taactl') : null;
}

function loginShell(): string {
  try {
    return userInfo().shell ?? '';
  } catch {
    // The user of a container may have no account.
    return '';
  }
}

export interface LoadedProgram {
  readonly exports: unknown;
  /** Writes the cache, unless an existing one was accepted. Never throws: without a cache, the next run is only slower. */
  readonly saveCache: () => void;
}

/** @param program a CommonJS file in ASCII */
export function loadWithCache(program: string, cache: string | null): LoadedProgram {
  const source = readFileSync(program);
  // A checksum is needed because V8 compares only the length of the source, and would run damaged code.
  const sumOf = (code: Uint8Array): number => crc32(code, crc32(process.version, crc32(source)));
  const cachedData = cache === null ? undefined : readCachedCode(cache, sumOf);
  const text = `(function (module, require, __filename) {${source.toString('latin1')}\n})`;
  const script = new Script(text, { filename: program, cachedData });
  const module = { exports: {} };
  (script.runInThisContext() as (...given: unknown[]) => void)(module, createRequire(program), program);
  const keep = (): void => {
    if (cache !== null && script.cachedDataRejected !== false) write(cache, script.createCachedData(), sumOf);
  };
  return { exports: module.exports, saveCache: keep };
}

type Sum = (code: Uint8Array) => number;

/** Cached code runs with access to the user's key, so the file must be writable by this user alone. */
function readCachedCode(cache: string, sumOf: Sum): Buffer | undefined {
  let file: number | null = null;
  try {
    file = openSync(cache, 'r');
    const { uid, mode } = fstatSync(file);
    if (uid !== process.geteuid?.() || (mode & 0o022) !== 0) return undefined;
    const bytes = readFileSync(file);
    const code = bytes.subarray(0, -SUM_BYTES);
    return bytes.readUInt32BE(code.length) === sumOf(code) ? code : undefined;
  } catch {
    return undefined;
  } finally {
    if (file !== null) closeSync(file);
  }
}

/** The owner of the folder of all caches, or else of the home. @throws if both are missing */
function ownerAround(folder: string): number {
  const caches = dirname(folder);
  return (statSync(caches, { throwIfNoEntry: false }) ?? statSync(dirname(caches))).uid;
}

/** The owner of the path, or of the nearest folder above it that exists. */
function ownerOfNearest(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.uid ?? ownerOfNearest(dirname(path));
}

function write(cache: string, code: Buffer, sumOf: Sum): void {
  const sum = Buffer.alloc(SUM_BYTES);
  sum.writeUInt32BE(sumOf(code));
  writeCacheFile(cache, Buffer.concat([code, sum]));
}

/** Replaces a file in the cache folder atomically. Never throws. */
export function writeCacheFile(cache: string, contents: Uint8Array | string): void {
  const unfinished = `${cache}.${process.pid}`;
  try {
    // Avoids creating a missing home directory, and writing into another user's home under sudo.
    if (ownerAround(dirname(cache)) !== process.geteuid?.()) return;
    mkdirSync(dirname(cache), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(unfinished, contents, { mode: 0o600, flag: 'wx' });
      renameSync(unfinished, cache);
    } finally {
      rmSync(unfinished, { force: true });
    }
  } catch {
    // The home directory is missing, full or read-only.
  }
}
