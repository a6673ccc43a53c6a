/**
 * Detects lost writes in the ledger's `index` database (./values.ts). Both storage engines can open with a range of writes missing in the
 * middle: after a flipped bit in a write-ahead file, or a power cut that lost the end of the older of two such files. The Merkle tree's
 * contents follow from its size, but nothing says how many bodies and checkpoints `index` must hold. So every write to `index` is numbered,
 * and more numbers are kept than the write-ahead files can hold: a missing number is a missing write.
 */

import { LedgerDamagedError } from '../errors.js';
import type { KeyValueStore, Operation } from '../engines/kv.js';
import { decodeSealedValue, putSealed, mapLedgerErrors, SYNC_KEY } from './values.js';
import { readUint53, writeUint53 } from '../raft-log/block.js';

const PREFIX = 0x57; // W
/** A write has some 600 bytes at least, and three memtables of 4 MiB may be unflushed. */
const KEPT = 32_768;
/** How many old numbers are removed at a time. */
const REMOVAL_BATCH = 4_096;

function numberKey(number: number): Uint8Array {
  const key = Buffer.alloc(9);
  key[0] = PREFIX;
  writeUint53(key, number, 1);
  return key;
}

function payloadOf(number: number): Uint8Array {
  const payload = Buffer.alloc(8);
  writeUint53(payload, number, 0);
  return payload;
}

function numberIn(bytes: Uint8Array, at = 0): number {
  return readUint53(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), at);
}

/** The first number that should be there and is not; null: none. */
function firstMissingNumber(found: readonly number[], first: number, synced: number): number | null {
  const kept = found.filter((number) => number >= first);
  const gap = kept.findIndex((number, i) => number !== first + i);
  const missing = first + (gap === -1 ? kept.length : gap);
  return gap === -1 && missing > synced ? null : missing;
}

export class WriteNumbers {
  /** The oldest number that is kept. Every write stores it. */
  #first: number;
  #last: number;
  #hasGap: boolean;
  /** Numbers on disk that the next write removes. */
  #outdated: readonly number[] = [];

  private constructor(found: readonly number[], first: number, hasGap: boolean) {
    this.#first = first;
    this.#last = found.at(-1) ?? 0;
    this.#hasGap = hasGap;
    if (hasGap) this.#outdated = found;
  }

  /** @throws LedgerDamagedError when a write is missing that was synced */
  static async of(index: KeyValueStore): Promise<WriteNumbers> {
    const found: number[] = [];
    let first = 1;
    const range = { gte: Uint8Array.of(PREFIX), lt: Uint8Array.of(PREFIX + 1) };
    await mapLedgerErrors(
      index.iterate(range, (key, value) => {
        found.push(numberIn(key, 1));
        first = decodeSealedValue(key, value, 'number of a write', (payload) => numberIn(payload));
        return true;
      }),
    );
    const marker = await mapLedgerErrors(index.get(SYNC_KEY));
    // A marker from before writes were numbered is empty.
    const read = (payload: Uint8Array): number => (payload.length === 8 ? numberIn(payload) : 0);
    const synced =
      marker === undefined ? 0 : decodeSealedValue(SYNC_KEY, marker, 'marker of the last sync', read);
    const missing = firstMissingNumber(found, first, synced);
    if (missing !== null && missing <= synced)
      throw new LedgerDamagedError(`write ${missing} of the ledger's index is missing`);
    return new WriteNumbers(found, first, missing !== null);
  }

  /** Whether an unsynced write is missing, and perhaps later ones too. */
  get hasGap(): boolean {
    return this.#hasGap;
  }

  /** The missing writes will be replayed: from the next write on their numbers are not expected any more. */
  forgetGap(): void {
    this.#hasGap = false;
    this.#first = this.#last + 1;
  }

  /** The operations to add to the next write. */
  next(): readonly Operation[] {
    this.#last += 1;
    const outdated = [...this.#outdated];
    this.#outdated = [];
    if (this.#last - this.#first >= KEPT + REMOVAL_BATCH) {
      for (let i = 0; i < REMOVAL_BATCH; i++) outdated.push(this.#first + i);
      this.#first += REMOVAL_BATCH;
    }
    return [
      ...outdated.map((number): Operation => ({ type: 'del', key: numberKey(number) })),
      putSealed(numberKey(this.#last), payloadOf(this.#first)),
    ];
  }

  /** The operation that is written to sync all earlier writes. */
  syncMarker(): Operation {
    return putSealed(SYNC_KEY, payloadOf(this.#last));
  }
}
