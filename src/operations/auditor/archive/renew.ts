/** Makes or renews the evidence records of an archive: one for the current export of the log, and the existing ones of earlier exports. */

import { ArchiveWriter } from '#node/store/archive/writer.js';
import { encodeEvidenceRecord } from '#evidence/renewal/evidence-record.js';
import { scheduleOf, type Schedule } from './schedule.js';
import {
  DEFAULT_HASH,
  refusedRenewal,
  renewEvidenceRecord,
  requireRenewable,
  type RenewalOptions,
  type RenewedRecord,
} from './evidence.js';
import { inspectArchive, type InspectionOptions } from './inspect.js';
import { unfinishedError } from './log.js';

export interface ArchiveRenewal {
  readonly renewed: readonly RenewedRecord[];
  /** The records that were not due. */
  readonly kept: Schedule['kept'];
}

/**
 * Reads all files first, so that no time-stamp is spent on a damaged archive. Each record is stored as soon as it is renewed.
 * @param options `everyS` limits the work to what is due (./schedule.ts)
 * @param now is read for each time-stamp, because reading an archive can take hours
 * @throws CliError, StoreError
 */
export const renewArchive = (
  path: string,
  options: Omit<RenewalOptions, 'now'> & InspectionOptions & { readonly everyS?: number | undefined },
  now: () => number,
): Promise<ArchiveRenewal> =>
  ArchiveWriter.withWriter(path, async (writer) => {
    const { archive } = writer;
    if (archive.isUnfinished) throw unfinishedError(archive);
    const { everyS, roots } = options;
    const schedule = everyS === undefined ? null : await scheduleOf(archive, everyS, { roots, now: now() });
    const kept = schedule?.kept ?? [];
    if (schedule?.due.length === 0) return { renewed: [], kept };
    const { findings, log } = await inspectArchive(archive, {
      ...options,
      hash: options.hash ?? DEFAULT_HASH,
    });
    // An evidence record is judged by its own contents, because an interrupted renewal leaves its checksum behind.
    const damaged = findings.find(({ isGap, where }) => !isGap && !where.endsWith('/evidence.ers'));
    if (damaged !== undefined) throw refusedRenewal(damaged);
    const wanted = (log?.exports ?? []).filter(({ head }) => schedule?.due.includes(head.size) ?? true);
    const planned = wanted.map((each) => ({
      ...each,
      renewal: requireRenewable(each, { ...options, now: now() }),
    }));
    const renewed: RenewedRecord[] = [];
    for (const { head, file, renewal } of planned) {
      const result = await renewEvidenceRecord(file, renewal, { ...options, now: now() });
      await writer.putEvidenceRecord(head.size, encodeEvidenceRecord(result.record));
      renewed.push(result);
    }
    return { renewed, kept };
  });
