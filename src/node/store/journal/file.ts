/**
 * Writes one file of the journal (./journal.ts) in *frames*, one frame for each batch of changes. It is opened with O_DSYNC, so a write
 * returns once it is on disk, and there is only one call and one error to check.
 *
 * Frames only overwrite bytes that are already on disk: preallocated zeros, or the old contents of a reused file. A write then neither
 * extends the file nor allocates blocks, so the file system has no metadata to write. Such a sync takes two thirds of the time of one at
 * the end of a growing file, and does not wait for other processes' syncs.
 */

import { close, constants, fstat, open, read, writev } from 'node:fs';
import { rename } from 'node:fs/promises';
import { promisify } from 'node:util';
import { asError, codeOf } from '#base/thrown.js';
import { encodeFileHead, SECTOR, type FileHead } from './format.js';

const INITIAL_PREALLOCATION = 64 << 10;
/** A file doubles in size, but grows by at most this many bytes. It grows in the background once half of the last extension is used. */
const MAX_PREALLOCATION = 1 << 20;
/** The smallest unit that a system reads from a disk, or fails to read. */
const PAGE = 4096;
const ZEROS = Buffer.alloc(MAX_PREALLOCATION);

const { O_RDWR, O_CREAT, O_EXCL, O_DSYNC } = constants;
const WRITING = O_RDWR | O_DSYNC;

const openFile = promisify(open);
const closeFile = promisify(close);
const statFile = promisify(fstat);

export class JournalFile {
  #path: string;
  readonly #descriptor: number;
  /**
   * A second descriptor for the zeros that are written concurrently with frames. Linux reports a failed write only once per descriptor, so
   * on a shared one a failed frame could appear to be written.
   */
  readonly #preallocationDescriptor: number;
  /** Where the next frame begins. */
  #end = SECTOR;
  /** The file has bytes on disk up to here. */
  #allocated = 0;
  #preallocating: Promise<void> | null = null;
  #failure: Error | null = null;
  #unreadable: string | null = null;
  #failedReads = 0;

  private constructor(path: string, descriptor: number, preparer: number) {
    this.#path = path;
    this.#descriptor = descriptor;
    this.#preallocationDescriptor = preparer;
  }

  static async open(path: string, options: { readonly readOnly: boolean }): Promise<JournalFile> {
    const flags = options.readOnly ? 'r' : WRITING;
    const file = new JournalFile(path, await openFile(path, flags), await openFile(path, flags));
    file.#allocated = (await statFile(file.#descriptor)).size;
    return file;
  }

  /** Creates a file that has no head yet. */
  static async create(path: string): Promise<JournalFile> {
    const descriptor = await openFile(path, WRITING | O_CREAT | O_EXCL, 0o600);
    const file = new JournalFile(path, descriptor, await openFile(path, WRITING));
    const zeros = ZEROS.subarray(0, INITIAL_PREALLOCATION);
    await writeAll(descriptor, [zeros], 0);
    file.#allocated = zeros.length;
    return file;
  }

  /** Writes a new head, which invalidates all frames written under an earlier one. */
  async begin(head: FileHead): Promise<void> {
    await writeAll(this.#descriptor, [encodeFileHead(head)], 0);
    this.#end = SECTOR;
  }

  async rename(path: string): Promise<void> {
    await rename(this.path, path);
    this.#path = path;
  }

  get path(): string {
    return this.#path;
  }

  /** Length on disk, with or without frames. */
  get size(): number {
    return this.#allocated;
  }

  /** The offset after the last frame written through this handle. */
  get end(): number {
    return this.#end;
  }

  /** The first place that the disk could not read; null: none so far. */
  get unreadable(): string | null {
    return this.#unreadable;
  }

  /** How often zeros were returned for a page that the disk could not read. */
  get failedReads(): number {
    return this.#failedReads;
  }

  /** Resolves with the frame's position once it is on disk. One call at a time. @param parts must add up to whole sectors */
  async append(parts: readonly Uint8Array[], length: number): Promise<number> {
    const at = this.#end;
    while (this.#allocated < at + length) await this.#preallocate(at + length);
    await writeAll(this.#descriptor, parts, at);
    // Preallocation has failed. A later frame would fail for lack of space, so the error is reported now.
    if (this.#failure !== null) throw this.#failure;
    this.#end = at + length;
    if (this.#allocated - this.#end < this.#step / 2) this.#preallocate(this.#end).catch(() => undefined); // kept in #failure
    return at;
  }

  /**
   * Reads at most `length` bytes, fewer at the end of the file. Unreadable pages become zeros, which checksums detect, so the rest stays
   * usable.
   */
  async readSome(at: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow(length);
    let filled = 0;
    while (filled < length) {
      const count = await this.#read(bytes, filled, at + filled);
      if (count === 0) break;
      filled += count;
    }
    return bytes.subarray(0, filled);
  }

  /** @throws Error when the file is shorter */
  async read(at: number, length: number): Promise<Buffer> {
    const bytes = await this.readSome(at, length);
    if (bytes.length < length) throw new Error(`${this.path} ends before byte ${at + length}`);
    return bytes;
  }

  async close(): Promise<void> {
    await this.#preallocating?.catch(() => undefined);
    await closeFile(this.#preallocationDescriptor);
    await closeFile(this.#descriptor);
  }

  get #step(): number {
    return Math.min(this.#allocated, MAX_PREALLOCATION);
  }

  /** Writes zeros up to `end` at least, or waits for the call that is doing so. */
  #preallocate(end: number): Promise<void> {
    this.#preallocating ??= this.#writeZeros(end).finally(() => {
      this.#preallocating = null;
    });
    return this.#preallocating;
  }

  async #writeZeros(end: number): Promise<void> {
    try {
      do {
        const zeros = ZEROS.subarray(0, this.#step);
        await writeAll(this.#preallocationDescriptor, [zeros], this.#allocated);
        this.#allocated += zeros.length;
      } while (this.#allocated < end);
    } catch (error) {
      this.#failure = asError(error);
      throw error;
    }
  }

  #read(target: Buffer, offset: number, at: number): Promise<number> {
    return new Promise((resolve, reject) => {
      read(this.#descriptor, target, offset, target.length - offset, at, (error, count) => {
        if (error === null) resolve(count);
        else if (codeOf(error) === 'EIO') resolve(this.#fillUnreadablePage(target, offset, at));
        else reject(error);
      });
    });
  }

  /** Fills the target with zeros up to the end of this page. */
  #fillUnreadablePage(target: Buffer, offset: number, at: number): number {
    this.#failedReads += 1;
    this.#unreadable ??= `the disk cannot read ${this.path} at byte ${at} (EIO)`;
    const end = Math.min(offset + PAGE - (at % PAGE), target.length);
    target.fill(0, offset, end);
    return end - offset;
  }
}

function writeAll(descriptor: number, parts: readonly Uint8Array[], at: number): Promise<void> {
  return new Promise((resolve, reject) => {
    writev(descriptor, parts, at, (error, written) => {
      const missing = parts.reduce((sum, part) => sum + part.length, 0) - written;
      if (error !== null) reject(error);
      else if (missing === 0) resolve();
      // After a partial write, the next attempt either succeeds or reports the error.
      else writeAll(descriptor, [Buffer.concat(parts).subarray(written)], at + written).then(resolve, reject);
    });
  });
}
