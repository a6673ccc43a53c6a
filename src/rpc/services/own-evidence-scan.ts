/**
 * Serves a subscriber's evidence while this node builds its history index. Staff then read the log themselves, but a subscriber must not
 * see the records of others. So the node reads short ranges for the subscriber, and gives the answer that the index would give.
 */

import { hexOf } from '#base/bytes.js';
import { recordOf, readDeviceHistory } from '#evidence/log/audit-records.js';
import { indexProgressIn, SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { lazySegment } from '#reporting/history/segment.js';
import type { HistoryBackend, NodeBackend } from '../backend.js';

export class OwnEvidenceScan implements Pick<HistoryBackend, 'records'> {
  readonly #backend: Pick<NodeBackend, 'log' | 'history'>;
  /** The device of each list of units that a scan has met, by the list's hash. A device has a few lists in a year. */
  readonly #unitLists = new Map<string, string>();

  constructor(backend: Pick<NodeBackend, 'log' | 'history'>) {
    this.#backend = backend;
  }

  /** Asks the index first. */
  readonly records: HistoryBackend['records'] = async (search, options) => {
    const { log, history } = this.#backend;
    try {
      return await history.records(search, options);
    } catch (error) {
      const size = log.size();
      const start = search.start;
      const end = Math.min(search.end ?? size, size);
      if (indexProgressIn(RpcError.from(error)) === null || end - start > SCAN_LEAVES) throw error;
      const leaves = start < end ? await log.entries(start, end - start) : [];
      const found = queryRecords([lazySegment(start, leaves)], { ...search, end });
      for (const index of found.leaves)
        this.#noteUnits(leaves[index - start] as Uint8Array, search.filter.device);
      return { ...found, size };
    }
  };

  /** An old record names the units of its time, and otherwise only the index knows whose list that was. */
  deviceOfUnits(hash: Uint8Array): string | undefined {
    return this.#unitLists.get(hexOf(hash));
  }

  #noteUnits(leaf: Uint8Array, device: string | undefined): void {
    const units = readDeviceHistory(recordOf(leaf) ?? new Map())?.units;
    if (units != null && device !== undefined) this.#unitLists.set(hexOf(units), device);
  }
}
