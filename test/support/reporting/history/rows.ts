/** Derives the history index's rows about audits straight from the log's leaves, without building that index. */

import { recordOf } from '#evidence/log/audit-records.js';
import { rowsOf, factIn, type AuditFact, type AuditRow } from '#reporting/history/audit-row.js';

/**
 * The audits measured in these leaves, in log order, each with its outcome if the leaves contain it.
 * @param leaves ascending, without a gap
 * @throws CborError for an unreadable audit record, which must not be silently omitted
 */
export function rowsFrom(
  leaves: Iterable<{ readonly index: number; readonly leaf: Uint8Array }>,
): readonly AuditRow[] {
  const facts: AuditFact[] = [];
  for (const { index, leaf } of leaves) {
    const record = recordOf(leaf);
    const fact = record === null ? null : factIn(index, record);
    if (fact !== null) facts.push(fact);
  }
  return rowsOf(facts);
}
