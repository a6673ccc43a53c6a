/**
 * A file for a small value that is overwritten often and must never revert to an older one. It has two slots, written alternately, each in
 * two copies a page apart.
 *
 *    page 0, 1: slot 0    page 2, 3: slot 1    (4096 bytes a page, one record at its start)
 *    record: magic "TSL1", kind u8, generation u64, id of the data directory [16], length u16, payload, CRC-32 of all before
 *
 * A record fits into a 512-byte sector, so a crash during a write leaves each copy old or new, never mixed. A wrong checksum therefore
 * means damage, not a torn write. One damaged copy is repaired from the other. If both copies of a slot are damaged, the newest value may
 * be lost, and opening fails: a guard or witness file that reverts is worse than none.
 */

import { open, type FileHandle } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { equalBytes } from '#base/bytes.js';
import { asError, codeOf } from '#base/thrown.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { unusable } from './directory-files.js';
import { StorageFailedError } from './errors.js';
import { readUint53, writeUint53 } from './raft-log/block.js';

const PAGE = 4096;
const PAGES = 4;
const MAGIC = 0x54534c31; // "TSL1"
const HEADER = 31;
/** Largest payload: the record stays within one sector. */
const MAX_PAYLOAD = 512 - HEADER - 4;

export type SlotKind = 'guard' | 'witness';
const kindCodes: Record<SlotKind, number> = { guard: 1, witness: 2 };

/** Why a slot file cannot be trusted. ./raft-log/guard.ts and ./witness-file.ts translate it into their own error. */
export class SlotFileError extends Error {
  override readonly name = 'SlotFileError';
}

export interface SlotFile {
  /** The newest value when the file was opened, or the last one written. */
  readonly payload: Uint8Array;
  /** Resolves after fdatasync. One call at a time. After a failure every further call fails. */
  write(payload: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

export interface SlotFileOptions {
  readonly readOnly: boolean;
  /** Called when the disk cannot read one copy, so that the other is used. */
  readonly unreadable?: (what: string) => void;
}

interface Slot {
  readonly generation: number;
  readonly payload: Uint8Array;
}

/** Creates or replaces the file durably, both slots filled. */
export async function createSlotFile(
  path: string,
  kind: SlotKind,
  incarnation: Uint8Array,
  payload: Uint8Array,
): Promise<void> {
  // In file order: generation 2 is the even slot.
  const pages = [2, 1].map((generation) => slotPages(kind, incarnation, { generation, payload }));
  await writeFileAtomically(path, Buffer.concat(pages));
}

/**
 * @throws SlotFileError if the newest value cannot be established, or belongs to another node
 * @throws StoreError if this account may not open the file, or rewriting it fails; neither is damage
 */
export async function openSlotFile(
  path: string,
  kind: SlotKind,
  incarnation: Uint8Array,
  options: SlotFileOptions,
): Promise<SlotFile> {
  const file = await open(path, options.readOnly ? 'r' : 'r+').catch((error: unknown) => {
    throw codeOf(error) === 'EACCES' ? unusable(path, error) : error;
  });
  try {
    const bytes = await readAll(file, () =>
      options.unreadable?.(`the disk cannot read a copy in ${path} (EIO)`),
    );
    const { newest, whole } = newestOf(bytes, kind, incarnation);
    const opened = new OpenSlotFile(file, kind, incarnation, newest);
    if (!options.readOnly) await rewriteCopies(opened, whole);
    openFiles.add(file);
    return opened;
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function rewriteCopies(opened: OpenSlotFile, whole: boolean): Promise<void> {
  try {
    // After a failed sync, the newest value may exist only in the page cache.
    await opened.renew();
    if (whole) return;
    // The value may exist in only one copy. Writing it to both slots restores all four.
    await opened.write(opened.payload);
    await opened.write(opened.payload);
  } catch (error) {
    throw new StorageFailedError('a file that must not go back could not be written again', error);
  }
}

/**
 * Keeps the handles referenced while a process exits after a failed start: Node treats it as an error if the garbage collector closes a
 * file.
 */
const openFiles = new Set<FileHandle>();

class OpenSlotFile implements SlotFile {
  readonly #file: FileHandle;
  readonly #kind: SlotKind;
  readonly #incarnation: Uint8Array;
  #newest: Slot;
  #failed: Error | null = null;

  constructor(file: FileHandle, kind: SlotKind, incarnation: Uint8Array, newest: Slot) {
    this.#file = file;
    this.#kind = kind;
    this.#incarnation = incarnation;
    this.#newest = newest;
  }

  get payload(): Uint8Array {
    return this.#newest.payload;
  }

  write(payload: Uint8Array): Promise<void> {
    return this.#put({ generation: this.#newest.generation + 1, payload: payload.slice() });
  }

  /** Rewrites the newest value in its own slot. */
  renew(): Promise<void> {
    return this.#put(this.#newest);
  }

  async #put(slot: Slot): Promise<void> {
    if (this.#failed !== null) throw this.#failed;
    const bytes = slotPages(this.#kind, this.#incarnation, slot);
    try {
      const { bytesWritten } = await this.#file.write(bytes, 0, bytes.length, slotOffset(slot.generation));
      if (bytesWritten !== bytes.length) throw new Error(`${bytesWritten} of ${bytes.length} bytes written`);
      // The file never changes its size, so there is no metadata to sync.
      await this.#file.datasync();
    } catch (error) {
      this.#failed = asError(error);
      throw this.#failed;
    }
    this.#newest = slot;
  }

  close(): Promise<void> {
    openFiles.delete(this.#file);
    return this.#file.close();
  }
}

const slotOffset = (generation: number): number => (generation % 2) * 2 * PAGE;

function slotPages(kind: SlotKind, incarnation: Uint8Array, slot: Slot): Buffer {
  if (slot.payload.length > MAX_PAYLOAD) throw new RangeError(`a slot holds at most ${MAX_PAYLOAD} bytes`);
  if (incarnation.length !== 16) throw new RangeError('an incarnation has 16 bytes');
  const record = Buffer.alloc(PAGE);
  record.writeUInt32BE(MAGIC, 0);
  record[4] = kindCodes[kind];
  writeUint53(record, slot.generation, 5);
  record.set(incarnation, 13);
  record.writeUInt16BE(slot.payload.length, 29);
  record.set(slot.payload, HEADER);
  const end = HEADER + slot.payload.length;
  record.writeUInt32BE(crc32(record.subarray(0, end)), end);
  return Buffer.concat([record, record]);
}

/** Reads page by page, so that an unreadable page counts as only one damaged copy. */
async function readAll(file: FileHandle, unreadable: () => void): Promise<Buffer> {
  const bytes = Buffer.alloc(PAGES * PAGE);
  if ((await file.stat()).size !== bytes.length)
    throw new SlotFileError(`the file has not ${bytes.length} bytes`);
  for (let at = 0; at < bytes.length; at += PAGE) {
    await file.read(bytes, at, PAGE, at).catch((error: unknown) => {
      if (codeOf(error) !== 'EIO') throw error;
      unreadable();
    });
  }
  return bytes;
}

function newestOf(
  bytes: Buffer,
  kind: SlotKind,
  incarnation: Uint8Array,
): { readonly newest: Slot; readonly whole: boolean } {
  const copies = Array.from({ length: PAGES }, (_, page) =>
    readRecord(bytes.subarray(page * PAGE, (page + 1) * PAGE), kind, incarnation),
  );
  const slots = [0, 2].map((page) => newer(copies[page] ?? null, copies[page + 1] ?? null));
  const [even, odd] = slots;
  if (!even || !odd)
    throw new SlotFileError('both copies of a slot are damaged: the newest value may be lost');
  const [older, newest] = even.generation < odd.generation ? [even, odd] : [odd, even];
  // Slots are written alternately, so any other pair of generations comes from two different files.
  if (newest.generation !== older.generation + 1) throw new SlotFileError('the generations do not follow');
  const whole = copies.every((copy, page) => copy?.generation === slots[page >> 1]?.generation);
  return { newest, whole };
}

/** After a crash between the two copies, only one has the new value. That write was never acknowledged, but it counts. */
function newer(a: Slot | null, b: Slot | null): Slot | null {
  if (a === null || b === null) return a ?? b;
  return a.generation >= b.generation ? a : b;
}

function readRecord(page: Buffer, kind: SlotKind, incarnation: Uint8Array): Slot | null {
  const end = HEADER + page.readUInt16BE(29);
  if (end - HEADER > MAX_PAYLOAD) return null;
  if (page.readUInt32BE(end) !== crc32(page.subarray(0, end)) || page.readUInt32BE(0) !== MAGIC) return null;
  if (page[4] !== kindCodes[kind]) throw new SlotFileError(`the file is not a ${kind} file`);
  if (!equalBytes(page.subarray(13, 29), incarnation)) {
    throw new SlotFileError('the file belongs to another node or an earlier incarnation of this one');
  }
  const view = new DataView(page.buffer, page.byteOffset, page.byteLength);
  return { generation: readUint53(view, 5), payload: Uint8Array.from(page.subarray(HEADER, end)) };
}
