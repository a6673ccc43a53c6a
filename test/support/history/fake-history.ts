/** The history of a fake node: everything at once, as its thread would find it. */

import { eachAuditIn } from '../../../src/history/past-audits.js';
import { recordsIn } from '../../../src/history/past-records.js';
import { GrowingStretch } from '../../../src/history/stretch.js';
import { trendIn } from '../../../src/history/trend.js';
import type { HistoryDoor } from '../../../src/rpc/backend.js';
import { recordOf } from '../../../src/verify/log/audit-records.js';
import { encode } from '../../../src/base/cbor.js';
import { encodePastAudits } from '../../../src/wire/past-audits.js';

export function fakeHistory(leaves: readonly Uint8Array[]): HistoryDoor {
  const all = (): GrowingStretch => {
    const stretch = new GrowingStretch(0);
    // Other leaves of a fake node are no records.
    for (const leaf of leaves) stretch.add(recordOf(leaf) === null ? encode({}) : leaf);
    return stretch;
  };
  return {
    audits: (question) =>
      Promise.resolve(encodePastAudits(leaves.length, (found) => eachAuditIn([all()], question, found))),
    trend: (question) => Promise.resolve(trendIn([all()], question)),
    records: ({ end, ...question }) =>
      Promise.resolve({
        ...recordsIn([all()], { ...question, end: end ?? leaves.length }),
        size: leaves.length,
      }),
  };
}
