/**
 * The storage engine of the Raft log: atomic batches, appended to files of limited size. A log is written once, in order, and trimmed from
 * the front. It needs no other database feature, and RocksDB would write everything twice.
 *
 * The steps of one batch, and what holds after a crash at each:
 * 1. The batch is written as one *frame* (./format.ts) and synced. If a crash tears it, its checksum is wrong and no frame follows: the batch
 *    never happened.
 * 2. The index is updated, and the batch is acknowledged.
 *
 * The next frame begins only then, and a restarted process begins a new file, so no sector that holds a frame is ever overwritten. A
 * damaged or missing frame that others follow is therefore reported as a loss. Only the loss of the very last frame cannot be detected
 * here.
 *
 * A failed write may leave its frame in the page cache, where the next process finds it intact although it is not on disk. So each process
 * first copies the last frame to the start of its own first file.
 *
 * Files are dropped from the front once the index refers to nothing in them; a few remaining values are first copied to the end. A dropped
 * file is reused, unless it was retired because it holds erased data.
 */

import { randomBytes } from 'node:crypto';
import { access, mkdir, readdir, unlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { syncDirectory } from '#platform/files/atomic-file.js';
import { StoreError } from '../errors.js';
import type {
  Engine,
  IterateOptions,
  KeyRange,
  DataLoss,
  OpenOptions,
  Operation,
  KeyValueVisitor,
} from '../engines/kv.js';
import { JournalFile } from './file.js';
import {
  bytesOf,
  decodeFileHead,
  encodeFrame,
  keyOf,
  sealFrame,
  SECTOR,
  type FileHead,
  type JournalOperation,
} from './format.js';
import { endOf, framesOf, hasIntactValues, type FoundFrame } from './frames.js';
import { JournalIndex, type ValueLocation } from './index.js';

/** A new file is begun after this many bytes. */
export const FILE_BYTES = 32 << 20;
/**
 * If no more than this is still in use in a file, it is copied to the end so that the file can be dropped. The log's outline is one value
 * of about 20 bytes for each term, rewritten only with the next term: there may have been tens of thousands of elections.
 */
const MOVED_BYTES = 1 << 20;
/** If a process wrote no more than this, the next one copies all of it into its own first file, and removes the old one. */
const SHORT_FILE_BYTES = 64 << 10;
/** Neighbouring values are read together, up to so many bytes. */
const READ_BYTES = 256 << 10;

const isFrames = (name: string): boolean => /^\d{12}\.log$/.test(name);
const isSpare = (name: string): boolean => /^\d{12}\.spare$/.test(name);
const nameOf = (number: number, kind: 'log' | 'spare'): string =>
  `${String(number).padStart(12, '0')}.${kind}`;

export function journalEngine(location: string): Engine {
  const journal = new Journal(location);
  return {
    name: 'journal',
    open: (options) => journal.open(options),
    batch: (operations) => journal.batch(operations),
    flush: (marker) => journal.batch([marker]),
    get: (key) => journal.get(key),
    iterate: (options, visit) => journal.iterate(options, visit),
    clear: (range) => journal.clear(range),
    compact: () => journal.compact(),
    retire: () => journal.retire(),
    loss: () => journal.loss,
    unreadable: () => journal.unreadable,
    settleLoss: () => journal.settleLoss(),
    close: () => journal.close(),
  };
}

interface ActiveFile {
  readonly file: JournalFile;
  readonly secret: Uint8Array;
}

/** The newest file as it was found. */
interface LastFile {
  readonly file: JournalFile;
  readonly firstFrame: number;
  readonly frames: readonly FoundFrame[];
}

class Journal {
  readonly #location: string;
  readonly #index = new JournalIndex<JournalFile>();
  /** From the oldest to the newest. */
  #files: JournalFile[] = [];
  readonly #spares: JournalFile[] = [];
  /**
   * The number of files begun since the last trim. The next trim keeps that many spares, which is about what the following period needs.
   */
  #begun = 0;
  /** Null until this process writes. */
  #writing: ActiveFile | null = null;
  #nextFile = 1;
  /** Files with a lower number are not written any more. */
  #firstInUse = 0;
  #nextFrame = 1;
  #loss: { readonly what: string; readonly lastFrame: number } | null = null;
  #readOnly = false;
  /** The tail of the queue that serialises writes. */
  #last: Promise<unknown> = Promise.resolve();
  readonly #reads = new Set<Promise<unknown>>();

  constructor(location: string) {
    this.#location = location;
  }

  get loss(): DataLoss | null {
    if (this.#loss === null) return null;
    const { what, lastFrame } = this.#loss;
    return { what, precedes: (key) => (this.#index.get(keyOf(key))?.frame ?? 0) > lastFrame };
  }

  get unreadable(): string | null {
    return this.#files.find((file) => file.unreadable !== null)?.unreadable ?? null;
  }

  async open({ readOnly, createIfMissing }: OpenOptions): Promise<void> {
    this.#readOnly = readOnly;
    if (createIfMissing && !readOnly) await mkdir(this.#location, { recursive: true });
    try {
      await this.#openFiles(readOnly);
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  async #openFiles(readOnly: boolean): Promise<void> {
    const names = (await readdir(this.#location)).sort();
    for (const name of readOnly ? [] : names.filter(isSpare)) await unlink(join(this.#location, name));
    for (const name of names.filter(isFrames)) {
      const path = join(this.#location, name);
      if (readOnly) await requireFile(path);
      this.#files.push(await JournalFile.open(path, { readOnly }));
      this.#nextFile = Number.parseInt(name, 10) + 1;
    }
    const last = await this.#findFrames();
    if (readOnly) for (const { path } of this.#files) await requireFile(path);
    else if (last !== null) await this.#rewriteTail(last);
  }

  async batch(operations: readonly Operation[]): Promise<void> {
    await this.#serialise(() => this.#write(operations));
  }

  async settleLoss(): Promise<void> {
    await this.#serialise(() => this.#write([{ type: 'settled' }]));
    this.#loss = null;
  }

  async clear({ gte = new Uint8Array(), lt = new Uint8Array() }: KeyRange): Promise<void> {
    await this.#serialise(() => this.#write([{ type: 'clear', gte, lt }]));
  }

  retire(): void {
    this.#firstInUse = this.#nextFile;
  }

  async compact(): Promise<void> {
    while (this.#isRetired(this.#spares[0])) await this.#remove(this.#spares.shift() as JournalFile);
    const needed = this.#begun;
    for (const file of this.#files.slice()) {
      if (file === this.#writing?.file || !(await this.#serialise(() => this.#moveOut(file)))) break;
      this.#files = this.#files.filter((kept) => kept !== file);
      await this.#releaseFile(file, needed);
      this.#begun = 0;
    }
    if (this.#begun === 0) for (const file of this.#spares.splice(needed)) await this.#remove(file);
  }

  async get(key: Uint8Array): Promise<Uint8Array | undefined> {
    const place = this.#index.get(keyOf(key));
    return place && this.#trackRead(this.#read(place.file, place.at, place.length));
  }

  iterate(options: IterateOptions, visit: KeyValueVisitor): Promise<void> {
    return this.#trackRead(this.#iterate(this.#index.range(options), visit));
  }

  async close(): Promise<void> {
    await this.#last;
    await Promise.allSettled(this.#reads);
    for (const file of [...this.#files.splice(0), ...this.#spares.splice(0)]) await file.close();
  }

  // ---------------------------------------------------------------------------------------------------------- writing

  #serialise<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }

  async #write(operations: readonly JournalOperation[]): Promise<void> {
    if (this.#writing === null || this.#writing.file.end >= FILE_BYTES || this.#isRetired(this.#writing.file))
      this.#writing = await this.#beginFile({ firstFrame: this.#nextFrame, secret: randomBytes(16) });
    const { file, secret } = this.#writing;
    const { parts, length, changes } = encodeFrame(this.#nextFrame, operations, secret);
    const at = await file.append(parts, length);
    this.#index.apply(changes, file, at);
    this.#nextFrame += 1;
  }

  /**
   * The file gets its final name only once it has its head, which distinguishes its own frames from older ones.
   * @param frames copied from an earlier file, whose own copies are then ignored
   */
  async #beginFile(head: FileHead, frames?: Buffer): Promise<ActiveFile> {
    const number = this.#nextFile++;
    const spare = this.#isRetired(this.#spares[0]) ? undefined : this.#spares.shift();
    const file = spare ?? (await JournalFile.create(this.#at(number, 'spare')));
    await file.begin(head);
    if (frames !== undefined) await file.append([frames], frames.length);
    await file.rename(this.#at(number, 'log'));
    await syncDirectory(this.#location);
    this.#files.push(file);
    this.#begun += 1;
    return { file, secret: head.secret };
  }

  /**
   * Copies the last frame into this process's first file. A short last file is copied whole, so that many short runs leave one file.
   * Evidence of a loss is never overwritten.
   */
  async #rewriteTail({ file, firstFrame, frames }: LastFile): Promise<void> {
    const first = frames[0];
    const last = frames.at(-1);
    if (first === undefined || last === undefined) return;
    // The only evidence of a loss after the last intact frame is a torn frame with a later number in this file.
    if (this.#loss !== null && last.number <= this.#loss.lastFrame) return;
    const isAll = first === last || (this.#loss === null && endOf(last) - first.at <= SHORT_FILE_BYTES);
    const again = isAll ? frames : [last];
    const start = isAll ? first.at : last.at;
    const bytes = await file.read(start, endOf(last) - start);
    // The disk may be able to read this data later, so nothing is replaced.
    if (file.unreadable !== null) return;
    const secret = randomBytes(16);
    for (const { at } of again) sealFrame(bytes.subarray(at - start), secret);
    this.#writing = await this.#beginFile({ firstFrame: isAll ? firstFrame : last.number, secret }, bytes);
    for (const { changes, at } of again) this.#index.apply(changes, this.#writing.file, SECTOR + at - start);
    if (!isAll) return;
    this.#files = this.#files.filter((kept) => kept !== file);
    await this.#remove(file);
  }

  /** Files are released one at a time, from the front, so that there is no gap even if a crash brings some back. */
  async #releaseFile(file: JournalFile, needed: number): Promise<void> {
    if (file.size < FILE_BYTES || this.#spares.length >= needed || this.#isRetired(file))
      return this.#remove(file);
    await file.rename(this.#at(this.#nextFile++, 'spare'));
    await syncDirectory(this.#location);
    await Promise.allSettled(this.#reads);
    this.#spares.push(file);
  }

  async #remove(file: JournalFile): Promise<void> {
    await unlink(file.path);
    await syncDirectory(this.#location);
    await Promise.allSettled(this.#reads);
    await file.close();
  }

  #isRetired(file: JournalFile | undefined): boolean {
    return (
      this.#firstInUse > 0 &&
      file !== undefined &&
      Number.parseInt(basename(file.path), 10) < this.#firstInUse
    );
  }

  #at(number: number, kind: 'log' | 'spare'): string {
    return join(this.#location, nameOf(number, kind));
  }

  /** Copies what the index still refers to in a file. False when that is too much, or cannot be read. */
  async #moveOut(file: JournalFile): Promise<boolean> {
    const places = this.#index.in(file);
    if (places.reduce((sum, { length }) => sum + length, 0) > MOVED_BYTES) return false;
    const moved: JournalOperation[] = [];
    const { failedReads } = file;
    await this.#iterate(places, (key, value) => {
      const { frame } = places[moved.length] as ValueLocation<JournalFile>;
      return moved.push({ type: 'moved', key, value, frame }) > 0;
    });
    // Copying would make the zeros permanent, although the disk may be able to read the value later.
    if (file.failedReads > failedReads) return false;
    if (moved.length > 0) await this.#write(moved);
    return true;
  }

  // ---------------------------------------------------------------------------------------------------------- reading

  #trackRead<T>(work: Promise<T>): Promise<T> {
    this.#reads.add(work);
    const forget = (): void => {
      this.#reads.delete(work);
    };
    work.then(forget, forget);
    return work;
  }

  async #read(file: JournalFile, at: number, length: number): Promise<Buffer> {
    const bytes = await file.read(at, length);
    // A running node may have begun to reuse the file.
    if (this.#readOnly) await requireFile(file.path);
    return bytes;
  }

  async #iterate(places: readonly ValueLocation<JournalFile>[], visit: KeyValueVisitor): Promise<void> {
    for (let next = 0; next < places.length;) {
      const run = neighbours(places, next);
      const start = Math.min(...run.map(({ at }) => at));
      const end = Math.max(...run.map(({ at, length }) => at + length));
      const file = run[0]?.file;
      if (file === undefined) return;
      const bytes = await this.#read(file, start, end - start);
      for (const { key, at, length } of run) {
        const value = bytes.subarray(at - start, at - start + length);
        // The value is copied unless it fills the buffer, so that a small retained value does not keep the whole buffer alive.
        if (!visit(bytesOf(key), run.length === 1 ? value : Buffer.from(value))) return;
      }
      next += run.length;
    }
  }

  // ---------------------------------------------------------------------------------------------------------- opening

  /** Returns the newest file; null when there is none, or its head is damaged. */
  async #findFrames(): Promise<LastFile | null> {
    const heads = await Promise.all(this.#files.map(headOf));
    let newest: LastFile | null = null;
    for (const [at, file] of this.#files.entries()) {
      const head = heads[at] ?? null;
      const later = heads.slice(at + 1).find((next) => next !== null);
      newest = null;
      if (head === null) {
        this.#recordLoss(
          `the file ${file.path} has a damaged beginning`,
          (later?.firstFrame ?? Infinity) - 1,
        );
        continue;
      }
      const { firstFrame, secret } = head;
      if (at === 0) this.#nextFrame = firstFrame;
      const frames: FoundFrame[] = [];
      for await (const frame of framesOf(file, secret)) {
        if (later !== undefined && frame.number >= later.firstFrame) break;
        frames.push(frame);
      }
      const last = frames.at(-1);
      // The next file was begun only after this one's last frame was found whole.
      const isTorn = later === undefined && last !== undefined && !(await hasIntactValues(file, last));
      if (isTorn) frames.pop();
      for (const frame of frames) this.#applyFrame(frame, file);
      if (isTorn) this.#expect(last.number);
      else if (later !== undefined) this.#expect(later.firstFrame);
      newest = { file, firstFrame, frames };
    }
    return newest;
  }

  #applyFrame({ number, changes, at }: FoundFrame, file: JournalFile): void {
    this.#expect(number);
    this.#nextFrame = number + 1;
    this.#index.apply(changes, file, at);
    if (changes.some(({ kind }) => kind === 'settled')) this.#loss = null;
  }

  /** Sets the next frame number, and records a loss if any numbers were skipped. */
  #expect(frame: number): void {
    if (frame > this.#nextFrame)
      this.#recordLoss(`batches ${this.#nextFrame} to ${frame - 1} are missing or damaged`, frame - 1);
    this.#nextFrame = frame;
  }

  /** Keeps the description of the first loss and the frame number of the last: only later frames are certain. */
  #recordLoss(what: string, lastFrame: number): void {
    this.#loss = { what: this.#loss?.what ?? `${what} in ${this.#location}`, lastFrame };
  }
}

/** @throws StoreError if the running node has removed or renamed the file */
async function requireFile(path: string): Promise<void> {
  try {
    await access(path);
  } catch (error) {
    throw new StoreError(
      'STORAGE_MOVED_ON',
      `the node that runs gave up ${path} while it was read`,
      'Try again, or look at a copy of the data directory',
      error,
    );
  }
}

/** Null when it is damaged. */
const headOf = async (file: JournalFile): Promise<FileHead | null> =>
  decodeFileHead(await file.readSome(0, SECTOR));

/** The locations from `start` on that lie in one file, close enough to be read in one call. */
function neighbours(
  places: readonly ValueLocation<JournalFile>[],
  start: number,
): readonly ValueLocation<JournalFile>[] {
  const run: ValueLocation<JournalFile>[] = [];
  let from = Infinity;
  let to = 0;
  for (let next = start; next < places.length; next++) {
    const place = places[next];
    if (place === undefined || (run[0] !== undefined && place.file !== run[0].file)) break;
    from = Math.min(from, place.at);
    to = Math.max(to, place.at + place.length);
    if (run.length > 0 && to - from > READ_BYTES) break;
    run.push(place);
  }
  return run;
}
