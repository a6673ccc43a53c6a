/**
 * Implements a `HistoryBackend` for a fake node. It answers queries straight from all leaves, with the results that the history index's
 * worker thread would give.
 */

import { forEachAudit } from '#reporting/history/past-audits.js';
import { queryRecords } from '#reporting/history/past-records.js';
import { SegmentBuilder } from '#reporting/history/segment.js';
import { queryTrend } from '#reporting/history/trend.js';
import type { HistoryBackend } from '#rpc/backend.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encode } from '#base/cbor.js';
import { encodePastAudits } from '#platform/wire/past-audits.js';

export function fakeHistory(leaves: readonly Uint8Array[]): HistoryBackend {
  const all = (): SegmentBuilder => {
    const stretch = new SegmentBuilder(0);
    // Other leaves of a fake node are no records.
    for (const leaf of leaves) stretch.add(recordOf(leaf) === null ? encode({}) : leaf);
    return stretch;
  };
  return {
    audits: (question) =>
      Promise.resolve(encodePastAudits(leaves.length, (found) => forEachAudit([all()], question, found))),
    trend: (question) => Promise.resolve(queryTrend([all()], question).steps),
    records: ({ end, ...question }) =>
      Promise.resolve({
        ...queryRecords([all()], { ...question, end: end ?? leaves.length }),
        size: leaves.length,
      }),
  };
}
