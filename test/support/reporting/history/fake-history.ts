/** The history of a fake node: everything at once, as its thread would find it. */

import { forEachAudit } from '../../../../src/reporting/history/past-audits.js';
import { queryRecords } from '../../../../src/reporting/history/past-records.js';
import { SegmentBuilder } from '../../../../src/reporting/history/segment.js';
import { queryTrend } from '../../../../src/reporting/history/trend.js';
import type { HistoryBackend } from '../../../../src/rpc/backend.js';
import { recordOf } from '../../../../src/evidence/log/audit-records.js';
import { encode } from '../../../../src/base/cbor.js';
import { encodePastAudits } from '../../../../src/platform/wire/past-audits.js';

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
