/**
 * Reads and writes the spool file: the magic `TSP1`, then items, each preceded by its length and CRC-32 (32 bits each, big-endian). An append
 * completes when it is synced. An incomplete last item is what a crash during an append leaves, and was never acknowledged. Any other fault
 * is damage, which is reported, because the item may have been a stop. An empty marker file beside the spool file distinguishes a lost spool
 * from one that was never written.
 */

import { constants, existsSync } from 'node:fs';
import { open, readFile, rename, writeFile, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import { asError, codeOf, messageOf } from '#base/thrown.js';
import { syncDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { makeDirectorySync } from '#platform/files/new-file.js';
import type { SpoolStore } from '../core/environment.js';

const MAGIC = Buffer.from('TSP1', 'ascii');
const HEAD_BYTES = 8;
const LOSS_REMEDY = 'check the disk, and give again any stop that taactl client list does not show';
/** The largest record, with room to spare. */
export const MAX_ITEM_BYTES = 65_536;

export interface SpoolContents {
  readonly items: readonly Uint8Array[];
  /** The offset after the last complete item. */
  readonly end: number;
  readonly isDamaged: boolean;
}

/** One flipped bit costs at most one item. Items are never searched for, because a TSA's token inside one could imitate another. */
export function readSpool(bytes: Uint8Array): SpoolContents {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const isUnwritten = (from: number): boolean => file.subarray(from).every((byte) => byte === 0);
  const items: Uint8Array[] = [];
  let at = MAGIC.length;
  let isDamaged = file.length > at && !file.subarray(0, at).equals(MAGIC);
  while (at + HEAD_BYTES <= file.length && !isUnwritten(at)) {
    const length = file.readUInt32BE(at);
    const item = itemAt(file, at);
    if (item === undefined && at + HEAD_BYTES + length > file.length) break;
    if (item !== undefined) items.push(new Uint8Array(item));
    isDamaged ||= item?.length !== length;
    at += HEAD_BYTES + (item?.length ?? length);
  }
  return { items, end: at, isDamaged };
}

/** The checksum does not cover the length, so lengths that differ in one bit are tried too. */
function itemAt(file: Buffer, at: number): Buffer | undefined {
  const stated = file.readUInt32BE(at);
  const checksum = file.readUInt32BE(at + 4);
  const rest = file.subarray(at + HEAD_BYTES, at + HEAD_BYTES + MAX_ITEM_BYTES);
  return [stated, ...Array.from({ length: 32 }, (_, bit) => stated ^ (1 << bit))]
    .filter((length) => length > 0 && length <= rest.length)
    .map((length) => rest.subarray(0, length))
    .find((item) => crc32(item) === checksum);
}

export function spoolItem(item: Uint8Array): Uint8Array {
  const framed = Buffer.alloc(HEAD_BYTES + item.length);
  framed.writeUInt32BE(item.length, 0);
  framed.writeUInt32BE(crc32(item), 4);
  framed.set(item, HEAD_BYTES);
  return framed;
}

/** Operations run one at a time, in the order in which they were requested. */
export class SpoolFile implements SpoolStore {
  readonly #path: string;
  readonly #markerPath: string;
  #file: FileHandle | null = null;
  #end = MAGIC.length;
  /** The name to which an unreadable file is moved before a new one is created; null if there is no such file. */
  #quarantinePath: string | null = null;
  #last: Promise<void> = Promise.resolve();

  constructor(path: string) {
    this.#path = path;
    this.#markerPath = `${path}.created`;
    makeDirectorySync(dirname(path));
  }

  load(done: (error: Error | null, items?: readonly Uint8Array[]) => void): void {
    let items: readonly Uint8Array[] = [];
    this.#queue(
      async () => {
        const bytes = await readFile(this.#path).catch((error: unknown) => this.#onReadError(error));
        if (bytes.length < MAGIC.length && existsSync(this.#markerPath)) await this.#onLoss();
        const read = readSpool(bytes);
        items = read.items;
        this.#end = read.end;
        if (read.isDamaged) await this.#onDamage(bytes, items);
      },
      (error) => done(error, items),
    );
  }

  append(item: Uint8Array, done: (error: Error | null) => void): void {
    this.#queue(async () => {
      const file = await this.#open();
      const framed = spoolItem(item);
      await writeAll(file, framed, this.#end);
      await file.datasync();
      this.#end += framed.length;
    }, done);
  }

  clear(done: (error: Error | null) => void): void {
    this.#queue(async () => {
      const file = await this.#open();
      await file.truncate(MAGIC.length);
      // Set before the sync, which may fail: an item at the old offset would follow a hole, and never be loaded.
      this.#end = MAGIC.length;
      await file.datasync();
    }, done);
  }

  /** Closes the file after all queued operations. */
  async close(): Promise<void> {
    await this.#last;
    await this.#file?.close();
    this.#file = null;
  }

  #queue(operation: () => Promise<void>, done: (error: Error | null) => void): void {
    this.#last = this.#last.then(operation).then(
      () => done(null),
      (error: unknown) => done(asError(error)),
    );
  }

  #onReadError(error: unknown): Uint8Array {
    if (isAbsent(error)) return new Uint8Array(0);
    this.#quarantinePath = `${this.#path}.unread-${Date.now()}`;
    throw new Error(
      `the records that wait in ${this.#path} cannot be read (${messageOf(error)}): check the disk. The file is renamed to ${this.#quarantinePath} before the next record, and a start under its old name reads it again`,
      { cause: error },
    );
  }

  /** Rewrites the file, so that the next start does not report the same loss. */
  async #onDamage(bytes: Uint8Array, intact: readonly Uint8Array[]): Promise<never> {
    const copy = `${this.#path}.unread-${Date.now()}`;
    const mended = Buffer.concat([MAGIC, ...intact.map(spoolItem)]);
    await writeFileAtomically(copy, bytes);
    await writeFileAtomically(this.#path, mended);
    this.#end = mended.length;
    throw new Error(
      `${this.#path} was damaged, and is kept as ${copy}. Its intact records (${intact.length}) will be committed, but others may be lost: ${LOSS_REMEDY}`,
    );
  }

  async #onLoss(): Promise<never> {
    await writeFileAtomically(this.#path, MAGIC);
    throw new Error(
      `${this.#path} was emptied or deleted, so records that waited in it are lost: ${LOSS_REMEDY}`,
    );
  }

  async #quarantine(path: string): Promise<void> {
    await rename(this.#path, path).catch((error: unknown) => {
      // The file may not exist: the read may have failed for another reason, such as too many open files.
      if (!isAbsent(error)) throw error;
    });
    this.#quarantinePath = null;
  }

  /** Opens the file, and truncates it after the last complete item before anything is appended. */
  async #open(): Promise<FileHandle> {
    if (this.#file !== null) return this.#file;
    if (this.#quarantinePath !== null) await this.#quarantine(this.#quarantinePath);
    const file = await open(this.#path, constants.O_RDWR | constants.O_CREAT, 0o600);
    try {
      await writeAll(file, MAGIC, 0);
      await file.truncate(this.#end);
      await file.sync();
      await syncDirectory(dirname(this.#path));
    } catch (error) {
      // The node goes on, and the next record tries again.
      await file.close();
      throw error;
    }
    // A disk without room for the marker may still take a stop.
    await writeFile(this.#markerPath, '', { mode: 0o600 }).catch(() => undefined);
    this.#file = file;
    return file;
  }
}

/** A nearly full disk accepts part of a write without an error; writing the rest then reports the cause. */
async function writeAll(file: FileHandle, bytes: Uint8Array, at: number): Promise<void> {
  let written = 0;
  while (written < bytes.length) {
    written += (await file.write(bytes, written, bytes.length - written, at + written)).bytesWritten;
  }
}

const isAbsent = (error: unknown): boolean => codeOf(error) === 'ENOENT';
