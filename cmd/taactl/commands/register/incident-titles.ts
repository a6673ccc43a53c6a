/** Makes a title for an incident that the cluster opened automatically. As in the console, the title names the incident's cause and TSA. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { fetchClients } from '#operations/cluster-client/answers.js';
import type { EntryWithTexts } from '#operations/operator/register/entries.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** By the numbers of the entries. An incident whose record cannot be read now is left out. */
export async function describeIncidents(
  connection: Connection,
  entries: readonly EntryWithTexts[],
): Promise<ReadonlyMap<number, string>> {
  const untitled = entries.filter(
    ({ kind, title, textsMissing }) => kind === 'incident' && title === '' && !textsMissing,
  );
  const titles = new Map<number, string>();
  if (untitled.length === 0) return titles;
  const { deviceNames, matterOfIncident } = await import('#console/routes/matters.js');
  try {
    const names = deviceNames(await fetchClients(connection));
    for (const entry of untitled) {
      const { title, devices, about } = await matterOfIncident(connection, entry, names);
      const whom = (devices.length > 0 ? devices.map(({ name }) => name) : about).join(', ');
      titles.set(entry.number, whom === '' ? title.en : `${title.en} (${whom})`);
    }
  } catch (error) {
    if (!(error instanceof RpcError)) throw error;
  }
  return titles;
}
