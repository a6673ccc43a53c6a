/** Reads selected records of the log, for the procedures that apply today's rules to clock faults recorded under earlier state machine versions. */

import { decode, encode, type CborMap, type CborObject } from '#base/cbor.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { findRecords, type Log } from '../cluster-client/log/log.js';
import { scanning, WHOLE_LOG } from '../auditor/scanning.js';

export type AuditRow = Awaited<ReturnType<Log['audits']>>[number];
export type NumberedRecord = readonly [leaf: number, record: CborMap];

export async function recordsOf(
  log: Log,
  filter: { readonly type: string; readonly device?: string },
): Promise<readonly NumberedRecord[]> {
  const found = await findRecords(scanning(log, WHOLE_LOG), { filter });
  return found.map(({ index, leaf }) => [index, recordOf(leaf) ?? new Map()]);
}

export async function recordsAt(log: Log, audits: Iterable<AuditRow>): Promise<NumberedRecord[]> {
  const records: NumberedRecord[] = [];
  for (const audit of audits)
    for await (const { leaf } of log.leaves(audit.leaf, audit.leaf + 1))
      records.push([audit.leaf, recordOf(leaf) ?? new Map()]);
  return records;
}

/** A record as a later version would have written it. A field that is an object becomes a map. */
export const withFields = (record: CborMap, fields: CborObject): CborMap =>
  new Map([...record, ...(decode(encode(fields)) as CborMap)]);
