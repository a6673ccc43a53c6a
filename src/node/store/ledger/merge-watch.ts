/**
 * RocksDB retries a failed merge for ever and tells no caller. New tables then pile up, until every write hangs. So the ledger looks for the
 * cause itself, and damage fails a write, as it does in LevelDB. That leads to a rebuild (../damage/rebuild.ts).
 */

import { tilesWith } from '#audit/tiles.js';
import type { KeyValueStore } from '../engines/kv.js';
import { bundleKey, mapLedgerErrors, markerKey, MERGED_BUNDLES, tileKey } from './values.js';

export class MergeWatch {
  readonly #tree: KeyValueStore;
  #examinedAt = 0;

  constructor(tree: KeyValueStore) {
    this.#tree = tree;
  }

  /** @param position the bundle that was written last @throws LedgerDamagedError */
  async check(position: number): Promise<void> {
    const failures = (await this.#tree.failedMerges?.()) ?? 0;
    // Another cause, such as a nearly full disk, must not make every write read these tables.
    if (failures <= 2 * this.#examinedAt) return;
    this.#examinedAt = failures;
    // Only a read by key verifies the checksum of a block.
    for (let at = Math.max(0, position - 4 * MERGED_BUNDLES); at < position + MERGED_BUNDLES; at++) {
      const tiles = tilesWith(at).map(({ level, index }) => tileKey(level, index));
      await mapLedgerErrors(this.#tree.getMany([bundleKey(at), ...tiles, markerKey(at)]));
    }
  }
}
