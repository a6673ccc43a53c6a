/**
 * Looks up checkpoints, and reads ahead for a caller that walks through them, as a backup and a verification do. Separate look-ups would be
 * slow, because each seek also reads the next value in every other level of the database's LSM tree. That value is often a snapshot of the
 * state, which is as large as a thousand checkpoints.
 */

import type { IterateOptions, KeyValueStore } from '../engines/kv.js';
import { checkpointKey, decodeSealedValue, LEDGER_PREFIXES, mapLedgerErrors } from './values.js';

const READ_AHEAD = 256;

interface StoredCheckpoint {
  readonly size: number;
  readonly note: Uint8Array;
}

/** What it has read ahead is valid only until the next write, which therefore needs a new reader. */
export class CheckpointReader {
  readonly #index: KeyValueStore;
  /** The first checkpoints from a size on. */
  #run: { readonly from: number; readonly found: readonly StoredCheckpoint[] } = { from: 0, found: [] };

  constructor(index: KeyValueStore) {
    this.#index = index;
  }

  /** The first checkpoint of at least this size. @throws LedgerDamagedError */
  async atLeast(from: number): Promise<Uint8Array | null> {
    const run = this.#run;
    const known = from < run.from ? undefined : run.found.find(({ size }) => size >= from);
    if (known !== undefined && run.found.length > 1) return known.note;
    const read = (limit: number) => this.#read({ gte: checkpointKey(from), limit });
    const isWalk = run.found.at(-1)?.size === from - 1;
    // Damage further on must not hide this checkpoint.
    const found = await (isWalk ? read(READ_AHEAD).catch(() => read(1)) : read(1));
    this.#run = { from, found };
    return found[0]?.note ?? null;
  }

  /** @throws LedgerDamagedError */
  async newest(): Promise<Uint8Array | null> {
    return (await this.#read({ gte: checkpointKey(0), reverse: true, limit: 1 }))[0]?.note ?? null;
  }

  async #read(range: IterateOptions): Promise<readonly StoredCheckpoint[]> {
    const found: StoredCheckpoint[] = [];
    await mapLedgerErrors(
      this.#index.iterate({ ...range, lt: Uint8Array.of(LEDGER_PREFIXES.checkpoint + 1) }, (key, value) => {
        const note = decodeSealedValue(key, value, 'checkpoint', (payload) => payload);
        return found.push({ size: Number(Buffer.from(key).readBigUInt64BE(1)), note }) !== range.limit;
      }),
    );
    return found;
  }
}
