/**
 * Writes an archive (./layout.ts). The steps of an export, and what holds if it is killed or the disk fills after each:
 * 1. UNFINISHED is written. From now on no verifier calls the archive complete.
 * 2. Missing or wrong files are written atomically. The old `checkpoint`, if there is one, still has all its files.
 * 3. SHA256SUMS is replaced, and then `checkpoint`. All files that the new checkpoint needs now exist.
 * 4. What only the old checkpoint needed is removed, as are erased bodies, and last UNFINISHED.
 */

import { rename, rm, rmdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { bytesOf, equalBytes } from '#base/bytes.js';
import { codeOf } from '#base/thrown.js';
import {
  makeDirectory,
  syncDirectory,
  TEMPORARY_SUFFIX,
  writeFileAtomically,
} from '#platform/files/atomic-file.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import { isSystemEntry, listDirectory, removeSaltedFiles } from '../backup/files.js';
import { withTemporaryLock } from '../temporary-lock.js';
import { StoreError } from '../errors.js';
import { enclosures } from './enclosures.js';
import {
  BODY_NAMES,
  checksumOf,
  CHECKSUMS,
  encodeChecksumList,
  exportFiles,
  exportPath,
  FORMAT,
  FORMAT_FILE,
  partialPaths,
  UNFINISHED,
} from './layout.js';
import { Archive, isArchive } from './reader.js';

const LOCK = 'lock';
/** Entries that an export leaves if it is killed before step 1. */
const ALLOWED_ENTRIES = new Set([LOCK, `${UNFINISHED}${TEMPORARY_SUFFIX}`]);
const NEVER_CHANGES = /^(tile|bodies|anchors)\//;
const UNFINISHED_TEXT =
  'An export into this directory has not finished. Run taactl archive export again; it continues where it stopped.\n';

export class ArchiveWriter {
  /** The archive; its checksums are those from before this run. */
  readonly archive: Archive;
  readonly written = { files: 0, bytes: 0 };
  /** Files of the log that had wrong contents. */
  readonly repaired: string[] = [];
  readonly #checksums = new Map<string, string>();

  private constructor(archive: Archive) {
    this.archive = archive;
  }

  /** Runs `work` as the only writer. The directory must be new, empty or an archive. @throws StoreError */
  static async withWriter<T>(path: string, work: (writer: ArchiveWriter) => Promise<T>): Promise<T> {
    try {
      await prepareTarget(path);
      const busy = `another process is writing to ${path}`;
      return await withTemporaryLock(join(path, LOCK), busy, () =>
        work(new ArchiveWriter(new Archive(path))),
      );
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      const remedy = 'Free some space and run this again: it continues where it stopped';
      throw new StoreError('ARCHIVE_NO_ROOM', `the volume of ${path} is full`, remedy, error);
    }
  }

  /** Step 1, and the files that do not depend on the log. */
  async begin(genesis: Uint8Array): Promise<void> {
    await writeFileAtomically(join(this.archive.path, UNFINISHED), bytesOf(UNFINISHED_TEXT));
    await this.putListed(FORMAT_FILE, bytesOf(FORMAT));
    await this.putListed('genesis', genesis);
    for (const [file, bytes] of enclosures()) await this.putListed(file, bytes);
  }

  /** The bodies that are there. Those from a disc get their full names back, because `finish` removes all others. */
  async bodies(): ReturnType<Archive['bodies']> {
    const { path, shortened } = this.archive;
    const bodies = await this.archive.bodies();
    for (const [file, alias] of shortened) await rename(join(path, alias), join(path, file));
    shortened.clear();
    return bodies;
  }

  /** Writes a file unless it has these contents already. */
  async put(file: string, bytes: Uint8Array): Promise<void> {
    const found = this.archive.optional(file);
    if (found !== null && equalBytes(found, bytes)) return;
    if (found !== null && NEVER_CHANGES.test(file)) this.repaired.push(file);
    const path = join(this.archive.path, file);
    await makeDirectory(dirname(path));
    await writeFileAtomically(path, bytes);
    this.written.files += 1;
    this.written.bytes += bytes.length;
  }

  /** Like `put`, for a file that SHA256SUMS must cover because the tree does not. */
  async putListed(file: string, bytes: Uint8Array): Promise<void> {
    await this.put(file, bytes);
    this.#checksums.set(file, checksumOf(bytes));
  }

  /**
   * Steps 3 and 4.
   * @param bodies the file names of the bodies that stay
   * @returns the number of bodies that were removed
   */
  async finish(size: number, note: Uint8Array, bodies: ReadonlySet<string>): Promise<number> {
    const { archive } = this;
    const sizes = await archive.exportSizes();
    const kept = sizes.filter((each) => archive.hasEvidenceRecord(each));
    for (const each of kept) for (const file of exportFiles) this.keepListed(exportPath(each, file));
    await this.putListed(BODY_NAMES, bytesOf([...bodies].map((name) => `${name}\n`).join('')));
    this.#checksums.set('checkpoint', checksumOf(note));
    await this.put(CHECKSUMS, encodeChecksumList(this.#checksums));
    await this.put('checkpoint', note);
    for (const earlier of sizes.filter((each) => each !== size)) {
      await this.#removePartials(earlier, size);
      if (!kept.includes(earlier))
        await rm(join(archive.path, 'exports', String(earlier)), { recursive: true, force: true });
    }
    const removed = await removeSaltedFiles(join(archive.path, 'bodies'), bodies);
    await rm(join(archive.path, UNFINISHED));
    await syncDirectory(archive.path);
    return removed;
  }

  /**
   * The new SHA256SUMS is staged first, so that a full disk cannot leave a record that contradicts it. A crash between the two renames can,
   * and the next renewal corrects that.
   */
  async putEvidenceRecord(size: number, record: Uint8Array): Promise<void> {
    const file = exportPath(size, 'evidence.ers');
    const list = join(this.archive.path, CHECKSUMS);
    const staged = `${list}.next`;
    const checksums = new Map([...(this.archive.checksums ?? []), ...this.#checksums]).set(
      file,
      checksumOf(record),
    );
    await writeFileAtomically(staged, encodeChecksumList(checksums));
    try {
      await this.putListed(file, record);
      await rename(staged, list);
    } finally {
      await rm(staged, { force: true });
    }
    await syncDirectory(this.archive.path);
  }

  /** Lists a file of an earlier export again. The old checksum is preferred to a new one, which would hide damage. */
  keepListed(file: string): void {
    if (this.#checksums.has(file)) return;
    const listed = this.archive.checksums?.get(file);
    const bytes = listed === undefined ? this.archive.optional(file) : null;
    const checksum = listed ?? (bytes === null ? null : checksumOf(bytes));
    if (checksum !== null) this.#checksums.set(file, checksum);
  }

  async #removePartials(earlier: number, size: number): Promise<void> {
    const needed = partialPaths(size);
    for (const file of partialPaths(earlier).filter((each) => !needed.includes(each))) {
      const path = join(this.archive.path, file);
      for (const suffix of ['', TEMPORARY_SUFFIX]) await rm(`${path}${suffix}`, { force: true });
      await rmdir(dirname(path)).catch((error: unknown) => {
        if (!['ENOENT', 'ENOTEMPTY'].includes(codeOf(error))) throw error;
      });
    }
  }
}

/** Creates the directory but not its parents, which would hide an unmounted volume. */
async function prepareTarget(path: string): Promise<void> {
  const unfit = (what: string, remedy: string) => new StoreError('DIRECTORY_UNUSABLE', what, remedy);
  const above = dirname(resolve(path));
  if ((await stat(above).catch(() => null)) === null)
    throw unfit(`there is no directory ${above}, or this account may not enter it`, 'Mount or create it');
  if ((await stat(path).catch(() => null))?.isDirectory() === false)
    throw unfit(`${path} is a file`, 'Name a new or empty directory');
  await makeDirectory(path);
  const foreign = isArchive(path)
    ? []
    : (await listDirectory(path)).filter((name) => !ALLOWED_ENTRIES.has(name) && !isSystemEntry(name));
  if (foreign.length > 0)
    throw unfit(
      `${path} holds ${foreign.slice(0, 3).join(', ')}, and no archive`,
      'Name a new or empty directory',
    );
}
