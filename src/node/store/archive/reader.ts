/** Reads the files of an archive (./layout.ts). It writes nothing, and verifies no signatures or proofs. */

import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { codeOf } from '#base/thrown.js';
import {
  hashPrefixOf,
  listDirectory,
  listSaltedFiles,
  listShortenedFiles,
  saltedNamesIn,
  saltedPath,
} from '../backup/files.js';
import type { SaltedName } from '../backup/head.js';
import { StoreError } from '../errors.js';
import {
  BODY_NAMES,
  checksumOf,
  CHECKSUMS,
  decodeChecksumList,
  exportPath,
  FORMAT,
  FORMAT_FILE,
  UNFINISHED,
  type Checksums,
} from './layout.js';

/** A bundle has at most 16 MiB, and an evidence record a few megabytes for each hash algorithm. */
const MAX_FILE_BYTES = 256 * 2 ** 20;

/** Why a file has no contents; a phrase that follows its name. */
export type FileProblem =
  | 'is missing'
  | 'is not a file'
  | 'is larger than any file of an archive'
  | 'cannot be read from the disk';

/** Any of these shows that a directory is, or was to become, an archive. */
export const isArchive = (path: string): boolean =>
  [FORMAT_FILE, UNFINISHED].some((name) => existsSync(join(path, name))) ||
  ['exports', 'tile'].every((name) => existsSync(join(path, name)));

export class Archive {
  readonly path: string;
  /** Null if SHA256SUMS is missing or damaged. */
  readonly checksums: Checksums | null;
  /** True if the last export was interrupted, or is running. What `checkpoint` covers is there all the same. */
  readonly isUnfinished: boolean;
  /** The paths of the bodies that `bodies` found under shortened names, by their full paths. */
  readonly shortened = new Map<string, string>();

  /** @throws StoreError ARCHIVE_NEWER_VERSION; errors of the file system */
  constructor(path: string) {
    this.path = path;
    const format = Buffer.from(this.optional(FORMAT_FILE) ?? []).toString('latin1');
    const list = this.optional(CHECKSUMS);
    this.checksums = list === null ? null : decodeChecksumList(list);
    this.isUnfinished = existsSync(join(path, UNFINISHED));
    if (format !== FORMAT && /^taa-archive [1-9]\d*\n$/.test(format) && this.unaltered(FORMAT_FILE) !== null)
      throw new StoreError(
        'ARCHIVE_NEWER_VERSION',
        `${path} has the format ${format.trim()}, and this program knows ${FORMAT.trim()}`,
        'Use a newer release, or the verifier in the archive',
      );
  }

  /** @throws errors of the file system that say nothing about the archive, such as a lack of permission */
  read(file: string): Uint8Array | FileProblem {
    const path = join(this.path, this.shortened.get(file) ?? file);
    try {
      const found = statSync(path);
      if (!found.isFile()) return 'is not a file';
      if (found.size > MAX_FILE_BYTES) return 'is larger than any file of an archive';
      const bytes = readFileSync(path);
      return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
    } catch (error) {
      if (['ENOENT', 'ENOTDIR'].includes(codeOf(error))) return 'is missing';
      if (codeOf(error) === 'EIO') return 'cannot be read from the disk';
      throw error;
    }
  }

  optional(file: string): Uint8Array | null {
    const read = this.read(file);
    return typeof read === 'string' ? null : read;
  }

  /** Like `optional`, but also null if the file contradicts SHA256SUMS. */
  unaltered(file: string): Uint8Array | null {
    const bytes = this.optional(file);
    const listed = this.checksums?.get(file);
    return bytes === null || listed === undefined || listed === checksumOf(bytes) ? bytes : null;
  }

  /** The files in `bodies`, by hexadecimal hash. Afterwards `read` finds each by its full name, even if a medium has shortened that. */
  async bodies(): Promise<ReadonlyMap<string, SaltedName>> {
    const directory = join(this.path, 'bodies');
    const found = new Map(await listSaltedFiles(directory));
    const shortened = await listShortenedFiles(directory);
    if (shortened.size === 0) return found;
    const listed = Buffer.from(this.optional(BODY_NAMES) ?? [])
      .toString('latin1')
      .split(/\s+/);
    for (const [hash, name] of saltedNamesIn(listed)) {
      const alias = shortened.get(hashPrefixOf(hash) ?? '');
      if (alias === undefined || found.has(hash)) continue;
      found.set(hash, name);
      this.shortened.set(saltedPath('bodies', name), `bodies/${alias}`);
    }
    return found;
  }

  /** The sizes of the exports that have a folder or a line in SHA256SUMS, ascending. */
  async exportSizes(): Promise<readonly number[]> {
    const folders = (await listDirectory(join(this.path, 'exports'))).map((name) => `exports/${name}/`);
    const sizes = [...folders, ...(this.checksums?.keys() ?? [])].flatMap(
      (file) => /^exports\/([1-9]\d{0,14})\//.exec(file)?.[1] ?? [],
    );
    return [...new Set(sizes)].map(Number).sort((a, b) => a - b);
  }

  /** Also true if the record was lost, so that its loss stays visible. */
  hasEvidenceRecord(size: number): boolean {
    const file = exportPath(size, 'evidence.ers');
    return this.checksums?.has(file) === true || existsSync(join(this.path, file));
  }
}
