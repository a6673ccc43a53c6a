/**
 * Adds two facts to the background of a monthly report (./core/background.ts): each TSA's first audit, and the TSA's first pass after each
 * suspension of a key. A log has too many audits to read them all, so the caller, a node or `taactl`, supplies its own search for audits.
 */

import { recordOf } from '#evidence/log/audit-records.js';
import type { BackgroundLog, ReportBackground } from './core/background.js';
import type { ReportLog } from './derive.js';

/**
 * @param known has read the log at least up to `size`, and remembers the audits that are found here
 * @param size the number of leaves from which the report was derived
 */
export async function findBackground(
  known: BackgroundLog,
  findFirst: ReportLog['firstRecords'],
  subscriber: string,
  size: number,
): Promise<ReportBackground> {
  const unaudited = known.withoutFirstAudit(subscriber).map((device) => ({ device, start: 0 }));
  for (const { index, leaf } of await findFirst('measurement', unaudited))
    known.addFirstAudit(index, recordOf(leaf) ?? new Map());
  // Only a passed audit gets a certificate.
  for (const { index, leaf } of await findFirst('certificate', known.suspensionsWithoutPass(subscriber)))
    known.addPass(index, recordOf(leaf) ?? new Map());
  return known.of(subscriber, size);
}
