/** Finds a TSA's last certificate, and the time since which its audits have failed. Neither depends on the period that the page shows. */

import { readCertificateRecord, readMeasurementRecord } from '#evidence/log/audit-records.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { findRecords, type Log } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { PastAuditMessage } from '#platform/wire/past-audits.js';
import { instantOf } from '#reporting/history/audit-row.js';
import type { LatestAudits } from '../view/tsas/api.js';
import { label } from './instants.js';

/** A drifting clock has some inconclusive audits before its first failure. After more than these, the page names no beginning. */
const MOST_BEFORE_FAILURE = 64;

const labelOrNull = (time: bigint | null | undefined): string | null => (time ? label(time) : null);

/** @param loaded consecutive audits up to the present, newest first */
export async function readLatestAudits(
  connection: Connection,
  device: string,
  loaded: readonly PastAuditMessage[],
  logSize: number,
): Promise<LatestAudits> {
  const certified = loaded.find(({ end }) => end?.kind === 'certified');
  if (certified === undefined) return searchLog(openLog(connection), device, logSize);
  const failed = loaded.slice(0, loaded.indexOf(certified)).findLast(({ verdict }) => verdict === 'fail');
  return { certified: label(instantOf(certified)), failingSince: labelOrNull(failed?.recorded) };
}

async function searchLog(log: Log, device: string, end: number): Promise<LatestAudits> {
  const ofType = (type: string) => ({ device, types: [type] });
  const [last] = await findRecords(log, { filter: ofType('certificate'), end, limit: 1, newest: true });
  const certificate = last === undefined ? null : readCertificateRecord(last.leaf);
  const later = await findRecords(log, {
    filter: ofType('measurement'),
    start: certificate?.measurement ?? 0,
    end,
    limit: MOST_BEFORE_FAILURE,
  });
  const failed = later
    .values()
    .map(({ leaf }) => readMeasurementRecord(leaf))
    .find((audit) => audit?.judgement.verdict === 'fail');
  return { certified: labelOrNull(certificate?.time), failingSince: labelOrNull(failed?.time) };
}
