/**
 * Completes the background of a report (./core/background.ts) with the first audit of each TSA. A log has too many audits to read them all
 * for that, so nodes and `taactl` search for the first ones, each in their own way.
 */

import { recordOf } from '#evidence/log/audit-records.js';
import type { BackgroundLog, ReportBackground } from './core/background.js';
import type { ReportLog } from './derive.js';

/**
 * @param known has read the log at least up to `size`, and remembers the first audits that are found here
 * @param size the number of leaves from which the report was derived
 */
export async function findBackground(
  known: BackgroundLog,
  findFirstAudits: ReportLog['firstAudits'],
  subscriber: string,
  size: number,
): Promise<ReportBackground> {
  const devices = known.withoutFirstAudit(subscriber);
  const found = devices.length === 0 ? [] : await findFirstAudits(devices);
  for (const { index, leaf } of found) known.addFirstAudit(index, recordOf(leaf) ?? new Map());
  return known.of(subscriber, size);
}
