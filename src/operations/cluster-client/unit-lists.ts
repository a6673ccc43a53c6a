/** Fetches every time-stamping unit that some devices have or had, to name a unit that has left its device. */

import { recordOf } from '#evidence/log/audit-records.js';
import type { UnitCertificate } from '#evidence/time-stamp-token.js';
import { unitsInLists } from '#evidence/doubts/unit-names.js';
import { recordAs } from '#state-machine/records/index.js';
import type { Connection } from './connection.js';
import { bodyOrNull, findRecords } from './log/log.js';
import { openLog } from './log/open-log.js';
import type { Client } from './messages.js';
import { nullIfCatchingUp } from './refusals.js';

/** While no node has indexed its log, only the present units are found. @throws RpcError */
export async function fetchUnitsEverHad(
  connection: Connection,
  clients: readonly Client[],
): Promise<readonly UnitCertificate[]> {
  const hashes = clients.map(({ units }): Uint8Array => units).filter((hash) => hash.length > 0);
  for (const { device } of clients)
    hashes.push(...((await fetchListHashes(connection, device).catch(nullIfCatchingUp)) ?? []));
  const log = openLog(connection);
  const bodies: (Uint8Array | null)[] = [];
  for (const hash of hashes) bodies.push(await bodyOrNull(log, hash));
  return unitsInLists(bodies);
}

async function fetchListHashes(connection: Connection, device: string): Promise<readonly Uint8Array[]> {
  if (connection.isOfSubscriber) {
    const { value } = await connection.call('ListClients', { device, withUnitLists: true });
    return value.unitLists.map(({ units }) => units);
  }
  const records = await findRecords(openLog(connection), { filter: { type: 'units', device } });
  return records
    .map(({ leaf }) => recordAs('units', recordOf(leaf))?.details)
    .filter((hash) => hash !== undefined);
}
