/**
 * Serves a subscriber's evidence while this node builds its history index. Without the index, the TAA's staff can scan the log themselves. A
 * subscriber cannot, because it must not see the records of others. So the node scans short ranges of the log for the subscriber, and returns
 * the result that the history index would give.
 */

import { indexProgressIn, SCAN_LEAVES } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { lazySegment } from '#reporting/history/segment.js';
import type { HistoryBackend, LogBackend } from '../backend.js';

/** The searches ask the index first. */
export const withScanFallback = (
  history: HistoryBackend,
  log: LogBackend,
): Pick<HistoryBackend, 'records'> => ({
  records: async (search, options) => {
    try {
      return await history.records(search, options);
    } catch (error) {
      const size = log.size();
      const start = search.start;
      const end = Math.min(search.end ?? size, size);
      if (indexProgressIn(RpcError.from(error)) === null || end - start > SCAN_LEAVES) throw error;
      const leaves = start < end ? await log.entries(start, end - start) : [];
      return { ...queryRecords([lazySegment(start, leaves)], { ...search, end }), size };
    }
  },
});
