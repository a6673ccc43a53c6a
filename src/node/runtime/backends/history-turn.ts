/** Runs one bounded step of a search of the history index (./history-searches.ts) in the index's worker thread. */

import type { AuditRow } from '#reporting/history/audit-row.js';
import { forEachAudit, queryAudits } from '#reporting/history/past-audits.js';
import { queryClocks } from '#reporting/history/past-clocks.js';
import { queryRecords } from '#reporting/history/past-records.js';
import type { IsSpent } from '#reporting/history/segment.js';
import type { Segments } from '#reporting/history/segment-group.js';
import { queryTrend } from '#reporting/history/trend.js';
import { encodePastAudits } from '#platform/wire/past-audits.js';
import type { EncodedAudits, HistoryAnswer, HistoryQuery } from './history-messages.js';

export function answerTurn(segments: Segments, query: HistoryQuery, isSpent: IsSpent): HistoryAnswer {
  switch (query.kind) {
    case 'audits':
      return encodeAudits(segments, query, isSpent);
    case 'rows':
      return queryAudits(segments, query.audits, isSpent);
    case 'records':
      return queryRecords(segments, query.records, isSpent);
    case 'clocks':
      // Only the node asks this, and for one month.
      return queryClocks(segments, query.clocks);
    case 'trend':
      return queryTrend(segments, query.trend, isSpent, query.earlier);
  }
}

/** Concatenated protobuf messages are one message, so only the last turn of a page may state `next`. */
function encodeAudits(
  segments: Segments,
  { audits, size, isPartial }: Extract<HistoryQuery, { kind: 'audits' }>,
  isSpent: IsSpent,
): EncodedAudits {
  let count = 0;
  let next: number | null = null;
  const encoded = encodePastAudits(size, (write) => {
    const found = (row: AuditRow): void => {
      count += 1;
      write(row);
    };
    next = forEachAudit(segments, audits, found, isSpent);
    return isPartial || count === audits.limit ? next : null;
  });
  return { encoded, count, next };
}
