/**
 * Decides which evidence records of an archive the daily timer must create or renew. Renewing all of them at every run would cost a growing
 * number of time-stamps, and reading the whole archive can take hours. So only those that are due are renewed, and the decision reads nothing
 * but the evidence records.
 */

import { exportPath } from '#node/store/archive/layout.js';
import type { Archive } from '#node/store/archive/reader.js';
import { DAY_S } from '#base/time/types.js';
import { readEvidenceRecord } from '#evidence/renewal/evidence-record.js';
import { verifyEvidenceRecord, type VerifiedRecord } from '#evidence/renewal/verify-record.js';
import type { EvidenceTrust } from './evidence.js';

/** A record is renewed this long before it is due. It is also the pause between attempts while the service's certificate ends soon. */
const WEEK_S = 7 * DAY_S;

export interface Schedule {
  /** The sizes of the exports that get a time-stamp now. */
  readonly due: readonly number[];
  /** The evidence records that stay as they are. */
  readonly kept: readonly VerifiedRecord[];
}

/** @param everyS the current export gets a record once the newest one is this old */
export async function scheduleOf(
  archive: Archive,
  everyS: number,
  { roots, now }: EvidenceTrust,
): Promise<Schedule> {
  const sizes = await archive.exportSizes();
  const due = [] as number[];
  const kept = [] as VerifiedRecord[];
  let newest = -Infinity;
  for (const size of sizes.filter((each) => archive.hasEvidenceRecord(each))) {
    const verified = verifiedRecordOf(archive, size, roots);
    newest = verified?.provenSince ?? newest;
    // The renewal then says what is wrong with a record that does not verify.
    if (verified === null || (verified.due - now <= WEEK_S && now - verified.last.time >= WEEK_S))
      due.push(size);
    else kept.push(verified);
  }
  const current = sizes.at(-1) ?? 0;
  if (!archive.hasEvidenceRecord(current) && now - newest >= everyS) due.push(current);
  return { due, kept };
}

function verifiedRecordOf(
  archive: Archive,
  size: number,
  roots: EvidenceTrust['roots'],
): VerifiedRecord | null {
  const bytes = archive.optional(exportPath(size, 'evidence.ers'));
  const record = bytes === null ? null : readEvidenceRecord(bytes);
  return record === null || 'cause' in record ? null : verifyEvidenceRecord(record, roots).verified;
}
