/**
 * Chooses the old files that a backup or an export verifies again. Every file is due at a fixed point in a period of 30 days, and is read
 * by the first run after that point. So after any run, each file was read within the last 30 days, however irregular the runs are.
 *
 * The file `checked` holds the time of the last finished run. Whenever it is missing, damaged or dated in the future, everything is read.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { entriesPath, TILE_WIDTH, tilePath, tilesWith } from '#audit/tiles.js';
import { concat, equalBytes } from '#base/bytes.js';
import { decodeMap, orNull, type CborReader } from '#base/cbor-reader.js';
import { encode, type CborObject } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';

export const LAST_RUN_FILE = 'checked';

const PERIOD_DAYS = 30;
const PERIOD_MS = PERIOD_DAYS * DAY_S * 1000;
/** A log of up to this many records takes a fraction of a second to read, so every run reads all of it. */
export const SMALL_LOG = 8_192;
/** Multiples of this fraction are spread evenly over the period, for any range of consecutive numbers. */
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

export interface LastRun {
  /** POSIX milliseconds at its start. */
  readonly timeMs: number;
  /** The number of records at its end. */
  readonly size: number;
}

export interface RecheckOptions {
  /** Reads every old file. */
  readonly full?: boolean | undefined;
  /** POSIX milliseconds; by default those of the system clock. */
  readonly nowMs?: number;
}

export function encodeLastRun(run: LastRun & CborObject): Uint8Array {
  const map = encode({ v: 1, ...run });
  return concat([map, sha256(map)]);
}

/** Null for anything that `encodeLastRun` would not have written. @param readRest reads the further fields */
export function decodeLastRun<T>(
  bytes: Uint8Array | null,
  readRest: (reader: CborReader) => T,
): (LastRun & T) | null {
  if (bytes === null) return null;
  const map = bytes.subarray(0, -32);
  if (!equalBytes(sha256(map), bytes.subarray(-32))) return null;
  const read = (reader: CborReader): LastRun & T => {
    reader.version(1);
    return { timeMs: reader.uint('timeMs'), size: reader.uint('size'), ...readRest(reader) };
  };
  return orNull(() => decodeMap(map, LAST_RUN_FILE, read, { maxBytes: 1 << 28, maxDepth: 4 }));
}

export class Recheck {
  readonly #root: string;
  readonly #nowMs: number;
  readonly #last: LastRun | null;
  #skippedBundles = 0;

  /** @param last null to read everything */
  constructor(root: string, last: LastRun | null, nowMs: number) {
    this.#root = root;
    this.#nowMs = nowMs;
    const isRecent = last !== null && last.timeMs <= nowMs && nowMs - last.timeMs < PERIOD_MS;
    this.#last = isRecent ? last : null;
  }

  get isFull(): boolean {
    return this.#last === null;
  }

  /** The records in the bundles that `skipsBundle` has let pass. */
  get skippedRecords(): number {
    return this.#skippedBundles * TILE_WIDTH;
  }

  /** Whether a bundle, and the tiles that became full with it, may stay unread. Call it once for each bundle. */
  skipsBundle(index: number): boolean {
    const files = [entriesPath(index), ...tilesWith(index).map((tile) => tilePath(tile.level, tile.index))];
    const isSkipped = files.every((file) => this.skips(file, index, (index + 1) * TILE_WIDTH));
    if (isSkipped) this.#skippedBundles += 1;
    return isSkipped;
  }

  /**
   * Whether a file may stay unread. A missing or empty one never may.
   * @param key its number or its hash, which decides its turn
   * @param finalAt the size of the log from which the file does not change
   */
  skips(file: string, key: number | Uint8Array, finalAt = 0): boolean {
    if (this.#last === null || finalAt > this.#last.size) return false;
    const turn = ((typeof key === 'number' ? key : Buffer.from(key).readUIntBE(0, 3)) * GOLDEN_RATIO) % 1;
    const turnsUntil = (timeMs: number): number => Math.floor(timeMs / PERIOD_MS - turn);
    return turnsUntil(this.#last.timeMs) === turnsUntil(this.#nowMs) && this.#hasContents(file);
  }

  #hasContents(file: string): boolean {
    try {
      return statSync(join(this.#root, file)).size > 0;
    } catch {
      // Reading the file will name the cause.
      return false;
    }
  }
}

/** For the output of a run that did not read everything. */
export const skippedText = (records: number): string =>
  `the other ${records} were checked within the last ${PERIOD_DAYS} days, and --full checks them now`;
