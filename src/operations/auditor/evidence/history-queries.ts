/**
 * Queries past audits and records. Nodes answer from their history index. Without one (in a copied directory, or while the nodes are still
 * building theirs) the log is scanned.
 */

import {
  factIn,
  instantOf,
  resultOf,
  rowsOf,
  type AuditFact,
  type AuditRow,
} from '#reporting/history/audit-row.js';
import type { Period } from '#reporting/history/segment.js';
import { matchesFilter, subjectOf, type RecordFilter } from '#reporting/history/subject.js';
import { fromHistory, type LogReader } from '../../cluster-client/log-reader.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { DATING_TOLERANCE } from '#evidence/certificate/dating.js';
import { firstAt, type LogSource } from './receipt.js';
import { commonOf } from '#state-machine/records/index.js';

/** A log that may have a history index. */
type Log = Pick<LogSource, 'size' | 'leaves'> & Partial<Pick<LogReader, 'audits' | 'find'>>;

export interface PastAuditQuery {
  /** The device id. */
  readonly device: string;
  readonly period: Period;
  /** If true, only audits that ended without a certificate. */
  readonly failed: boolean;
}

/** All audits of a device in a period, in order. @param onFullScan called if the log has to be scanned, which is slow */
export async function pastAudits(
  log: Log,
  query: PastAuditQuery,
  onFullScan: () => void,
): Promise<readonly AuditRow[]> {
  const found = await fromHistory(() => log.audits?.(query));
  if (found !== null) return found;
  onFullScan();
  return readAudits(log, query);
}

async function readAudits(
  log: Log,
  { device, period, failed }: PastAuditQuery,
): Promise<readonly AuditRow[]> {
  const size = await log.size();
  const facts: AuditFact[] = [];
  const waiting = new Set<number>();
  // A record is committed a little later than the event that it describes.
  for await (const { index, leaf } of log.leaves(
    await firstAt(log, period.from - DATING_TOLERANCE, size),
    size,
  )) {
    const record = recordOf(leaf);
    if (record === null) continue;
    if (waiting.size === 0 && (commonOf(record).time ?? 0n) > period.to + DATING_TOLERANCE) break;
    if (commonOf(record).device !== device) continue;
    const fact = factIn(index, record);
    if (fact === null) continue;
    facts.push(fact);
    if (fact.kind === 'ended') waiting.delete(fact.sequence);
    else if (resultOf(fact.row) === 'waiting') waiting.add(fact.row.sequence);
  }
  return rowsOf(facts).filter((row) => {
    const at = instantOf(row);
    const result = resultOf(row);
    return period.from <= at && at <= period.to && (!failed || !['passed', 'waiting'].includes(result));
  });
}

export interface PastRecordQuery {
  readonly filter: RecordFilter;
  readonly start: number;
  readonly end: number;
  readonly limit: number;
  /** If true, the last matches are returned instead of the first. */
  readonly newest: boolean;
}

/** Leaves that are read at a time, from the end backwards. */
const PAGE = 4096;

/** The records that match a filter, in ascending order. @param onFullScan as in `pastAudits` */
export async function pastRecords(
  log: Log,
  query: PastRecordQuery,
  onFullScan: () => void,
): Promise<readonly { readonly index: number; readonly leaf: Uint8Array }[]> {
  const found = await fromHistory(() => log.find?.(query));
  if (found !== null) return found;
  onFullScan();
  const { filter, start, end, limit, newest } = query;
  const records: { readonly index: number; readonly leaf: Uint8Array }[] = [];
  const page = newest ? PAGE : Math.max(1, end - start);
  for (let to = end; to > start && records.length < limit; to -= page) {
    const older: typeof records = [];
    for await (const item of log.leaves(Math.max(start, to - page), to)) {
      if (matchesFilter(subjectOf(recordOf(item.leaf) ?? new Map()), filter)) older.push(item);
      if (!newest && older.length === limit) break;
    }
    records.unshift(...older);
  }
  return newest ? records.slice(-limit) : records;
}
