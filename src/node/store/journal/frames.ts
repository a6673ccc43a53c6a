/** Finds the frames (written batches) of one journal file by their headers. Values are skipped; callers check the values that they need. */

import { crc32 } from 'node:zlib';
import { decodeFrameHead, headLengthAt, nextSector, SECTOR, type FrameHead } from './format.js';
import type { JournalFile } from './file.js';

export interface FoundFrame extends FrameHead {
  /** From the start of the file. */
  readonly at: number;
}

/** Where the next one begins. */
export const endOf = ({ at, values }: FoundFrame): number => nextSector(at + values.at + values.length);

/** Bytes read at a time while searching for frame heads. */
const WINDOW = 1 << 20;
const SHORTEST_HEAD = 28;

/** Yields the frames in order. A damaged frame is skipped, which shows as a missing number. */
export async function* framesOf(file: JournalFile, secret: Uint8Array): AsyncGenerator<FoundFrame> {
  const window = new ReadWindow(file, secret);
  let at = SECTOR;
  for (;;) {
    let frame = await window.frameAt(at);
    if (frame === null) {
      const next = await window.frameAfter(at);
      if (next === null) return;
      // A running node may have written the missing frame in the meantime.
      window.invalidate();
      frame = (await window.frameAt(at)) ?? next;
    }
    yield frame;
    at = endOf(frame);
  }
}

/** False for a frame that was torn by a crash. */
export async function hasIntactValues(file: JournalFile, { at, values }: FoundFrame): Promise<boolean> {
  const bytes = await file.readSome(at + values.at, values.length);
  return bytes.length === values.length && crc32(bytes) === values.sum;
}

class ReadWindow {
  readonly #file: JournalFile;
  readonly #secret: Uint8Array;
  #bytes: Buffer = Buffer.alloc(0);
  #start = 0;

  constructor(file: JournalFile, secret: Uint8Array) {
    this.#file = file;
    this.#secret = secret;
  }

  invalidate(): void {
    this.#bytes = Buffer.alloc(0);
  }

  async frameAt(at: number): Promise<FoundFrame | null> {
    const length = headLengthAt(await this.#from(at, SHORTEST_HEAD), 0);
    if (length < SHORTEST_HEAD || at + length > this.#file.size) return null;
    const bytes = await this.#from(at, length);
    const head = decodeFrameHead(bytes.subarray(0, length), this.#secret);
    return head === null ? null : { ...head, at };
  }

  /** The first frame that begins in a later sector. */
  async frameAfter(at: number): Promise<FoundFrame | null> {
    for (let sector = at + SECTOR; sector < this.#file.size; sector += SECTOR) {
      const frame = await this.frameAt(sector);
      if (frame !== null) return frame;
    }
    return null;
  }

  /** At least `length` bytes, or all up to the file's end. */
  async #from(at: number, length: number): Promise<Buffer> {
    const offset = at - this.#start;
    if (offset < 0 || offset + length > this.#bytes.length) {
      this.#bytes = await this.#file.readSome(at, Math.max(length, WINDOW));
      this.#start = at;
      return this.#bytes;
    }
    return this.#bytes.subarray(offset);
  }
}
