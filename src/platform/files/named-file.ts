/**
 * Reads a file that a user names on a command line or in a configuration. The size is checked before reading, and every error message names
 * the file and the remedy.
 */

import {
  closeSync,
  createReadStream,
  fstatSync,
  openSync,
  readSync,
  readlinkSync,
  type Stats,
} from 'node:fs';
import { readlink, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { textOf } from '#base/unicode.js';

/** The expected contents of a file, and their maximum size in bytes. */
export interface FileKind {
  /** With its article, for messages: "a receipt". */
  readonly name: string;
  readonly most: number;
}

/** The limits are far above real sizes, and far below sizes that would strain the program. */
export const fileKinds = {
  configuration: { name: 'a configuration', most: 1_000_000 },
  /** Keys and certificates in PEM, also the collection of all roots that a system trusts. */
  pem: { name: 'a file of keys or certificates', most: 1_000_000 },
  passphrase: { name: 'a passphrase', most: 10_000 },
  genesis: { name: 'a genesis', most: 10_000_000 },
  evidence: { name: 'a certificate or receipt', most: 10_000_000 },
  checkpoint: { name: 'a checkpoint', most: 1_000_000 },
  recovery: { name: 'a recovery file', most: 10_000_000 },
  leapSeconds: { name: 'a list of leap seconds', most: 1_000_000 },
  document: { name: 'a document', most: 20_000_000 },
  table: { name: 'a list', most: 5_000_000 },
  timeTransfer: { name: 'a file of time transfer', most: 10_000_000 },
} as const satisfies Readonly<Record<string, FileKind>>;

/** Gives a parser the bytes of a file: `readNamedFile`, or a look-up in what ./file-watcher.ts has read. @throws NamedFileError */
export type ReadFile = (path: string, kind: FileKind) => Buffer;

/** `code` is the system's error code, FILE_TOO_LARGE, FILE_NOT_TEXT, FILE_HANGS or THREADS_BUSY. */
export class NamedFileError extends Error {
  override readonly name = 'NamedFileError';
  readonly code: string;
  /** A phrase that follows the file name in the message. */
  readonly problem: string;

  constructor(code: string, path: string, problem: string, remedy: string, options?: ErrorOptions) {
    super(`${path} ${problem}; ${remedy}`, options);
    this.code = code;
    this.problem = problem;
  }
}

/** Translates system error codes into a problem and a remedy for the user. */
const remedies: Readonly<Record<string, readonly [problem: string, remedy: string]>> = {
  ENOENT: ['does not exist', 'correct the path'],
  ENOTDIR: ['has a file where a directory should be', 'correct the path'],
  EISDIR: ['is a directory', 'name a file'],
  ELOOP: ['is a symbolic link that leads back to itself', 'correct the link'],
  ENAMETOOLONG: ['has a name that is too long for its file system', 'shorten the name'],
  EACCES: [
    'cannot be read by this account',
    'change its owner or mode, or run this as an account that can read it (sudo -u)',
  ],
};

/** Explains a system error for the file at `path`; null if the code is not about its path or permissions. */
export const fileProblem = (code: string, path: string): string | null =>
  remedies[code] === undefined ? null : `${path} ${remedies[code].join('; ')}`;

/** Standard input cannot be opened again if it is a socket, or the pipe of another account. */
export const STANDARD_INPUT = '/dev/stdin';

/** Whether reading uses the contents up. That also holds for a file on standard input, which is not rewound. Never rejects. */
export async function isPipe(path: string): Promise<boolean> {
  if (path === STANDARD_INPUT) return true;
  const found = await stat(path).catch(() => null);
  return found?.isFIFO() ?? false;
}

/**
 * Reads a file, or a pipe such as the shell creates for `<(command)`.
 * @param checkStats checks owner and mode before reading. It gets those of the opened file, which can no longer be swapped
 * @throws NamedFileError, and whatever `checkStats` throws
 */
export function readNamedFile(
  path: string,
  kind: FileKind,
  checkStats: (found: Stats) => void = () => undefined,
): Buffer {
  let descriptor: number;
  try {
    descriptor = path === STANDARD_INPUT ? 0 : openSync(path, 'r');
  } catch (cause) {
    throw systemError(path, cause, targetOf(path));
  }
  try {
    const found = fstatSync(descriptor);
    checkStats(found);
    if (found.size > kind.most && found.isFile()) throw tooLarge(path, kind, found.size);
    return readWhole(descriptor) ?? fail(tooLarge(path, kind, null));
  } catch (cause) {
    throw (cause as NodeJS.ErrnoException).syscall === undefined ? cause : systemError(path, cause);
  } finally {
    if (descriptor !== 0) closeSync(descriptor);
  }

  /** Returns null beyond the size limit: a pipe or a device has no size, and a file may grow while it is read. */
  function readWhole(from: number): Buffer | null {
    const parts: Buffer[] = [];
    for (let length = 0; length <= kind.most;) {
      const part = Buffer.allocUnsafe(65_536);
      const count = readSync(from, part);
      if (count === 0) return Buffer.concat(parts, length);
      parts.push(part.subarray(0, count));
      length += count;
    }
    return null;
  }
}

/**
 * Like `readNamedFile`, but the calling thread goes on. Services call this through ./read-lane.ts.
 * @param answered called whenever the file system has answered one step of the read
 * @throws NamedFileError
 */
export async function readNamedFileInBackground(
  path: string,
  kind: FileKind,
  answered: () => void,
): Promise<Buffer> {
  const source = path === STANDARD_INPUT ? { fd: 0, autoClose: false } : {};
  let bytes: Buffer;
  try {
    // `end` is inclusive, so one byte beyond the limit is read.
    const stream = createReadStream(path, { ...source, end: kind.most });
    for (const step of ['open', 'data', 'end']) stream.on(step, answered);
    bytes = await buffer(stream);
  } catch (cause) {
    answered();
    throw systemError(path, cause, await readlink(path).catch(() => null));
  }
  if (bytes.length > kind.most) throw tooLarge(path, kind, null);
  return bytes;
}

/**
 * The text of the file, as `textOf` reads it, for a parser that refuses damaged values but ignores comments. Free text needs ./written-text.ts.
 * @throws NamedFileError
 */
export const readNamedText = (path: string, kind: FileKind): string => textOf(readNamedFile(path, kind));

/** @param target where the path leads, if it is a symbolic link */
function systemError(path: string, cause: unknown, target: string | null = null): NamedFileError {
  const { code = 'EIO', message } = cause as NodeJS.ErrnoException;
  const [problem, remedy] =
    target === null || code !== 'ENOENT'
      ? (remedies[code] ?? [`cannot be read: ${message}`, 'name another file, or try again'])
      : [`is a symbolic link to ${target}, which does not exist`, 'correct the link'];
  return new NamedFileError(code, path, problem, remedy, { cause });
}

/** Where a symbolic link leads; null for anything else. */
function targetOf(path: string): string | null {
  try {
    return readlinkSync(path);
  } catch {
    return null;
  }
}

/** @param size null if only the beginning was read, as of a pipe or a device */
function tooLarge(path: string, { name, most }: FileKind, size: number | null): NamedFileError {
  // Rounding would overstate a limit such as 64 MiB, and a file just above that limit would seem to fit. Both are then given in bytes.
  const isRoundLimit = sizeText(most) !== sizeText(most + 1);
  const format = isRoundLimit ? sizeText : (bytes: number) => `${bytes.toLocaleString('en')} bytes`;
  const has = size === null ? `more than ${format(most)}` : format(size);
  const problem = `has ${has}, and ${name} has at most ${format(most)}`;
  return new NamedFileError('FILE_TOO_LARGE', path, problem, 'name another file');
}

function fail(error: Error): never {
  throw error;
}

/** Formats a size, rounded up. For example, 100,000 bytes are 100 kB, and one byte more is 101 kB. */
export function sizeText(bytes: number): string {
  if (bytes < 10_000) return `${bytes} bytes`;
  if (bytes < 1_000_000) return `${Math.ceil(bytes / 1_000)} kB`;
  return `${bytes < 10_000_000 ? Math.ceil(bytes / 100_000) / 10 : Math.ceil(bytes / 1_000_000)} MB`;
}
