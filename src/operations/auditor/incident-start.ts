/**
 * Dates the incident of a stop by that stop. Without a majority, a node carries out a stop at once and has it recorded later, and the state
 * machine dates the incident by the record.
 */

import { min } from '#base/time/arithmetic.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { stopEffectiveTime } from '#reporting/history/concerns/devices.js';
import { commonOf, fieldsOf, recordAs } from '#state-machine/records/index.js';
import type { Entry } from '#state-machine/register/entry.js';
import type { Connection } from '../cluster-client/connection.js';
import { findRecords } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import { nullIfCatchingUp, nullIfRpcError } from '../cluster-client/refusals.js';

/**
 * When the incident began. That is `since`, unless a stop that was recorded late opened the incident, and people have left its date alone.
 * @param opened the leaf of the record that opened the incident
 * @throws RpcError
 */
export async function fetchIncidentStart(
  connection: Connection,
  { opened, since }: { readonly opened: number; readonly since: bigint | null },
): Promise<bigint | null> {
  const log = openLog(connection);
  const recordAt = async (leaf: number) => recordOf((await log.page(leaf, 1))[0] ?? new Uint8Array(0));
  const incident = recordAs('incident', await recordAt(opened));
  if (incident?.cause !== 'emergencyStop' || incident.because === undefined || incident.time !== since)
    return since;
  const first = await recordAt(incident.because);
  const { type, device } = commonOf(first);
  if (first === null || type !== 'stopOrder' || device === undefined) return since;
  // Each node that had carried out the stop may date it back by a record of its own.
  const query = { filter: { type, device }, start: opened };
  const later = ((await findRecords(log, query).catch(nullIfCatchingUp)) ?? [])
    .map(({ leaf }) => recordOf(leaf) ?? new Map())
    .filter((record) => fieldsOf('stopOrder', record).extends === incident.because);
  return [first, ...later].reduce<bigint>(
    (start, record) => min(start, stopEffectiveTime(record) ?? start),
    since,
  );
}

/** The entry as screens show it. An entry is still worth showing if the log cannot be read. */
export async function withIncidentStart<Shown extends Entry>(
  connection: Connection,
  entry: Shown,
): Promise<Shown> {
  if (entry.kind !== 'incident') return entry;
  const start = await fetchIncidentStart(connection, entry).catch(nullIfRpcError);
  return { ...entry, since: start ?? entry.since };
}
